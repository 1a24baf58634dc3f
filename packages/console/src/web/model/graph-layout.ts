export interface Edge {
  readonly from: string;
  readonly to: string;
}

/**
 * Arranges a directed graph in columns, so that edges point to the right. An edge that closes a cycle points to the
 * left. Within a column, a node is near those that point to it.
 */
export function graphColumns(nodes: readonly string[], edges: readonly Edge[]): string[][] {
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
  const columns: string[][] = [];
  const sources = (node: string) => (incoming.get(node) ?? []).map(({ from }) => from);
  for (const node of order) {
    const column = Math.max(-1, ...sources(node).map((from) => columnOf.get(from) ?? -1)) + 1;
    columnOf.set(node, column);
    columns[column] = [...(columns[column] ?? []), node];
  }
  const heights = new Map<string, number>();
  for (const column of columns) {
    const pull = (node: string) =>
      sources(node).reduce((sum, from, _, all) => sum + (heights.get(from) ?? 0) / all.length, 0);
    column.sort((a, b) => pull(a) - pull(b) || a.localeCompare(b));
    for (const [row, node] of column.entries()) heights.set(node, row - (column.length - 1) / 2);
  }
  return columns;
}
