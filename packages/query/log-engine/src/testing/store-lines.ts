import { openRowGroups, RemainingRows, type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import type { StoredEntry } from '@signaldb/logql';
import { pushToOtlp } from '@signaldb/loki-streams';
import { jsonPush, type Stream } from '@signaldb/loki-streams/testing/push-request';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { bytesReader } from '@signaldb/parquet';
import { encode } from '@signaldb/parquet/testing/batches';
import { textOf } from '@signaldb/query-kit';
import { Cache } from '@signaldb/runtime/cache';
import type { RollUpFile } from '@signaldb/side-files/day-index';
import { openSummary } from '@signaldb/side-files/summary';
import { buildWordIndex, openWordIndex } from '@signaldb/side-files/word-index';
import { encodeOptionsOf, signalTableOf } from '@signaldb/tables';
import { readLines, readRowLabels } from '../labels/index.ts';
import { type LogGroup, logGroup } from '../select/log-group.ts';
import { logSummaries } from '../select/log-summary.ts';
import { readTimes } from '../select/times.ts';
import { buildLogSummary } from '../summary/build-summary.ts';

type Form = 'batch' | 'file' | 'deleted' | 'summarized' | 'indexed';

const arrivalMs = Date.UTC(2026, 0, 2);
/** A push, or the JSON of an OTLP request. */
type Request = readonly Stream[] | { readonly resourceLogs: unknown };

let [stored, pushed] = [0, 0];

/** Stores streams as a push does: as a batch in memory, or as a file: plain, without every fifth row, with a summary, or also a word index. */
export const storeLines = (streams: readonly Stream[], form: Form = 'batch'): Promise<LogGroup[]> =>
  storeRequests([streams], form, [++pushed]);

function batchesOf(requests: readonly Request[], lsns: readonly number[]) {
  const appender = createSignalAppender({ signal: 'logs' });
  for (const [i, request] of requests.entries()) {
    if ('resourceLogs' in request) appender.append(Buffer.from(JSON.stringify(request)), 'json');
    else appender.append(pushToOtlp(jsonPush(request), 'json').otlp, 'protobuf');
    appender.commit(lsns[i]!, arrivalMs);
  }
  return appender.seal().map(({ batch }) => batch);
}

/** The file of a push, as maintenance passes it to a roll-up. */
export async function rollUpFileOf(streams: readonly Stream[], { hasSummary = false } = {}): Promise<RollUpFile> {
  const { bytes, rows, minTime, maxTime } = encode(
    batchesOf([streams], [++pushed]),
    encodeOptionsOf(signalTableOf('logs')!),
  )[0]!;
  const [data, minMs, maxMs] = [bytesReader(bytes), Number(minTime! / 1_000_000n), Number(maxTime! / 1_000_000n)];
  const sideFile = hasSummary ? bytesReader(await buildLogSummary(data)) : undefined;
  return { uri: `file ${++stored}`, rows, minMs, maxMs, data, sideFile };
}

/** Stores several pushes together. They arrived in one millisecond, in the order of their LSNs. */
export async function storeRequests(
  requests: readonly Request[],
  form: Form,
  lsns: readonly number[] = [...requests.keys()],
  rowGroupRowsMax?: number,
): Promise<LogGroup[]> {
  const batches = batchesOf(requests, lsns);
  const named = (rows: RowGroup) => logGroup(`group ${++stored}`, rows);
  if (form === 'batch') return batches.map((batch) => named(rowGroupOfBatch(batch)));
  const [file] = encode(batches, {
    ...encodeOptionsOf(signalTableOf('logs')!),
    ...(rowGroupRowsMax && { rowGroupRowsMax }),
  });
  const place = { cache: new Cache({ bytesMax: 64 << 20 }), key: 'file' };
  const groups = await openRowGroups(bytesReader(file!.bytes), place);
  if (form === 'summarized' || form === 'indexed') {
    const bytes = await buildLogSummary(bytesReader(file!.bytes));
    const summaryOf = logSummaries(() => openSummary(async (start, end) => bytes.subarray(start, end), place));
    const words = form === 'indexed' ? await buildWordIndex(bytesReader(file!.bytes)) : undefined;
    const index =
      words &&
      (await openWordIndex(
        async (start, end) => words.subarray(start, end),
        () => {},
      ));
    return groups.map((rows, i) => ({
      ...named(rows),
      isByStream: true,
      summary: () => summaryOf(i),
      rowsWith: index && (async (needs) => (await index.find(needs))?.[i]?.ranges),
    }));
  }
  const fifths = ({ rows }: RowGroup) => Uint32Array.from({ length: Math.ceil(rows / 5) }, (_, i) => 5 * i);
  return groups.map((rows) => named(form === 'file' ? rows : new RemainingRows(rows, fifths(rows), 'deleted')));
}

/** All rows of groups, for the reference interpreter. */
export async function entriesOf(groups: readonly LogGroup[]): Promise<StoredEntry[]> {
  const entries: StoredEntry[] = [];
  for (const { rows } of groups) {
    const [lines, labelsOf, times] = await Promise.all([
      readLines(rows),
      readRowLabels(rows),
      readTimes(rows, undefined),
    ]);
    for (let row = 0; row < rows.rows; row++)
      entries.push({
        timeNs: times.longs[times.codes[row]!]!,
        line: textOf(lines.values, lines.codes[row]!),
        ...labelsOf(row),
      });
  }
  return entries;
}
