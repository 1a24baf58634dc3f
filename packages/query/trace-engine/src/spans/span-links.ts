import type { Column } from '@signaldb/columns';
import { HashIndex, hashBytes, sameBytes } from '@signaldb/hash';
import { type RowLists, rowsByKey, type TextValues, viewOf } from '@signaldb/query-kit';
import { kindCodes } from '@signaldb/traceql';
import type { GroupTraces } from './group-traces.ts';

/** Stands for a missing parent. */
export const none = -1;

/**
 * The links between the spans of each trace, based on their ids. A node is an id that a span has or names as its
 * parent. Usually, a node has one span. It has none if the parent is missing, and several if a sender has used an id
 * twice. A server span with the id of a client span has a node of its own, below that of the client span.
 */
export interface SpanLinks {
  readonly nodes: number;
  readonly nodeOf: Uint32Array;
  /** The node of each row's parent; `none` if the span names no parent. */
  readonly parentNodeOf: Int32Array;
  /** The rows of each node. */
  readonly spansOf: RowLists;
  /** The rows that name a node as their parent. */
  readonly childrenOf: RowLists;
}

export type NearLinks = Pick<SpanLinks, 'nodes' | 'nodeOf' | 'parentNodeOf'>;

export const bytesOfLinks = ({ nodeOf, nodes }: SpanLinks): number => 16 * nodeOf.length + 8 * nodes;

/** Links spans by their ids. */
export function linkSpans(
  traces: GroupTraces,
  spanIds: Column,
  parentIds: Column | undefined,
  kindOf: (row: number) => bigint | undefined,
): SpanLinks {
  const rows = traces.ofRow.length;
  const nodes = new NodeTable(rows * 2);
  const nodeOf = nodes.numbersOf(traces, spanIds);
  const hasRepeatedIds = nodes.count < rows;
  const parentNodeOf = new Int32Array(rows).fill(none);
  if (parentIds !== undefined) {
    const numbers = nodes.numbersOf(traces, parentIds);
    const codes = parentIds.isIdentity ? undefined : parentIds.codes;
    for (let row = 0; row < rows; row++) if (codes?.[row] !== 0) parentNodeOf[row] = numbers[row]!;
  }
  const count = hasRepeatedIds ? separateServers({ nodes: nodes.count, nodeOf, parentNodeOf }, kindOf) : nodes.count;
  // Rows without a parent are assigned to an additional last node.
  const parentOrLast = () => new Uint32Array(parentNodeOf).map((node) => Math.min(node, count));
  const lists: { spansOf?: RowLists; childrenOf?: RowLists } = {};
  return {
    nodes: count,
    nodeOf,
    parentNodeOf,
    // Few operators need these two.
    get spansOf() {
      lists.spansOf ??= rowsByKey(nodeOf, count);
      return lists.spansOf;
    },
    get childrenOf() {
      lists.childrenOf ??= rowsByKey(parentOrLast(), count + 1);
      return lists.childrenOf;
    },
  };
}

/**
 * Zipkin's clients and Envoy give a server span the id of its client span. Moves such spans to a new node between the
 * client span and its children, as a trace by id shows them. Returns the new number of nodes.
 */
function separateServers(
  { nodes, nodeOf, parentNodeOf }: NearLinks,
  kindOf: (row: number) => bigint | undefined,
): number {
  const [client, server] = [BigInt(kindCodes.client), BigInt(kindCodes.server)];
  const hasClient = new Uint8Array(nodes);
  for (let row = 0; row < nodeOf.length; row++) if (kindOf(row) === client) hasClient[nodeOf[row]!] = 1;
  const isMoved = (row: number): boolean => hasClient[nodeOf[row]!] === 1 && kindOf(row) === server;
  const serverNodes = new Map<number, number>();
  for (let row = 0; row < nodeOf.length; row++)
    if (isMoved(row) && !serverNodes.has(nodeOf[row]!)) serverNodes.set(nodeOf[row]!, nodes + serverNodes.size);
  if (serverNodes.size === 0) return nodes;
  for (let row = 0; row < nodeOf.length; row++) {
    const [node, parent] = [nodeOf[row]!, parentNodeOf[row]!];
    if (isMoved(row)) {
      nodeOf[row] = serverNodes.get(node)!;
      parentNodeOf[row] = node;
    } else if (parent !== node) parentNodeOf[row] = serverNodes.get(parent) ?? parent;
  }
  return nodes + serverNodes.size;
}

/**
 * The spans whose parent is one of the given spans. A span is neither its own child nor that of another span with the
 * same id.
 */
export function childrenOf({ nodes, nodeOf, parentNodeOf }: NearLinks, parents: Uint8Array): Uint8Array {
  const isParent = new Uint8Array(nodes);
  for (let row = 0; row < parents.length; row++) if (parents[row] === 1) isParent[nodeOf[row]!] = 1;
  const found = new Uint8Array(parents.length);
  for (let row = 0; row < found.length; row++) {
    const parent = parentNodeOf[row]!;
    if (parent !== none && parent !== nodeOf[row]) found[row] = isParent[parent]!;
  }
  return found;
}

/** The rows of a span's parent: usually one, or none if it is missing. */
export function parentsOf({ nodeOf, parentNodeOf, spansOf }: SpanLinks, row: number): Uint32Array {
  const parent = parentNodeOf[row]!;
  if (parent === none || parent === nodeOf[row]) return new Uint32Array(0);
  return spansOf.rows.subarray(spansOf.starts[parent], spansOf.starts[parent + 1]);
}

/** Numbers the ids within each trace. */
class NodeTable {
  readonly #index: HashIndex;
  readonly #traces: Uint32Array;
  readonly #values: Uint32Array;
  /** The columns to which the values belong. */
  readonly #columns: (TextValues & { readonly view: DataView })[] = [];
  readonly #columnOf: Uint8Array;

  constructor(nodesMax: number) {
    this.#index = new HashIndex(nodesMax);
    this.#traces = new Uint32Array(nodesMax);
    this.#values = new Uint32Array(nodesMax);
    this.#columnOf = new Uint8Array(nodesMax);
  }

  get count(): number {
    return this.#index.size;
  }

  /** The node of each row's id; 0 for a row without an id. */
  numbersOf({ ofRow }: GroupTraces, ids: Column): Uint32Array {
    const { values } = ids;
    if (values.kind !== 'text') throw new TypeError(`span ids have to be text, not ${values.kind}`);
    const column = this.#columns.push({ ...values, view: viewOf(values.bytes) }) - 1;
    const codes = ids.isIdentity ? undefined : ids.codes;
    const numbers = new Uint32Array(ofRow.length);
    for (let row = 0; row < numbers.length; row++) {
      const value = codes === undefined ? row + 1 : codes[row]!;
      if (value !== 0) numbers[row] = this.#numberOf(ofRow[row]!, column, value);
    }
    return numbers;
  }

  #numberOf(trace: number, column: number, value: number): number {
    const { view, starts, ends } = this.#columns[column]!;
    const start = starts[value]!;
    const length = ends[value]! - start;
    const hash = hashBytes(view, start, length, trace);
    for (let node = this.#index.find(hash); node >= 0; node = this.#index.findNext(node)) {
      if (this.#traces[node] !== trace) continue;
      const other = this.#columns[this.#columnOf[node]!]!;
      const from = other.starts[this.#values[node]!]!;
      if (other.ends[this.#values[node]!]! - from === length && sameBytes(view, start, other.view, from, length))
        return node;
    }
    const node = this.#index.add(hash);
    this.#traces[node] = trace;
    this.#values[node] = value;
    this.#columnOf[node] = column;
    return node;
  }
}
