// Spans of a trace that have the same id. A retry can store a span twice. Zipkin's clients and Envoy give a server span
// the id of its client span.
import { hash } from 'node:crypto';
import { type JsonValue, messages, toJson } from '@signaldb/otlp';
import { itemsOf } from '@signaldb/otlp-rows';
import { RecordBatch, Utf8, vectorFromArray } from 'apache-arrow';
import { outlineOf, type SpanOutline } from './span-outline.ts';
import { encodeTrace, IdNumbers, type TraceSpans } from './trace-spans.ts';

const [serverKind, clientKind] = [2, 3];

/**
 * Makes the rows of a trace fit to be shown as a tree. Identical spans are shown once. A server span with the id of a
 * client span gets an unused id, and comes between the client span and its children. Other spans stay as they are.
 */
export function* resolveRepeatedIds(batches: readonly RecordBatch[]): Generator<void, TraceSpans> {
  const numbers = new IdNumbers(batches);
  const ids = yield* numbers.of('span_id');
  const counts = new Uint32Array(numbers.end);
  const all = new Uint32Array(ids.length);
  let repeats = 0;
  for (let span = 0; span < ids.length; span++) {
    all[span] = span;
    if (counts[ids[span]!]!++ > 0) repeats++;
  }
  if (repeats === 0) return { batches, shown: all };
  const isRepeated = (span: number): boolean => counts[ids[span]!]! > 1;
  const distinct = yield* distinctSpans({ batches, shown: all.filter(isRepeated) });
  return {
    batches: yield* separateServerSpans(batches, distinct),
    shown: all.filter((span) => !isRepeated(span) || distinct.has(span)),
  };
}

/** The outline of the first of each set of identical spans, by its number. */
function* distinctSpans(spans: TraceSpans): Generator<void, Map<number, SpanOutline>> {
  const seen = new Set<string>();
  const outlines = new Map<number, SpanOutline>();
  for (const { header, scopes } of yield* encodeTrace(spans))
    for (const scope of scopes) {
      const origin = textOf([toJson(messages.resourceSpans, header), toJson(messages.scopeSpans, scope.header)]);
      let item = 0;
      for (const span of itemsOf(scope)) {
        const number = spans.shown[scope.places[item++]!]!;
        const key = hash('sha256', origin + textOf(toJson(messages.span, span)), 'binary');
        if (!seen.has(key)) outlines.set(number, outlineOf(span));
        seen.add(key);
        yield;
      }
    }
  return outlines;
}

/** A text that is equal for equal messages. The order of attributes depends on how they were stored, so it doesn't count. */
const textOf = (message: JsonValue): string =>
  JSON.stringify(message, (name, value) =>
    name === 'attributes' ? (value as JsonValue[]).map((attribute) => JSON.stringify(attribute)).sort() : value,
  );

/** Returns the batches with the changed ids. `repeated` has the spans whose ids may be those of both kinds. */
function* separateServerSpans(
  batches: readonly RecordBatch[],
  repeated: ReadonlyMap<number, SpanOutline>,
): Generator<void, readonly RecordBatch[]> {
  const clientIds = new Set(repeated.values().flatMap(({ kind, spanId }) => (kind === clientKind ? [spanId] : [])));
  const servers = [...repeated]
    .filter(([, { kind, spanId }]) => kind === serverKind && clientIds.has(spanId))
    .sort(([, a], [, b]) => Number(BigInt(a.startTimeUnixNano ?? 0) - BigInt(b.startTimeUnixNano ?? 0)));
  if (servers.length === 0) return batches;
  const ids = yield* idsIn(batches, 'span_id');
  const parentIds = yield* idsIn(batches, 'parent_span_id');
  const unused = unusedIds(new Set([...ids, ...parentIds]));
  const newIds = new Map(servers.map(([span]) => [span, unused.next().value]));
  // If a call reached several servers, the first one gets the children.
  const parents = new Map(servers.toReversed().map(([span]) => [ids[span], newIds.get(span)!]));
  for (const [span, id] of ids.entries()) {
    const parentId = parentIds[span]!;
    if (newIds.has(span)) [ids[span], parentIds[span]] = [newIds.get(span)!, id];
    else if (parentId !== id) parentIds[span] = parents.get(parentId) ?? parentId;
  }
  yield;
  return batches.map((batch) => {
    const names = batch.schema.fields.map(({ name }) => name);
    const columnOf = (all: Id[]) => vectorFromArray(all.splice(0, batch.numRows), new Utf8()).data[0]!;
    const own = Object.fromEntries(names.map((name, i) => [name, batch.data.children[i]!]));
    return batch.numRows === 0
      ? batch
      : new RecordBatch({ ...own, span_id: columnOf(ids), parent_span_id: columnOf(parentIds) });
  });
}

type Id = string | null;

function* idsIn(batches: readonly RecordBatch[], column: string): Generator<void, Id[]> {
  const ids: Id[] = [];
  for (const batch of batches)
    for (const id of batch.getChild(column) ?? Array(batch.numRows)) if (ids.push(id || null) % 1024 === 0) yield;
  return ids;
}

function* unusedIds(used: ReadonlySet<Id>): Generator<string, never> {
  for (let number = 1; ; number++) {
    const id = number.toString(16).padStart(16, '0');
    if (!used.has(id)) yield id;
  }
}
