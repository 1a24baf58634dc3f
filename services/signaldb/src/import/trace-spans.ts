// Tempo's message `Trace` has the same encoding as OTLP's export request, so spans are passed on byte for byte.
import { WireReader, WireWriter } from '@signaldb/otlp';
import { fieldsOf, valuesOf } from './protobuf.ts';
import { requestBytes, runsOf } from './source.ts';

export interface Span {
  /** In hexadecimal digits. */
  readonly traceId: string;
  readonly spanId: string;
  readonly startMs: number;
  readonly encoded: Buffer;
  /** The other fields of its ResourceSpans and of its ScopeSpans. Spans of one scope share the object. */
  readonly origin: { readonly resource: Buffer; readonly scope: Buffer };
}

/** ResourceSpans has its scopes in this field, and ScopeSpans its spans. */
const childField = 2;
const startTimeTag = (7 << 3) | 1;

const otherFields = (message: Buffer): Buffer =>
  Buffer.concat([...fieldsOf(message)].filter(({ number }) => number !== childField).map(({ encoded }) => encoded));

/** The spans of a trace, in an order that doesn't depend on the order of the response. @throws WireError */
export function spansOf(trace: Buffer): Span[] {
  const spans = valuesOf(trace, 1).flatMap((resourceSpans) => {
    const resource = otherFields(resourceSpans);
    return valuesOf(resourceSpans, childField).flatMap((scopeSpans) => {
      const origin = { resource, scope: otherFields(scopeSpans) };
      return valuesOf(scopeSpans, childField).map((encoded) => {
        const [traceId = '', spanId = ''] = [1, 2].map((field) => valuesOf(encoded, field)[0]?.toString('hex'));
        return { traceId, spanId, startMs: startMsOf(encoded), encoded, origin };
      });
    });
  });
  return spans.sort((a, b) => Buffer.compare(a.encoded, b.encoded));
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
