import { requests, WireWriter, writeJson } from '@signaldb/otlp';
import { encodeTraces } from '@signaldb/otlp-rows';
import { TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';
import type { QueryOutcome } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import { type TimeRange, ticketRange } from '../http/params.ts';
import { type Answer, collect, joinOutcomes, type QuerierSource, runTicket } from '../querier-pool.ts';
import { hasRepeatedIds, resolveRepeatedIds } from './repeated-spans.ts';

export interface TraceQuery {
  readonly tenants: readonly string[];
  /** 32 hexadecimal digits. */
  readonly traceId: string;
  readonly range: TimeRange;
  /** The most memory that the rows of a tenant may take, in bytes. */
  readonly bytesMax: number;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** The rows of a trace, and whether they are complete. */
export interface FoundTrace {
  readonly batches: readonly RecordBatch[];
  readonly outcome: QueryOutcome;
}

/** Finds the spans of a trace in all given tenants. If they exceed `bytesMax`, the outcome says that the trace is cut. */
export async function findTrace(source: QuerierSource, query: TraceQuery): Promise<FoundTrace> {
  const { traceId, bytesMax } = query;
  const answers: Answer[] = await Promise.all(
    query.tenants.map((tenant) =>
      collect(
        runTicket(
          source,
          { kind: 'trace', tenant, traceId, ...ticketRange(query.range), bytesMax },
          { timeoutMs: query.timeoutMs, ...(query.signal && { signal: query.signal }) },
        ),
      ),
    ),
  );
  return {
    batches: answers.flatMap((answer) => answer.batches),
    outcome: joinOutcomes(answers.map((answer) => answer.outcome)),
  };
}

/** Converts a trace to OTLP's JSON: `{resourceSpans}`. */
export function traceJson({ batches }: FoundTrace): { resourceSpans: unknown[] } {
  const trace = encodeTraces(batches, 'json-otlp');
  if (hasRepeatedIds(batches)) resolveRepeatedIds(trace);
  return trace as { resourceSpans: unknown[] };
}

/** Converts a trace to a `Trace` message of protobuf. */
export function traceBytes(found: FoundTrace): Uint8Array {
  if (!hasRepeatedIds(found.batches)) return encodeTraces(found.batches, 'protobuf');
  const out = new WireWriter();
  writeJson(out, requests.traces, traceJson(found));
  return out.finish();
}

/** A TraceByIDResponse. Its first field is the trace, which is encoded once. */
export function traceResponse(found: FoundTrace, others: Omit<TraceByIDResponse, 'trace'>): Uint8Array {
  const out = new WireWriter();
  out.bytes(1, traceBytes(found));
  out.raw(TraceByIDResponse.encode({ trace: undefined, ...others }).finish());
  return out.finish();
}
