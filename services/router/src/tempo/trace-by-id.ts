// A trace in the forms of Tempo's API. Only one span at a time exists as objects.
import { type JsonObject, messages, toJson, WireWriter } from '@signaldb/otlp';
import { itemsOf } from '@signaldb/otlp-rows';
import { InstrumentationScope } from '@signaldb/proto/opentelemetry/proto/common/v1/common';
import { Resource } from '@signaldb/proto/opentelemetry/proto/resource/v1/resource';
import { ResourceSpans, ScopeSpans, Span } from '@signaldb/proto/opentelemetry/proto/trace/v1/trace';
import type { QueryOutcome, TicketOf } from '@signaldb/protocol';
import type { Task } from '@signaldb/runtime/scheduler';
import type { RecordBatch } from 'apache-arrow';
import type { QueryCall } from '../query-call.ts';
import type { SpanTimes } from './params.ts';
import { resolveRepeatedIds } from './repeated-spans.ts';
import type { EncodedTrace, TraceSpans } from './trace-spans.ts';

function rowsOfSpan(batch: RecordBatch, spanId: string): RecordBatch[] {
  const row = batch.getChild('span_id')?.indexOf(spanId) ?? -1;
  return row < 0 ? [] : [batch.slice(row, row + 1)];
}

/** If the spans of a tenant exceed `router.traceBytesMax`, the outcome says that the trace is cut. */
export async function traceRows(
  call: QueryCall,
  task: Task,
  wanted: Omit<TicketOf<'trace'>, 'kind' | 'tenant'>,
): Promise<{ readonly batches: readonly RecordBatch[]; readonly outcome: QueryOutcome }> {
  const bytesMax = call.config.traceBytesMax;
  const found = await call.runForEach((tenant) => ({ kind: 'trace', tenant, ...wanted, bytesMax }));
  await task.begin();
  return found;
}

/** The spans of a trace, or one of them, fit to be shown as a tree. */
export async function findTrace(
  call: QueryCall,
  task: Task,
  wanted: { readonly traceId: string } & Partial<SpanTimes>,
  spanId?: string,
): Promise<{ readonly spans: TraceSpans; readonly outcome: QueryOutcome }> {
  const { batches, outcome } = await traceRows(call, task, { ...wanted, ...(spanId && { spanIds: [spanId] }) });
  const rows = spanId ? batches.flatMap((batch) => rowsOfSpan(batch, spanId)) : batches;
  return task.run(resolveRepeatedIds(rows), (spans) => ({ spans, outcome }));
}

export const tooLarge = ({ config }: QueryCall): string =>
  `the trace is larger than ${config.traceBytesMax} bytes (setting router.traceBytesMax)`;

/** What a trace lacks, or an empty text. */
export const missingOf = (call: QueryCall, { isCut, reasons }: QueryOutcome): string =>
  [...(isCut ? [`${tooLarge(call)}; only its first spans are returned`] : []), ...reasons].join('; ');

/** A field of protobuf whose content is still in parts. */
export function fieldParts(number: number, content: readonly Uint8Array[]): Uint8Array[] {
  const start = new WireWriter(8);
  start.tag(number, 2);
  start.varint32(content.reduce((sum, { length }) => sum + length, 0));
  return [start.written, ...content];
}

/** A `Trace` message of protobuf. */
export const traceBytes = (trace: EncodedTrace): Uint8Array[] =>
  trace.flatMap(({ header, scopes }) =>
    fieldParts(1, [header, ...scopes.flatMap((scope) => fieldParts(2, [scope.header, scope.items]))]),
  );

/** Converts the messages of a trace to a kind of JSON. */
type JsonForm = Record<'resource' | 'scope' | 'span', (bytes: Uint8Array) => unknown>;

export const otlpJson = {
  resource: (bytes: Uint8Array): JsonObject => toJson(messages.resourceSpans, bytes),
  scope: (bytes: Uint8Array): JsonObject => toJson(messages.scopeSpans, bytes),
  span: (bytes: Uint8Array): JsonObject => toJson(messages.span, bytes),
} satisfies JsonForm;

/** Protobuf's JSON. Tempo writes a resource, a scope and a status even if they are empty. */
export const tempoJson: JsonForm = {
  resource(bytes) {
    const { resource = Resource.fromJSON({}), ...rest } = ResourceSpans.decode(bytes);
    return ResourceSpans.toJSON({ ...rest, resource });
  },
  scope(bytes) {
    const { scope = InstrumentationScope.fromJSON({}), ...rest } = ScopeSpans.decode(bytes);
    return ScopeSpans.toJSON({ ...rest, scope });
  },
  span(bytes) {
    const span = Span.decode(bytes);
    span.status ??= { code: 0, message: '' };
    return Span.toJSON(span);
  },
};

/** The array of a trace's `resourceSpans`. */
export function* traceJson(trace: EncodedTrace, form: JsonForm, text: (json: unknown) => string): Generator<string> {
  const opened = (json: unknown, list: string): string => text({ ...(json as object), [list]: [] }).slice(0, -2);
  yield '[';
  for (const [i, { header, scopes }] of trace.entries()) {
    yield (i > 0 ? ',' : '') + opened(form.resource(header), 'scopeSpans');
    for (const [j, scope] of scopes.entries()) {
      yield (j > 0 ? ',' : '') + opened(form.scope(scope.header), 'spans');
      let separator = '';
      for (const span of itemsOf(scope)) {
        yield separator + text(form.span(span));
        separator = ',';
      }
      yield ']}';
    }
    yield ']}';
  }
  yield ']';
}
