import { none } from './span-links.ts';
import type { Spans } from './spans.ts';

/** The trees that the spans form, node by node. A tree's nodes stand together, each one before those below it. */
export interface SpanTrees {
  readonly nodes: Int32Array;
  /** Where the last node below each one stands in `nodes`; its own place if there is none below. */
  readonly lastPlaces: Int32Array;
  /** Traces that are no trees, by number: they have cycles, or spans with equal ids and different parents. Their nodes may be missing. */
  readonly isOdd: Uint8Array;
}

/** Brings the spans of all traces into the order of their trees. */
export function spanTrees(spans: Spans): SpanTrees {
  return spans.derived('trees', () => {
    const value = orderTrees(spans);
    return { value, bytes: 4 * (value.nodes.length + value.lastPlaces.length) + value.isOdd.length };
  });
}

function orderTrees({ rows, traces, links }: Spans): SpanTrees {
  const { nodes: count, nodeOf, parentNodeOf, childrenOf, spansOf } = links;
  const isOdd = new Uint8Array(traces.count);
  const parents = new Int32Array(count).fill(none);
  const parentOf = (row: number): number => (parentNodeOf[row] === nodeOf[row] ? none : parentNodeOf[row]!);
  for (let row = 0; row < rows; row++) {
    const node = nodeOf[row]!;
    if (spansOf.rows[spansOf.starts[node]!] === row) parents[node] = parentOf(row);
    else if (parents[node] !== parentOf(row)) isOdd[traces.ofRow[row]!] = 1;
  }
  const nodes = new Int32Array(count);
  const places = new Int32Array(count).fill(none);
  let used = 0;
  const waiting: number[] = [];
  for (let root = 0; root < count; root++) {
    if (parents[root] !== none) continue;
    waiting.push(root);
    for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
      if (places[node] !== none) continue;
      places[node] = used;
      nodes[used++] = node;
      for (let i = childrenOf.starts[node]!; i < childrenOf.starts[node + 1]!; i++) {
        const child = nodeOf[childrenOf.rows[i]!]!;
        if (parents[child] === node) waiting.push(child);
      }
    }
  }
  // No root leads to a cycle.
  for (let row = 0; row < rows; row++) if (places[nodeOf[row]!] === none) isOdd[traces.ofRow[row]!] = 1;
  const lastPlaces = places.slice();
  for (let place = used - 1; place >= 0; place--) {
    const node = nodes[place]!;
    const parent = parents[node]!;
    if (parent !== none && lastPlaces[node]! > lastPlaces[parent]!) lastPlaces[parent] = lastPlaces[node]!;
  }
  return { nodes: nodes.subarray(0, used), lastPlaces, isOdd };
}
