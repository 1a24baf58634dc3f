// Spans of a trace that have the same id. A retry can store a span twice. Zipkin's clients and Envoy give a server span
// the id of its client span.
import type { JsonObject, JsonValue } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';

const [serverKind, clientKind] = [2, 3];

/** Whether two rows of a trace have the same span id. */
export function hasRepeatedIds(batches: readonly RecordBatch[]): boolean {
  const ids = batches.flatMap((batch) => [...(batch.getChild('span_id') ?? [])]);
  return new Set(ids).size < ids.length;
}

const listOf = (message: JsonObject, name: string) => (message[name] ?? []) as JsonObject[];

/**
 * Changes a trace in OTLP's JSON, so that it can be shown as a tree. Identical spans are kept once. A server span with the
 * id of a client span gets an unused id, and comes between the client span and its children. Other spans stay as they are.
 */
export function resolveRepeatedIds(trace: JsonObject): void {
  const seen = new Set<string>();
  const spans: JsonObject[] = [];
  for (const { scopeSpans, ...resource } of listOf(trace, 'resourceSpans')) {
    for (const group of scopeSpans as JsonObject[]) {
      const origin = textOf([resource, { ...group, spans: null }]);
      const different = listOf(group, 'spans').filter((span) => {
        const text = origin + textOf(span);
        return !seen.has(text) && seen.add(text);
      });
      group.spans = different;
      for (const span of different) spans.push(span);
    }
  }
  separateServerSpans(spans);
}

/** A text that is equal for equal messages. The order of attributes depends on how they were stored, so it doesn't count. */
const textOf = (message: JsonValue): string =>
  JSON.stringify(message, (name, value) =>
    name === 'attributes' ? (value as JsonValue[]).map((attribute) => JSON.stringify(attribute)).sort() : value,
  );

function separateServerSpans(spans: readonly JsonObject[]): void {
  const clientIds = new Set(spans.filter(({ kind }) => kind === clientKind).map(({ spanId }) => spanId));
  const servers = spans
    .filter(({ kind, spanId }) => kind === serverKind && clientIds.has(spanId))
    .sort((a, b) => Number(BigInt(`${a.startTimeUnixNano ?? 0}`) - BigInt(`${b.startTimeUnixNano ?? 0}`)));
  const ids = unusedIds(new Set(spans.flatMap(({ spanId, parentSpanId }) => [spanId, parentSpanId])));
  const newIds = new Map(servers.map((server) => [server, ids.next().value]));
  // If a call reached several servers, the first one gets the children.
  const parents = new Map(servers.toReversed().map((server) => [server.spanId, newIds.get(server)!]));
  for (const span of spans) {
    const [newId, parent] = [newIds.get(span), parents.get(span.parentSpanId)];
    if (newId !== undefined) Object.assign(span, { spanId: newId, parentSpanId: span.spanId });
    else if (parent !== undefined && span.parentSpanId !== span.spanId) span.parentSpanId = parent;
  }
}

function* unusedIds(used: ReadonlySet<JsonValue | undefined>): Generator<string, never> {
  for (let number = 1; ; number++) {
    const id = number.toString(16).padStart(16, '0');
    if (!used.has(id)) yield id;
  }
}
