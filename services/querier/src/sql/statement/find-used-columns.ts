import { nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { allUsed, type UsedColumns } from '../schemas/used-columns.ts';
import type { CheckedStatement } from './checked-statement.ts';

/** Examines a statement and the views of the catalog that it reads. */
export function usedColumns(statement: CheckedStatement): UsedColumns {
  const parts = [statement, ...statement.storedViews.map(({ query }) => query)];
  if (parts.some(usesAll)) return allUsed;
  const text = parts.map(({ sql }) => sql.toLowerCase()).join('\n');
  return { areAll: false, has: (name) => text.includes(name.toLowerCase().replaceAll('"', '""')) };
}

function usesAll({ tree, references }: CheckedStatement): boolean {
  // Built-in functions for FROM name the columns that they use.
  if (references.tables.length === 0) return false;
  // The name of a table stands for its whole row.
  const rows = new Set(references.tables.map(({ name, alias }) => (alias || name).toLowerCase()));
  if (references.columns.some(({ name }) => rows.has(name.at(-1)!.toLowerCase()))) return true;
  for (const node of nodesOf(tree)) if (isOfAllColumns(node)) return true;
  return false;
}

const isOfAllColumns = ({ type, ref_type: join, column_name_alias: aliases = [] }: TreeNode): boolean =>
  type === 'STAR' ||
  type === 'PIVOT' ||
  type === 'POSITIONAL_REFERENCE' ||
  join === 'NATURAL' ||
  (type === 'BASE_TABLE' && aliases.length > 0);
