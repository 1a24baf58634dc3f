import { requests, WireWriter, writeJson } from '@signaldb/otlp';
import { encodeTraces } from '@signaldb/otlp-rows';
import { TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';
import type { Answer } from '@signaldb/split';
import { hasRepeatedIds, resolveRepeatedIds } from './repeated-spans.ts';

/** Converts a trace to OTLP's JSON: `{resourceSpans}`. */
export function traceJson({ batches }: Answer): { resourceSpans: unknown[] } {
  const trace = encodeTraces(batches, 'json-otlp');
  if (hasRepeatedIds(batches)) resolveRepeatedIds(trace);
  return trace as { resourceSpans: unknown[] };
}

/** Converts a trace to a `Trace` message of protobuf. */
export function traceBytes(found: Answer): Uint8Array {
  if (!hasRepeatedIds(found.batches)) return encodeTraces(found.batches, 'protobuf');
  const out = new WireWriter();
  writeJson(out, requests.traces, traceJson(found));
  return out.finish();
}

/** A TraceByIDResponse. Its first field is the trace, which is encoded once. */
export function traceResponse(found: Answer, others: Omit<TraceByIDResponse, 'trace'>): Uint8Array {
  const out = new WireWriter();
  out.bytes(1, traceBytes(found));
  out.raw(TraceByIDResponse.encode({ trace: undefined, ...others }).finish());
  return out.finish();
}
