import { ColumnCache, openRowGroups, RemainingRows, type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import type { StoredEntry } from '@signaldb/logql';
import { pushToOtlp } from '@signaldb/loki-streams';
import { jsonPush, type Stream } from '@signaldb/loki-streams/testing/push-request';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { bytesReader } from '@signaldb/parquet';
import { encode } from '@signaldb/parquet/testing/batches';
import { GroupLabels } from '../labels/index.ts';
import { type LogGroup, logGroup } from '../select/log-group.ts';
import { readTimes } from '../select/times.ts';

let stored = 0;

/** Stores streams as a push does: as a batch in memory, as a file, or as a file from which every fifth row was deleted. */
export async function storeLines(
  streams: readonly Stream[],
  form: 'batch' | 'file' | 'deleted' = 'batch',
): Promise<LogGroup[]> {
  const appender = createSignalAppender({ signal: 'logs' });
  appender.append(pushToOtlp(jsonPush(streams), 'json').otlp, 'protobuf');
  appender.commit(1);
  const batches = appender.seal().map(({ batch }) => batch);
  const named = (rows: RowGroup) => logGroup(`group ${++stored}`, rows);
  if (form === 'batch') return batches.map((batch) => named(rowGroupOfBatch(batch)));
  const [file] = encode(batches, { order: ['service_name', 'time'] });
  const groups = await openRowGroups(bytesReader(file!.bytes), {
    cache: new ColumnCache({ bytesMax: 64 << 20 }),
    key: 'file',
  });
  const fifths = ({ rows }: RowGroup) => Uint32Array.from({ length: Math.ceil(rows / 5) }, (_, i) => 5 * i);
  return groups.map((rows) => named(form === 'file' ? rows : new RemainingRows(rows, fifths(rows), 'deleted')));
}

/** All rows of groups, for the reference interpreter. */
export async function entriesOf(groups: readonly LogGroup[]): Promise<StoredEntry[]> {
  const entries: StoredEntry[] = [];
  for (const { rows } of groups) {
    const labels = new GroupLabels(rows);
    const [lines, labelsOf, times] = await Promise.all([
      labels.lines(),
      labels.rowReader(),
      readTimes(rows, undefined),
    ]);
    for (let row = 0; row < rows.rows; row++)
      entries.push({ timeNs: times.longs[times.codes[row]!]!, line: lines.text(lines.codes[row]!), ...labelsOf(row) });
  }
  return entries;
}
