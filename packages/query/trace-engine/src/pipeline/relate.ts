// Evaluates structural operators over all traces of some spans at once.

import { and, andNot, type Mask, maskOf, noRows, or } from '@signaldb/query-kit';
import { oppositeRelations, type Relation, type SpansetOperator } from '@signaldb/traceql';
import type { NearLinks } from '../spans/span-links.ts';
import { childrenOf, none, type SpanLinks } from '../spans/span-links.ts';
import type { Spans } from '../spans/spans.ts';

/**
 * The spans that a structural operator selects; see `SpansetOperator` for its meaning. The masks must not be used
 * afterwards.
 */
export const relate = ({ links }: Spans, operator: SpansetOperator, left: Mask, right: Mask): Mask =>
  combineRelated(operator, left, right, (relation, of) => finders[relation](links, of));

/** The same for the operators of children, parents and siblings, which need only these links. */
export const relateNear = (links: NearLinks, operator: SpansetOperator, left: Mask, right: Mask): Mask =>
  combineRelated(operator, left, right, (relation, of) => nearFinders[relation as keyof typeof nearFinders](links, of));

/** The spans that an operator selects. `find` returns the spans that have a relation to at least one of the given spans. */
export function combineRelated(
  operator: SpansetOperator,
  left: Mask,
  right: Mask,
  find: (relation: Relation, of: Mask) => Mask,
): Mask {
  const relation = operator.replace(/^[!&]/, '') as Relation;
  const related = find(relation, left);
  if (operator.startsWith('!')) return andNot(right, related);
  if (!operator.startsWith('&')) return and(right, related);
  const others = find(oppositeRelations[relation], right);
  return or(and(others, left), and(related, right));
}

/**
 * Functions that select the spans with a relation to one of the given spans: for `>` their children, for `<` their
 * parents, and so on.
 */
const nearFinders = { '>': childrenOf, '<': findParents, '~': findSiblings };
const finders = { ...nearFinders, '>>': findDescendants, '<<': findAncestors };

/** Marks the nodes of some spans. */
function nodesOf({ nodes, nodeOf }: SpanLinks, mask: Mask): Uint8Array {
  const found = new Uint8Array(nodes);
  for (let row = 0; row < mask.length; row++) if (mask[row] === 1) found[nodeOf[row]!] = 1;
  return found;
}

function findParents({ nodes, nodeOf, parentNodeOf }: NearLinks, of: Mask): Mask {
  const parents = new Uint8Array(nodes);
  for (let row = 0; row < of.length; row++) {
    const parent = parentNodeOf[row]!;
    if (of[row] === 1 && parent !== none && parent !== nodeOf[row]) parents[parent] = 1;
  }
  return maskOf(nodeOf.length, (row) => parents[nodeOf[row]!]!);
}

/** Spans that name the same parent and have a different id. */
function findSiblings({ nodes, nodeOf, parentNodeOf }: NearLinks, of: Mask): Mask {
  // One child of each parent, and whether there are others.
  const first = new Int32Array(nodes).fill(none);
  const hasMore = new Uint8Array(nodes);
  for (let row = 0; row < of.length; row++) {
    const parent = parentNodeOf[row]!;
    if (of[row] === 0 || parent === none) continue;
    if (first[parent] === none) first[parent] = nodeOf[row]!;
    else if (first[parent] !== nodeOf[row]) hasMore[parent] = 1;
  }
  const found = noRows(of.length);
  for (let row = 0; row < found.length; row++) {
    const parent = parentNodeOf[row]!;
    if (parent === none || first[parent] === none) continue;
    found[row] = first[parent] !== nodeOf[row] || hasMore[parent] === 1 ? 1 : 0;
  }
  return found;
}

function findDescendants(links: SpanLinks, of: Mask): Mask {
  const { nodeOf, parentNodeOf, childrenOf: children } = links;
  const origins = nodesOf(links, of);
  const reached = new Reached(links.nodes, (node, go) => {
    for (let i = children.starts[node]!; i < children.starts[node + 1]!; i++) {
      const child = nodeOf[children.rows[i]!]!;
      if (child !== node) go(child);
    }
  });
  for (let node = 0; node < origins.length; node++) if (origins[node] === 1) reached.spread(node, node);
  const found = noRows(of.length);
  for (let row = 0; row < found.length; row++) {
    const [node, parent] = [nodeOf[row]!, parentNodeOf[row]!];
    if (parent !== none && parent !== node) found[row] = origins[parent]! | reached.fromOther(parent, node);
  }
  return found;
}

function findAncestors({ nodes, nodeOf, parentNodeOf, spansOf }: SpanLinks, of: Mask): Mask {
  const parentOf = (row: number, go: (node: number) => void): void => {
    const parent = parentNodeOf[row]!;
    if (parent !== none && parent !== nodeOf[row]) go(parent);
  };
  const reached = new Reached(nodes, (node, go) => {
    for (let i = spansOf.starts[node]!; i < spansOf.starts[node + 1]!; i++) parentOf(spansOf.rows[i]!, go);
  });
  for (let row = 0; row < of.length; row++)
    if (of[row] === 1) parentOf(row, (parent) => reached.reach(parent, nodeOf[row]!));
  return maskOf(nodeOf.length, (row) => reached.fromOther(nodeOf[row]!, nodeOf[row]!));
}

/**
 * Finds the nodes that can be reached from others. No span is its own ancestor, although it may be part of a cycle. So
 * each node remembers up to two nodes from which it was reached. No node is visited more often, so the time is
 * proportional to the number of spans.
 */
class Reached {
  readonly #first: Int32Array;
  readonly #second: Int32Array;
  readonly #step: (node: number, go: (next: number) => void) => void;
  /** Nodes from which to continue, each followed by the node from which it was reached. */
  readonly #waiting: number[] = [];

  constructor(nodes: number, step: (node: number, go: (next: number) => void) => void) {
    this.#first = new Int32Array(nodes).fill(none);
    this.#second = new Int32Array(nodes).fill(none);
    this.#step = step;
  }

  /** Marks the nodes that can be reached from a node in one or more steps. */
  spread(node: number, origin: number): void {
    this.#step(node, (next) => this.#mark(next, origin));
    while (this.#waiting.length > 0) {
      const from = this.#waiting.pop()!;
      this.#step(this.#waiting.pop()!, (next) => this.#mark(next, from));
    }
  }

  /** Marks a node, and all nodes that can be reached from it. */
  reach(node: number, origin: number): void {
    if (this.#note(node, origin)) this.spread(node, origin);
  }

  /** 1 if a node was reached from a different node than `node`. */
  fromOther(reached: number, node: number): 0 | 1 {
    const [first, second] = [this.#first[reached]!, this.#second[reached]!];
    return (first !== none && first !== node) || (second !== none && second !== node) ? 1 : 0;
  }

  #mark(node: number, origin: number): void {
    if (this.#note(node, origin)) this.#waiting.push(node, origin);
  }

  #note(node: number, origin: number): boolean {
    if (this.#first[node] === origin || this.#second[node] !== none) return false;
    if (this.#first[node] === none) this.#first[node] = origin;
    else this.#second[node] = origin;
    return true;
  }
}
