/**
 * The fields of a node in DuckDB's serialized syntax tree that are used here. Which of them exist depends on `type` and
 * `class`.
 */
export interface TreeNode {
  readonly class?: string;
  readonly type?: string;
  readonly alias?: string;
  /** An offset in bytes of UTF-8. If the node has no position, it is a number beyond the end of any text. */
  readonly query_location?: number;
  readonly catalog_name?: string;
  readonly schema_name?: string;
  readonly table_name?: string;
  readonly column_name_alias?: readonly unknown[];
  readonly column_names?: readonly string[];
  readonly function_name?: string;
  readonly function?: TreeNode;
  readonly children?: readonly TreeNode[];
  readonly cte_map?: { readonly map?: readonly { readonly key?: string }[] };
  readonly [field: string]: unknown;
}

export function isNode(value: unknown): value is TreeNode {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Whether a node is a constant of a type without parameters, such as a number or a text. Nothing in it is a node. A
 * statement can have tens of thousands of them, so they aren't searched.
 */
export function isPlainConstant({ class: kind, value }: TreeNode): boolean {
  return kind === 'CONSTANT' && (value as { type?: TreeNode } | undefined)?.type?.type_info === null;
}

/**
 * All nodes of a tree, and objects in it that aren't nodes. Each comes before its children.
 * @param isEntered whether the children of a node are wanted
 */
export function* nodesOf(tree: unknown, isEntered?: (node: TreeNode) => boolean): Generator<TreeNode> {
  // Uses its own stack, because statements may be nested deeper than calls can be.
  const waiting: unknown[] = [tree];
  while (waiting.length > 0) {
    const next = waiting.pop();
    if (typeof next !== 'object' || next === null) continue;
    if (!Array.isArray(next)) yield next as TreeNode;
    if (isPlainConstant(next as TreeNode) || isEntered?.(next as TreeNode) === false) continue;
    const inside = Object.values(next);
    for (let i = inside.length - 1; i >= 0; i--) waiting.push(inside[i]);
  }
}

/** The position of a node, as an offset in bytes of UTF-8. Undefined if it has none. */
export function offsetOf({ query_location: offset }: TreeNode): number | undefined {
  return offset !== undefined && offset < Number.MAX_SAFE_INTEGER ? offset : undefined;
}

/** Whether a query is one SELECT that only computes columns and filters, apart from what its expressions do. */
export function isPlainSelect(query: TreeNode): boolean {
  const { modifiers, group_expressions: groups, group_sets: sets, cte_map: ctes, from_table: from } = query;
  return (
    query.type === 'SELECT_NODE' &&
    query.aggregate_handling === 'STANDARD_HANDLING' &&
    [modifiers, groups, sets, ctes?.map].every((list) => !Array.isArray(list) || list.length === 0) &&
    isNode(from) &&
    from.type === 'BASE_TABLE' &&
    ![query.having, query.sample, query.qualify, from.sample, from.at_clause].some(isNode)
  );
}
