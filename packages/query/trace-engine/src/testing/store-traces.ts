import { RemainingRows, type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { type PlainTrace, type Random, resourceSpansOf } from '@signaldb/traceql/reference';
import type { RecordBatch } from 'apache-arrow';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';

interface StoreOptions {
  readonly groups: number;
  readonly random: Random;
  /** Traces that are stored, too, and were deleted since. */
  readonly deleted?: readonly PlainTrace[];
}

/** Stores traces as OTLP senders bring them, with the spans of a trace in several groups. */
export function storeTraces(traces: readonly PlainTrace[], options: StoreOptions): SpanGroup[] {
  const { groups, random, deleted = [] } = options;
  const parts = Array.from({ length: groups }, () => createSignalAppender({ signal: 'traces' }));
  for (const { traceId, spans } of [...deleted, ...traces]) {
    const home = random(groups);
    for (const [part, own] of Map.groupBy(spans, () => (random(4) === 0 ? random(groups) : home))) {
      const request = { resourceSpans: own.map((span) => resourceSpansOf(traceId, span)) };
      parts[part]!.append(Buffer.from(JSON.stringify(request)), 'json');
      parts[part]!.commit(1);
    }
  }
  return parts
    .flatMap((appender) => appender.seal())
    .map(({ batch }, i) => spanGroup(`batch ${i}`, withoutTraces(batch, deleted)));
}

function withoutTraces(batch: RecordBatch, deleted: readonly PlainTrace[]): RowGroup {
  const all = rowGroupOfBatch(batch);
  if (deleted.length === 0) return all;
  const gone = new Set(deleted.map(({ traceId }) => traceId));
  const rows = [...batch.getChild('trace_id')!].flatMap((id, row) => (gone.has(id) ? [row] : []));
  return new RemainingRows(all, Uint32Array.from(rows), 'deleted');
}
