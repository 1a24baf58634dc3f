import { isNode, isPlainSelect, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import type { FunctionFacts } from '../bounds/constants.ts';
import { isOfOneRow } from '../bounds/one-row.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';

/**
 * Returns the table of a statement whose rows can be computed in parts, each from some of the table's files. Such a
 * statement is one SELECT with projections and filters over one table. Undefined for all others, and if it isn't
 * certain.
 */
export function splitTableOf(statement: CheckedStatement, facts: FunctionFacts): string | undefined {
  const { tree, isExplain, references, meanings } = statement;
  if (isExplain || !isPlainSelect(tree) || references.tables.length !== 1) return undefined;
  const meaning = meanings.get(tree.from_table as TreeNode);
  if (meaning?.kind !== 'table') return undefined;
  const expressions = [tree.select_list, tree.where_clause];
  for (const node of nodesOf(expressions)) if (!isOfOneRow(node, facts)) return undefined;
  return meaning.name;
}

/** Whether the statement returns all rows, so that their number is known. */
export const isUnfiltered = ({ tree }: CheckedStatement): boolean => !isNode(tree.where_clause);
