// Draws a directed graph in columns, after Sugiyama: an edge that skips columns gets a lane in each of them, so that it
// passes between the nodes.

export interface Edge {
  readonly from: string;
  readonly to: string;
}

/** The place of a node or a lane. `y` is its middle, in pixels from the top. */
export interface Place {
  readonly column: number;
  readonly y: number;
}

export interface GraphLayout {
  readonly places: ReadonlyMap<string, Place>;
  /** For each edge, its places from left to right. An edge that closes a cycle points to the first of them. */
  readonly routes: readonly (readonly Place[])[];
  readonly columns: number;
  readonly height: number;
}

interface Slot {
  readonly column: number;
  readonly height: number;
  readonly left: Slot[];
  readonly right: Slot[];
  y: number;
}

const laneHeight = 12;

/** Each node is to the right of those that point to it, except by edges that close a cycle. */
function columnsOf(nodes: readonly string[], edges: readonly Edge[]): Map<string, number> {
  const outgoing = Map.groupBy(edges, ({ from }) => from);
  const incoming = Map.groupBy(edges, ({ to }) => to);
  const seen = new Set<string>();
  const order: string[] = [];
  const visit = (node: string): void => {
    if (seen.has(node)) return;
    seen.add(node);
    for (const { to } of outgoing.get(node) ?? []) visit(to);
    order.unshift(node);
  };
  for (const node of [...nodes.filter((node) => !incoming.has(node)), ...nodes]) visit(node);
  const columnOf = new Map<string, number>();
  for (const node of order)
    columnOf.set(node, Math.max(-1, ...(incoming.get(node) ?? []).map(({ from }) => columnOf.get(from) ?? -1)) + 1);
  return columnOf;
}

/** Moves the slots of a column as near to their neighbours on one side as they can be without overlapping. */
function arrange(column: Slot[], side: 'left' | 'right'): void {
  for (const slot of column)
    if (slot[side].length > 0) slot.y = slot[side].reduce((sum, { y }) => sum + y, 0) / slot[side].length;
  column.sort((a, b) => a.y - b.y);
  // Slots that would overlap form a block. Its top is the mean of the tops that its slots ask for.
  const blocks: { slots: Slot[]; top: number; height: number }[] = [];
  for (const slot of column) {
    let block = { slots: [slot], top: slot.y - slot.height / 2, height: slot.height };
    for (let above = blocks.at(-1); above && above.top + above.height > block.top; above = blocks.at(-1)) {
      const slots = [...blocks.pop()!.slots, ...block.slots];
      const top = (above.top * above.slots.length + (block.top - above.height) * block.slots.length) / slots.length;
      block = { slots, top, height: above.height + block.height };
    }
    blocks.push(block);
  }
  for (let { slots, top } of blocks)
    for (const slot of slots) {
      slot.y = top + slot.height / 2;
      top += slot.height;
    }
}

/** Edges have to connect two different nodes of the list. The result doesn't depend on the order of the lists. */
export function layoutGraph(nodes: readonly string[], edges: readonly Edge[], rowHeight: number): GraphLayout {
  const sorted = edges.toSorted((a, b) => a.from.localeCompare(b.from) || a.to.localeCompare(b.to));
  const columns: Slot[][] = [];
  const addSlot = (column: number, height: number): Slot => {
    const slot = { column, height, left: [], right: [], y: 0 };
    columns[column] ??= [];
    columns[column].push(slot);
    return slot;
  };
  const places = new Map([...columnsOf(nodes.toSorted(), sorted)].map(([id, at]) => [id, addSlot(at, rowHeight)]));
  const routeOf = ({ from, to }: Edge): Slot[] => {
    const [first, last] = [places.get(from)!, places.get(to)!].sort((a, b) => a.column - b.column) as [Slot, Slot];
    const route = [first];
    for (let column = first.column + 1; column <= last.column; column++) {
      const slot = column === last.column ? last : addSlot(column, laneHeight);
      slot.left.push(route.at(-1)!);
      route.at(-1)!.right.push(slot);
      route.push(slot);
    }
    return route;
  };
  const routes = new Map(sorted.map((edge) => [edge, routeOf(edge)]));
  for (const side of ['left', 'right', 'left', 'right', 'left'] as const)
    for (const column of side === 'left' ? columns : columns.toReversed()) arrange(column, side);
  const top = Math.min(...columns.map(([first]) => first!.y - first!.height / 2));
  for (const slot of columns.flat()) slot.y -= top;
  const height = Math.max(0, ...columns.map((column) => column.at(-1)!.y + column.at(-1)!.height / 2));
  return { places, routes: edges.map((edge) => routes.get(edge)!), columns: columns.length, height };
}

/** The edges on the paths that lead to a node, and on those that leave it. */
export function edgesThrough<E extends Edge>(edges: readonly E[], node: string): E[] {
  const reach = (near: keyof Edge, far: keyof Edge) => {
    const own = Map.groupBy(edges, (edge) => edge[near]);
    const reached = new Set([node]);
    for (const id of reached) for (const edge of own.get(id) ?? []) reached.add(edge[far]);
    return reached;
  };
  const [callers, dependencies] = [reach('to', 'from'), reach('from', 'to')];
  return edges.filter(({ from, to }) => callers.has(to) || dependencies.has(from));
}
