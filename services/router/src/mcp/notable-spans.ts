// Chooses the spans of a trace that a tool shows. Of the others, only the columns of ids, times and statuses are read.
import { type OtlpTrace, selfMsOf } from '@signaldb/console/analysis';
import { cellsOf, itemsOf } from '@signaldb/otlp-rows';
import type { TicketOf } from '@signaldb/protocol';
import type { Task } from '@signaldb/runtime/scheduler';
import type { RecordBatch } from 'apache-arrow';
import { resolveRepeatedIds } from '../tempo/repeated-spans.ts';
import { outlineOf } from '../tempo/span-outline.ts';
import { otlpJson } from '../tempo/trace-by-id.ts';
import { countOf, encodeTrace, IdNumbers, type TraceSpans } from '../tempo/trace-spans.ts';

interface Node {
  /** Its number in the trace. */
  readonly span: number;
  /** Numbers that stand for the ids. */
  readonly id: number;
  readonly parentId: number;
  readonly isError: boolean;
  readonly offsetMs: number;
  readonly durationMs: number;
  selfMs: number;
  depth: number;
  parent: Node | undefined;
}

export interface NotableSpans {
  /** The shown spans, and the outlines of those that place them in the tree and in time. */
  readonly trace: OtlpTrace;
  /** The self time of each shown span. */
  readonly selfMs: ReadonlyMap<object, number>;
  readonly total: number;
}

const errorCode = 2;
const nodesPerStep = 2048;
/** Above this many spans, a second query for the few that are shown costs less than all columns of the others. */
const wholeSpansMax = 2000;

/** Calls `read` with each value of a column of integers, as two halves. It is skipped for nulls. */
function readIntegers(
  batches: readonly RecordBatch[],
  column: string,
  read: (span: number, lo: number, hi: number) => void,
): void {
  let first = 0;
  for (const batch of batches) {
    const [cells, rows] = [cellsOf(batch, column), batch.numRows];
    for (let row = 0; cells && row < rows; row++) {
      if (cells.isNull(row)) continue;
      cells.integer(row);
      read(first + row, cells.lo, cells.hi);
    }
    first += rows;
  }
}

/** In nanoseconds. Offsets count from the first start that was read, which keeps them exact. */
function timesOf(batches: readonly RecordBatch[]): Record<'offsets' | 'durations', Float64Array> {
  const offsets = new Float64Array(countOf(batches));
  const durations = new Float64Array(offsets.length);
  readIntegers(batches, 'duration_ns', (span, lo, hi) => (durations[span] = hi * 2 ** 32 + (lo >>> 0)));
  let base: { readonly lo: number; readonly hi: number } | undefined;
  readIntegers(batches, 'start_time', (span, lo, hi) => {
    // A span without a start is shown at its end, which its duration then is.
    if ((lo | hi) === 0) [lo, hi, durations[span]] = [durations[span]! % 2 ** 32, durations[span]! / 2 ** 32, 0];
    if ((lo | hi) === 0) return;
    base ??= { lo: lo >>> 0, hi: hi >>> 0 };
    offsets[span] = ((hi >>> 0) - base.hi) * 2 ** 32 + ((lo >>> 0) - base.lo);
  });
  return { offsets, durations };
}

/** Returns the nodes by their start, the number of each span's id, and a number above those of all ids. */
function* nodesOf({ batches, shown }: TraceSpans): Generator<void, [byStart: Node[], ids: Uint32Array, end: number]> {
  const numbers = new IdNumbers(batches);
  const [ids, parentIds] = [yield* numbers.of('span_id'), yield* numbers.of('parent_span_id')];
  const { offsets, durations } = timesOf(batches);
  const errors = new Uint8Array(ids.length);
  readIntegers(batches, 'status_code', (span, code) => (errors[span] = Number(code === errorCode)));
  yield;
  const nodes = Array.from(shown, (span): Node => {
    const durationMs = Math.max(0, durations[span]! / 1e6);
    return {
      span,
      id: ids[span]!,
      parentId: parentIds[span]!,
      isError: errors[span] === 1,
      offsetMs: offsets[span]! / 1e6,
      durationMs,
      selfMs: durationMs,
      depth: -1,
      parent: undefined,
    };
  });
  yield;
  return [nodes.sort((a, b) => a.offsetMs - b.offsetMs), ids, numbers.end];
}

/** By the number of an id: the spans that name it as their parent, until they are placed. */
type Children = (Node[] | undefined)[];

function familiesOf(byStart: readonly Node[], idsEnd: number): [roots: Node[], children: Children] {
  const isPresent = new Uint8Array(idsEnd);
  for (const { id } of byStart) if (id > 0) isPresent[id] = 1;
  const [roots, children]: [Node[], Children] = [[], Array(idsEnd).fill(undefined)];
  for (const node of byStart) {
    const siblings = isPresent[node.parentId] ? children[node.parentId] : roots;
    if (siblings) siblings.push(node);
    else children[node.parentId] = [node];
  }
  return [roots, children];
}

/** Places the children of some of the pending spans, which become pending in turn. */
function placeChildren(pending: Node[], children: Children): void {
  for (let left = nodesPerStep; left > 0 && pending.length > 0; left--) {
    const node = pending.pop()!;
    const own = children[node.id]?.filter(({ depth }) => depth < 0);
    if (!own) continue;
    children[node.id] = undefined;
    node.selfMs = selfMsOf(node, own);
    for (let i = own.length - 1; i >= 0; i--) {
      const child = own[i]!;
      child.parent = node;
      child.depth = node.depth + 1;
      pending.push(child);
    }
  }
}

/** Sets each span's parent, depth and self time, in the order of the tree. A cycle begins at its earliest span. */
function* link(byStart: readonly Node[], idsEnd: number): Generator<void, void> {
  const [roots, children] = familiesOf(byStart, idsEnd);
  function* place(pending: Node[]): Generator<void, void> {
    for (const root of pending) root.depth = 0;
    while (pending.length > 0) yield placeChildren(pending, children);
  }
  yield* place(roots.reverse());
  for (const node of byStart.filter(({ depth }) => depth < 0)) if (node.depth < 0) yield* place([node]);
}

/** The `count` nodes with the most self time, the earlier one first among equals. */
function slowestOf(byStart: readonly Node[], count: number): Node[] {
  const slowest: Node[] = [];
  for (const node of byStart) {
    if (slowest.length === count && node.selfMs <= slowest[count - 1]!.selfMs) continue;
    slowest.splice(slowest.findLastIndex(({ selfMs }) => selfMs >= node.selfMs) + 1, 0, node);
    if (slowest.length > count) slowest.pop();
  }
  return slowest;
}

/** The number of the first span with an id, or -1. */
function spanWith(batches: readonly RecordBatch[], id: string): number {
  let first = 0;
  for (const batch of batches) {
    const row = batch.getChild('span_id')?.indexOf(id) ?? -1;
    if (row >= 0) return first + row;
    first += batch.numRows;
  }
  return -1;
}

interface Choice {
  readonly shown: ReadonlySet<Node>;
  /** The shown spans, and those that place them in the tree and in time. */
  readonly kept: readonly Node[];
  readonly total: number;
  readonly hasRepeatedIds: boolean;
}

/** The root, the span `wantedId`, the deepest failed spans, and then those with the most self time. */
function* choose(trace: TraceSpans, spansMax: number, wantedId: string | undefined): Generator<void, Choice> {
  const [byStart, ids, idsEnd] = yield* nodesOf(trace);
  yield* link(byStart, idsEnd);
  const failed = byStart.filter(({ isError }) => isError).sort((a, b) => b.depth - a.depth);
  yield;
  const wanted = wantedId && ids[spanWith(trace.batches, wantedId)];
  const first = [byStart.find(({ depth }) => depth === 0), byStart.find(({ id }) => id === wanted)];
  const ranked = new Set([...first, ...failed.slice(0, spansMax / 2), ...slowestOf(byStart, spansMax)]);
  const shown = new Set([...ranked].filter((node) => node !== undefined).slice(0, spansMax));
  const last = byStart.reduce((a, b) => (b.offsetMs + b.durationMs > a.offsetMs + a.durationMs ? b : a));
  const kept = new Set<Node>();
  for (let node of [...shown, byStart[0], last]) for (; node && !kept.has(node); node = node.parent) kept.add(node);
  return { shown, kept: [...kept], total: byStart.length, hasRepeatedIds: hasRepeats(ids, idsEnd) };
}

function hasRepeats(ids: Uint32Array, end: number): boolean {
  const isSeen = new Uint8Array(end);
  for (let span = 0; span < ids.length; span++) if (isSeen[ids[span]!]!++ > 0) return true;
  return false;
}

/** `spanOf` returns the number of a kept span in `batches`. */
function* describe(
  batches: readonly RecordBatch[],
  { shown, kept, total }: Choice,
  spanOf = ({ span }: Node): number => span,
): Generator<void, NotableSpans> {
  const nodes = kept.toSorted((a, b) => spanOf(a) - spanOf(b));
  const selfMs = new Map<object, number>();
  const resourceSpans: object[] = [];
  const encoded = yield* encodeTrace({ batches, shown: Uint32Array.from(nodes, spanOf) });
  for (const { header, scopes } of encoded) {
    const spans: object[] = [];
    for (const scope of scopes) {
      let item = 0;
      for (const span of itemsOf(scope)) {
        const node = nodes[scope.places[item++]!]!;
        spans.push(shown.has(node) ? otlpJson.span(span) : outlineOf(span));
        if (shown.has(node)) selfMs.set(spans.at(-1)!, node.selfMs);
        if (item % 256 === 0) yield;
      }
    }
    resourceSpans.push({ ...otlpJson.resource(header), scopeSpans: [{ spans }] });
  }
  return { trace: { resourceSpans }, selfMs, total };
}

export type TracePart = Pick<TicketOf<'trace'>, 'spanIds' | 'outlineAbove'>;

/** The id of a span, by its number. */
function idAt(batches: readonly RecordBatch[], span: number): string {
  let row = span;
  for (const batch of batches) {
    if (row < batch.numRows) return batch.getChild('span_id')?.get(row) ?? '';
    row -= batch.numRows;
  }
  return '';
}

/**
 * Chooses the spans of a large trace from its outline, and then reads only those. `found` is undefined if the trace has
 * no span. `read` may return more than it is asked for.
 */
export async function loadNotableSpans<Outcome>(
  read: (part: TracePart) => Promise<{ readonly batches: readonly RecordBatch[]; readonly outcome: Outcome }>,
  task: Task,
  spansMax: number,
  wantedId?: string,
): Promise<{ readonly found: NotableSpans | undefined; readonly outcome: Outcome }> {
  const run = <T>(steps: Generator<void, T>): Promise<T> => task.run(steps, (result) => result);

  /** Undefined if all spans have to be read whole: only their contents tell those with the same id apart. */
  async function fromOutline(outline: readonly RecordBatch[]): Promise<NotableSpans | undefined> {
    const all = new Uint32Array(countOf(outline)).map((_, span) => span);
    const choice = await run(choose({ batches: outline, shown: all }, spansMax, wantedId));
    if (choice.hasRepeatedIds || choice.kept.length > wholeSpansMax) return undefined;
    const ids = new Map(choice.kept.map((node) => [node, idAt(outline, node.span)]));
    const { batches } = await read({ spanIds: [...ids.values()] });
    const readIds = batches.flatMap((batch) => [...(batch.getChild('span_id') ?? Array(batch.numRows))]);
    const spans = new Map(readIds.map((id, span) => [id, span]));
    // A span may have become unavailable between the two queries.
    if (!ids.values().every((id) => spans.has(id))) return undefined;
    return run(describe(batches, choice, (node) => spans.get(ids.get(node))!));
  }

  let { batches, outcome } = await read({ outlineAbove: wholeSpansMax });
  if (batches.some((batch) => batch.numRows > 0 && !batch.getChild('trace_id'))) {
    const found = await fromOutline(batches);
    if (found) return { found, outcome };
    ({ batches, outcome } = await read({}));
  }
  const trace = await run(resolveRepeatedIds(batches));
  if (trace.shown.length === 0) return { found: undefined, outcome };
  return { found: await run(describe(trace.batches, await run(choose(trace, spansMax, wantedId)))), outcome };
}
