import { requests, WireWriter, writeJson } from '@signaldb/otlp';
import { encodeTraces } from '@signaldb/otlp-rows';
import { InstrumentationScope } from '@signaldb/proto/opentelemetry/proto/common/v1/common';
import { Resource } from '@signaldb/proto/opentelemetry/proto/resource/v1/resource';
import { Trace, TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';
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

/** Converts a trace to protobuf's JSON. Tempo writes a resource, a scope and a status even if they are empty. */
export function tempoTraceJson(found: Answer): { resourceSpans: unknown[] } {
  const trace = Trace.decode(traceBytes(found));
  for (const ofResource of trace.resourceSpans) {
    ofResource.resource ??= Resource.fromJSON({});
    for (const ofScope of ofResource.scopeSpans) {
      ofScope.scope ??= InstrumentationScope.fromJSON({});
      for (const span of ofScope.spans) span.status ??= { code: 0, message: '' };
    }
  }
  return Trace.toJSON(trace) as { resourceSpans: unknown[] };
}

/** A TraceByIDResponse. Its first field is the trace, which is encoded once. */
export function traceResponse(found: Answer, others: Omit<TraceByIDResponse, 'trace'>): Uint8Array {
  const out = new WireWriter();
  out.bytes(1, traceBytes(found));
  out.raw(TraceByIDResponse.encode({ trace: undefined, ...others }).finish());
  return out.finish();
}
