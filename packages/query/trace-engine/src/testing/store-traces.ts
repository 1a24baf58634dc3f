import { openRowGroups, RemainingRows, type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import { type PlainTrace, type Random, resourceSpansOf } from '@signaldb/traceql/reference';
import type { RecordBatch } from 'apache-arrow';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';
import { summarize } from './summarize.ts';

/** The order of the rows in the table's files. */
const order = { groupBy: 'trace_id', time: 'start_time' };

interface StoreOptions {
  readonly groups: number;
  readonly random: Random;
  /** Traces that are stored, too, and were deleted since. */
  readonly deleted?: readonly PlainTrace[];
}

/** Stores traces as OTLP senders bring them, with the spans of a trace in several groups. */
export function storeTraces(traces: readonly PlainTrace[], options: StoreOptions): SpanGroup[] {
  const { deleted = [] } = options;
  return batchesOf(traces, options).map((batch, i) => spanGroup(`batch ${i}`, withoutTraces(batch, deleted)));
}

/** The same with a Parquet file in place of each batch. */
export async function storeFiles(
  traces: readonly PlainTrace[],
  {
    withSideFiles,
    rowGroupRowsMax = 1e6,
    ...options
  }: StoreOptions & { withSideFiles?: true; rowGroupRowsMax?: number },
): Promise<SpanGroup[]> {
  const cache = new Cache({ bytesMax: 1 << 26 });
  const groups: SpanGroup[] = [];
  for (const [key, batch] of batchesOf(traces, options).entries()) {
    const [encoded] = await createEncoder({ workers: 0 }).encode([batch], { rowGroupRowsMax, order });
    const file = bytesReader(encoded!.bytes);
    const summary = withSideFiles && (await summarize(encoded!.bytes));
    for (const [i, rows] of (await openRowGroups(file, { cache, key: `${key}` })).entries()) {
      const sideFiles = { ordinal: i, summary: async () => summary };
      groups.push(spanGroup(`file ${key} ${i}`, rows, sideFiles));
    }
  }
  return groups;
}

/** The rows of the traces, in a batch for each group. */
export function batchesOf(
  traces: readonly PlainTrace[],
  { groups, random, deleted = [] }: StoreOptions,
): RecordBatch[] {
  const parts = Array.from({ length: groups }, () => createSignalAppender({ signal: 'traces' }));
  for (const { traceId, spans } of [...deleted, ...traces]) {
    const home = random(groups);
    for (const [part, own] of Map.groupBy(spans, () => (random(4) === 0 ? random(groups) : home))) {
      const request = { resourceSpans: own.map((span) => resourceSpansOf(traceId, span)) };
      parts[part]!.append(Buffer.from(JSON.stringify(request)), 'json');
      parts[part]!.commit(1);
    }
  }
  return parts.flatMap((appender) => appender.seal()).map(({ batch }) => batch);
}

function withoutTraces(batch: RecordBatch, deleted: readonly PlainTrace[]): RowGroup {
  const all = rowGroupOfBatch(batch);
  if (deleted.length === 0) return all;
  const gone = new Set(deleted.map(({ traceId }) => traceId));
  const rows = [...batch.getChild('trace_id')!].flatMap((id, row) => (gone.has(id) ? [row] : []));
  return new RemainingRows(all, Uint32Array.from(rows), 'deleted');
}
