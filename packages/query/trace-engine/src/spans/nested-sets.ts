import { none } from './span-links.ts';
import { spanOrder } from './span-order.ts';
import type { Spans } from './spans.ts';

/**
 * The positions of spans in the tree of their trace, as a nested set: the numbers of a span enclose those of all spans
 * below it.
 */
export interface NestedSets {
  readonly lefts: Int32Array;
  readonly rights: Int32Array;
  /** The parent's left number; -1 for a root. */
  readonly parents: Int32Array;
}

/** Numbers the trees of all traces. Spans that can't be reached from a root have zeros. */
export function nestedSets(spans: Spans): NestedSets {
  return spans.derived('nested sets', () => {
    const { rows } = spans;
    const sets = { lefts: new Int32Array(rows), rights: new Int32Array(rows), parents: new Int32Array(rows) };
    const { traces } = spans;
    for (let trace = 0; trace < traces.count; trace++)
      numberTrace(spans, traces.rows.subarray(traces.starts[trace], traces.starts[trace + 1]), sets);
    return { value: sets, bytes: rows * 12 };
  });
}

function numberTrace(spans: Spans, rows: Uint32Array, { lefts, rights, parents }: NestedSets): void {
  const { nodeOf, parentNodeOf, childrenOf } = spans.links;
  const order = spanOrder(spans);
  let number = 0;
  // The remaining work, last item first: a row to number, with its parent's number, or the end of a row's subtree.
  const waiting = [...rows]
    .filter((row) => parentNodeOf[row] === none)
    .sort(order)
    .reverse()
    .map((row) => ({ row, parent: -1, isEnd: false }));
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { row, parent, isEnd } = next;
    if (isEnd) rights[row] = ++number;
    // If an id is used twice, its children are reached twice.
    if (isEnd || lefts[row] !== 0) continue;
    lefts[row] = ++number;
    parents[row] = parent;
    waiting.push({ row, parent, isEnd: true });
    const node = nodeOf[row]!;
    const children = [...childrenOf.rows.subarray(childrenOf.starts[node], childrenOf.starts[node + 1])];
    for (const child of children
      .filter((other) => nodeOf[other] !== node)
      .sort(order)
      .reverse())
      waiting.push({ row: child, parent: lefts[row]!, isEnd: false });
  }
}
