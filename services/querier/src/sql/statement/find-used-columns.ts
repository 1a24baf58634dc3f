import { isNode, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { allUsed, type UsedColumns } from '../schemas/used-columns.ts';
import type { CheckedStatement } from './checked-statement.ts';

/** Examines a statement and the views of the catalog that it reads. */
export function usedColumns(statement: CheckedStatement): UsedColumns {
  const parts = [statement, ...statement.storedViews.map(({ query }) => query)];
  const named = namedColumns(statement);
  const spellings = [...new Set(parts.flatMap(({ tree }) => namesIn(tree)))];
  if (parts.some(usesAll)) return { ...allUsed, named, spellings };
  const names = new Set(spellings.map((name) => name.toLowerCase()));
  return { areAll: false, named, spellings, has: (name) => names.has(name.toLowerCase()) };
}

/** The columns that a statement and its views refer to, as they are written. */
export const namedColumns = (statement: CheckedStatement): string[] =>
  [statement, ...statement.storedViews.map(({ query }) => query)].flatMap(({ references }) =>
    references.columns.map(({ name }) => name.at(-1)!),
  );

/** All names that may be those of columns. In `body.lower()`, the parser takes the column for a schema. */
function namesIn(tree: TreeNode): string[] {
  return [...nodesOf(tree)]
    .flatMap((node) =>
      [node.column_names, node.using_columns, node.function_name && node.qualified_name?.path?.slice(0, -1)].flat(),
    )
    .flatMap((name) => (typeof name === 'string' ? [name] : []));
}

function usesAll(statement: CheckedStatement): boolean {
  const { tree, references, meanings } = statement;
  // Built-in functions for FROM, stored views and WITH name the columns that they use.
  const tables = references.tables.filter(({ node }) => meanings.has(node) && meanings.get(node)!.kind !== 'stored');
  // The name of a table stands for its whole row.
  const rows = new Set(tables.map(({ name, alias }) => (alias || name).toLowerCase()));
  if (references.columns.some(({ name }) => rows.has(name.at(-1)!.toLowerCase()))) return true;
  if (references.functions.some(({ node }) => rows.has(String(node.schema).toLowerCase()))) return true;
  const nodes = new Set(tables.map(({ node }) => node));
  const readsTable = ({ from_table: from }: TreeNode): boolean =>
    [...nodesOf(from, ({ type }) => type !== 'SUBQUERY')].some((node) => nodes.has(node));
  for (const select of nodesOf(tree, (node) => !readsTable(node))) {
    if (!readsTable(select)) continue;
    const inside = [...nodesOf(select)];
    const ofResults = new Set(inside.map(orderByAll));
    if (inside.some((node) => isOfAllColumns(node) && !ofResults.has(node))) return true;
  }
  return false;
}

/** The star by which the parser represents a query's ORDER BY ALL. It stands for the columns of the result. */
function orderByAll({ modifiers }: TreeNode): TreeNode | undefined {
  const orders = (modifiers as TreeNode[] | undefined)?.find(({ type }) => type === 'ORDER_MODIFIER')?.orders;
  const [only, ...others] = (orders ?? []) as { readonly expression: TreeNode }[];
  if (only === undefined || others.length > 0) return undefined;
  const { expr, exclude_list: excluded, replace_list: replaced, type } = only.expression;
  return type === 'STAR' && !isNode(expr) && [excluded, replaced].flat().length === 0 ? only.expression : undefined;
}

const isOfAllColumns = ({ type, ref_type: join, column_name_alias: aliases = [] }: TreeNode): boolean =>
  type === 'STAR' ||
  type === 'PIVOT' ||
  type === 'POSITIONAL_REFERENCE' ||
  join === 'NATURAL' ||
  (type === 'BASE_TABLE' && aliases.length > 0);
