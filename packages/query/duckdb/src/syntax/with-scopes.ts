import { foldedName } from './folded-name.ts';
import { isLiteral, type TreeNode } from './syntax-tree.ts';

/** A name that WITH defines, and those that are defined around it. */
interface Scope {
  readonly name: string;
  readonly outer: Scope | undefined;
}

/**
 * The names in FROM that certainly stand for rows that WITH defines, by the places where DuckDB knows the definition: in
 * the query after it, and in the definitions that follow. Anywhere else, DuckDB looks for the same name among its own
 * views and files.
 */
export function namesOfWith(tree: TreeNode): ReadonlySet<TreeNode> {
  const found = new Set<TreeNode>();
  // Uses its own stack, because statements may be nested deeper than calls can be.
  const waiting: (readonly [part: unknown, scope: Scope | undefined])[] = [[tree, undefined]];
  while (waiting.length > 0) {
    const [part, scope] = waiting.pop()!;
    if (typeof part !== 'object' || part === null) continue;
    const node = part as TreeNode;
    if (isLiteral(node)) continue;
    if (node.type === 'BASE_TABLE' && isIn(scope, String(node.table_name))) found.add(node);
    let inner = scope;
    for (const definition of node.cte_map?.map ?? []) {
      waiting.push([definition, inner]);
      inner = { name: foldedName(String(definition.key)), outer: inner };
    }
    for (const [field, value] of Object.entries(node)) {
      if (field === 'cte_map') continue;
      // The first part of a recursive query doesn't know the query itself.
      const isRepeated = node.type === 'RECURSIVE_CTE_NODE' && field === 'right';
      waiting.push([value, isRepeated ? { name: foldedName(String(node.cte_name)), outer: inner } : inner]);
    }
  }
  return found;
}

function isIn(scope: Scope | undefined, name: string): boolean {
  const wanted = foldedName(name);
  for (let at = scope; at !== undefined; at = at.outer) if (at.name === wanted) return true;
  return false;
}
