import type { Attributes, AttributeValue, PlainSpan } from './plain-trace.ts';

/** A span as an element of `resourceSpans` in OTLP's JSON. */
export function resourceSpansOf(traceId: string, span: PlainSpan): object {
  return {
    resource: { attributes: keyValues(span.resource) },
    scopeSpans: [
      {
        scope: { ...span.scope, attributes: keyValues(span.scope.attributes) },
        spans: [
          {
            traceId,
            spanId: span.spanId,
            parentSpanId: span.parentSpanId ?? '',
            name: span.name,
            kind: span.kind,
            status: { code: span.status, message: span.statusMessage },
            startTimeUnixNano: String(span.startNs),
            endTimeUnixNano: String(span.startNs + span.durationNs),
            attributes: keyValues(span.attributes),
            events: span.events.map(({ name, timeNs, attributes }) => ({
              name,
              timeUnixNano: String(timeNs),
              attributes: keyValues(attributes),
            })),
            links: span.links.map((link) => ({ ...link, attributes: keyValues(link.attributes) })),
          },
        ],
      },
    ],
  };
}

const keyValues = (attributes: Attributes): object[] =>
  Object.entries(attributes).map(([key, value]) => ({ key, value: anyValue(value) }));

function anyValue(value: AttributeValue): object {
  if (Array.isArray(value)) return { arrayValue: { values: value.map(anyValue) } };
  if (typeof value === 'string') return { stringValue: value };
  if (typeof value === 'bigint') return { intValue: String(value) };
  if (typeof value === 'number') return { doubleValue: Number.isFinite(value) ? value : String(value) };
  return { boolValue: value };
}
