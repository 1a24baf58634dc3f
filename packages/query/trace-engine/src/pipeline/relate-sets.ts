// Structural operators within spansets: `by()` can divide a trace into as many of them as it has spans.

import { PairIndex } from '@signaldb/hash';
import { isEmpty, type Mask, maskOf, noRows, or } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import type { SpansetOperator } from '@signaldb/traceql';
import type { NearLinks } from '../spans/span-links.ts';
import { none } from '../spans/span-links.ts';
import { spanTrees } from '../spans/span-trees.ts';
import type { Spans } from '../spans/spans.ts';
import { combineRelated, relate, relateNear } from './relate.ts';
import type { Spansets } from './spansets.ts';

/** Relates only spans of the same spanset. The time grows with the number of spans, however many spansets there are. */
export function relateInSets(spans: Spans, operator: SpansetOperator, left: Mask, right: Mask, sets: Spansets): Mask {
  if (!operator.endsWith('>>') && !operator.endsWith('<<'))
    return relateNear(linksWithin(spans.links, sets), operator, left, right);
  const { isOdd } = spanTrees(spans);
  const ofOdd = (side: Mask): Mask => maskOf(side.length, (row) => side[row]! & isOdd[spans.traces.ofRow[row]!]!);
  const [oddLeft, oddRight] = isOdd.includes(1) ? [ofOdd(left), ofOdd(right)] : [];
  const found = combineRelated(operator, left, right, (relation, of) =>
    finders[relation as '>>' | '<<'](spans, of, sets),
  );
  if (oddLeft === undefined || oddRight === undefined) return found;
  for (let row = 0; row < found.length; row++) found[row]! &= isOdd[spans.traces.ofRow[row]!]! ^ 1;
  return isEmpty(oddRight) ? found : or(found, relateSetBySet(spans, operator, oddLeft, oddRight, sets));
}

/** Gives each id a node of its own in each spanset, so that no link leads from one spanset into another. */
function linksWithin({ nodeOf, parentNodeOf }: NearLinks, { setOf }: Spansets): NearLinks {
  const nodes = new PairIndex();
  const inSet = (node: number, row: number) => (node === none ? none : nodes.numberOf(setOf[row]!, node));
  return { nodeOf: nodeOf.map(inSet), parentNodeOf: parentNodeOf.map(inSet), nodes: nodes.size };
}

/** Finds the spans that have a relation to one of some spans in their own spanset. */
type Finder = (spans: Spans, of: Mask, sets: Spansets) => Mask;

const finders: Readonly<Record<'>>' | '<<', Finder>> = {
  '>>': (spans, of, { setOf, count }) => {
    const { nodes, lastPlaces } = spanTrees(spans);
    const { starts, rows } = spans.links.spansOf;
    const found = noRows(of.length);
    // For each spanset: the last preorder position below any of its spans in `of` that the walk has passed.
    const subtreeEnds = new Int32Array(count).fill(none);
    for (let place = 0; place < nodes.length; place++) {
      const node = nodes[place]!;
      for (let i = starts[node]!; i < starts[node + 1]!; i++) {
        const row = rows[i]!;
        if (place <= subtreeEnds[setOf[row]!]!) found[row] = 1;
      }
      for (let i = starts[node]!; i < starts[node + 1]!; i++) {
        const row = rows[i]!;
        const set = setOf[row]!;
        if (of[row] === 1) subtreeEnds[set] = Math.max(subtreeEnds[set]!, lastPlaces[node]!);
      }
    }
    return found;
  },
  '<<': (spans, of, { setOf, count }) => {
    const { nodes, lastPlaces } = spanTrees(spans);
    const { starts, rows } = spans.links.spansOf;
    const found = noRows(of.length);
    // The place of the span that was passed last, by spanset.
    const next = new Int32Array(count).fill(nodes.length);
    for (let place = nodes.length - 1; place >= 0; place--) {
      const node = nodes[place]!;
      for (let i = starts[node]!; i < starts[node + 1]!; i++)
        found[rows[i]!] = next[setOf[rows[i]!]!]! <= lastPlaces[node]! ? 1 : 0;
      for (let i = starts[node]!; i < starts[node + 1]!; i++) if (of[rows[i]!] === 1) next[setOf[rows[i]!]!] = place;
    }
    return found;
  },
};

/** The limit for the number of rows that are read. It is reached after about two seconds. */
const stepsMax = 2 ** 27;

/**
 * Relates spans of traces that aren't trees, because they have cycles or spans with equal ids. A trace may have several
 * spansets. The first ones of all traces are processed together, then the second ones, and so on.
 */
function relateSetBySet(spans: Spans, operator: SpansetOperator, left: Mask, right: Mask, sets: Spansets): Mask {
  const { setOf, count } = sets;
  const places = new Int32Array(count).fill(none);
  const setsOfTrace = new Uint32Array(spans.traces.count);
  for (let row = 0; row < right.length; row++)
    if (right[row] === 1 && places[setOf[row]!] === none)
      places[setOf[row]!] = setsOfTrace[spans.traces.ofRow[row]!]!++;
  const last = setsOfTrace.reduce((a, b) => Math.max(a, b), 0);
  if (last * right.length > stepsMax)
    throw new QueryError(
      'LIMIT',
      `by() divides a trace into ${last} spansets, and ${operator} can’t tell their spans’ ancestors in time, because the trace has cycles or spans with equal ids; group by fewer values`,
    );
  const found = noRows(spans.rows);
  for (let place = 0; place < last; place++) {
    const only = (side: Mask): Mask => maskOf(side.length, (row) => (places[setOf[row]!] === place ? side[row]! : 0));
    or(found, relate(spans, operator, only(left), only(right)));
  }
  return found;
}
