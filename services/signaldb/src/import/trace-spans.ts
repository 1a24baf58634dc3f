// Tempo's message `Trace` has the same encoding as OTLP's export request, so spans are passed on byte for byte.
import { WireReader, WireWriter } from '@signaldb/otlp';
import { runsOf } from '@signaldb/runtime';
import { fieldsOf, readInteger, valuesOf, withField } from './protobuf.ts';
import { requestBytes } from './source.ts';

export interface Span {
  /** In hexadecimal digits. */
  readonly traceId: string;
  readonly spanId: string;
  readonly parentId: string;
  readonly kind: number;
  readonly startMs: number;
  readonly encoded: Buffer;
  /** The other fields of its ResourceSpans and of its ScopeSpans. Spans of one scope share the object. */
  readonly origin: { readonly resource: Buffer; readonly scope: Buffer };
}

/** ResourceSpans has its scopes in this field, and ScopeSpans its spans. */
const childField = 2;
const [traceIdField, spanIdField, parentIdField, kindField] = [1, 2, 4, 6];
export const serverKind = 2;
const clientKind = 3;
const startTimeTag = (7 << 3) | 1;

const otherFields = (message: Buffer): Buffer =>
  Buffer.concat([...fieldsOf(message)].filter(({ number }) => number !== childField).map(({ encoded }) => encoded));

/** The spans of a trace, in an order that doesn't depend on the order of the response. @throws WireError */
export function spansOf(trace: Buffer): Span[] {
  const spans = valuesOf(trace, 1).flatMap((resourceSpans) => {
    const resource = otherFields(resourceSpans);
    return valuesOf(resourceSpans, childField).flatMap((scopeSpans) => {
      const origin = { resource, scope: otherFields(scopeSpans) };
      return valuesOf(scopeSpans, childField).map((encoded) => spanOf(encoded, origin));
    });
  });
  return withSharedIds(spans).sort((a, b) => Buffer.compare(a.encoded, b.encoded));
}

function spanOf(encoded: Buffer, origin: Span['origin']): Span {
  const idIn = (field: number) => valuesOf(encoded, field)[0]?.toString('hex') ?? '';
  const ids = { traceId: idIn(traceIdField), spanId: idIn(spanIdField), parentId: idIn(parentIdField) };
  const kind = readInteger(new WireReader(encoded), encoded.length, kindField);
  return { ...ids, kind, startMs: startMsOf(encoded), encoded, origin };
}

/**
 * Restores the ids that the sender gave. With B3, a server span has the id and the parent of its client span. Tempo's
 * lookup makes it the client's child, and gives it the lowest free id, which depends on the order of the response.
 */
function withSharedIds(spans: Span[]): Span[] {
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const lowIds = new Set<string>();
  const idOf = (number: number) => number.toString(16).padStart(16, '0');
  for (let number = 1; ids.has(idOf(number)); number++) lowIds.add(idOf(number));
  // A trace whose spans are numbered by their sender has clients with low ids too.
  const clients = new Map(
    spans.filter(({ kind, spanId }) => kind === clientKind && !lowIds.has(spanId)).map((span) => [span.spanId, span]),
  );
  const renamed = spans.filter(
    ({ kind, spanId, parentId }) => kind === serverKind && lowIds.has(spanId) && clients.has(parentId),
  );
  const clientOf = new Map(renamed.map(({ spanId, parentId }) => [spanId, clients.get(parentId)!]));
  const sentId = (id: string) => clientOf.get(id)?.spanId ?? id;
  return spans.map((span) => {
    const client = clientOf.get(span.spanId);
    if (!client && !clientOf.has(span.parentId)) return span;
    const withId = withField(span.encoded, spanIdField, Buffer.from(sentId(span.spanId), 'hex'));
    return spanOf(withField(withId, parentIdField, Buffer.from(sentId((client ?? span).parentId), 'hex')), span.origin);
  });
}

/** The resource's attribute `service.name`. */
export function serviceOf({ resource }: Span['origin']): string {
  const attributes = valuesOf(resource, 1).flatMap((message) => valuesOf(message, 1));
  const found = attributes.find((attribute) => valuesOf(attribute, 1).join('') === 'service.name');
  return found
    ? valuesOf(found, 2)
        .flatMap((value) => valuesOf(value, 1))
        .join('')
    : '';
}

function startMsOf(span: Buffer): number {
  const wire = new WireReader(span);
  while (wire.pos < wire.size) {
    const tag = wire.tag(wire.size);
    wire.skip(tag, wire.size);
    if (tag === startTimeTag) return Number(span.readBigInt64LE(wire.pos - 8) / 1_000_000n);
  }
  return 0;
}

/** Encodes spans as export requests of OTLP. */
export function* exportRequests(spans: readonly Span[]): Generator<Uint8Array> {
  const sizeOf = ({ encoded, origin }: Span) => encoded.length + origin.resource.length + origin.scope.length;
  for (const run of runsOf(spans, sizeOf, requestBytes)) {
    const out = new WireWriter();
    for (const [origin, same] of Map.groupBy(run, (span) => span.origin)) {
      const resourceSpans = out.open(1);
      out.raw(origin.resource);
      const scopeSpans = out.open(childField);
      out.raw(origin.scope);
      for (const { encoded } of same) out.bytes(childField, encoded);
      out.close(scopeSpans);
      out.close(resourceSpans);
    }
    yield out.finish();
  }
}
