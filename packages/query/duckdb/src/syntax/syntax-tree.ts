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
  readonly schema_name?: string;
  readonly table_name?: string;
  readonly column_name_alias?: readonly unknown[];
  readonly column_names?: readonly string[];
  readonly function_name?: string;
  readonly function?: TreeNode;
  /** All parts of the name of a table, a function or a type. */
  readonly qualified_name?: { readonly path?: readonly string[] };
  /** Of a function. The name is empty if the argument is positional. */
  readonly arguments?: readonly { readonly name: string; readonly expression: TreeNode }[];
  /** The operands of AND, OR, IN and other operators that aren't functions. */
  readonly children?: readonly TreeNode[];
  /** Of a constant. A number is spelled as in the statement, and a string has no quotes. */
  readonly literal?: { readonly kind: string; readonly text: string };
  readonly cte_map?: { readonly map?: readonly { readonly key?: string }[] };
  readonly [field: string]: unknown;
}

export function isNode(value: unknown): value is TreeNode {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Nothing in a literal is a node. A statement can have tens of thousands of them, so they aren't searched. */
export const isLiteral = (node: TreeNode): boolean => node.class === 'CONSTANT' && node.literal !== undefined;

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
    if (isLiteral(next as TreeNode) || isEntered?.(next as TreeNode) === false) continue;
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
