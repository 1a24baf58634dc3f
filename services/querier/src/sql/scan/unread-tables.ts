// Tools ask for the columns of a query by wrapping it in `LIMIT 0` or `WHERE 1 = 0`.
import { foldedName, isNode, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { integerOf } from '../bounds/constants.ts';
import { conjuncts, tableOf } from '../bounds/row-conditions.ts';
import { tableFunctionOf } from '../builtins/builtins.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { definitionsOf } from './select-layers.ts';

const comparisons: Readonly<Record<string, (a: bigint, b: bigint) => boolean>> = {
  COMPARE_EQUAL: (a, b) => a === b,
  COMPARE_NOTEQUAL: (a, b) => a !== b,
  COMPARE_LESSTHAN: (a, b) => a < b,
  COMPARE_GREATERTHAN: (a, b) => a > b,
};

function isFalse(condition: TreeNode): boolean {
  if (condition.literal?.kind === 'BOOLEAN') return condition.literal.text === 'false';
  const compare = comparisons[String(condition.type)];
  if (compare === undefined) return false;
  const [a, b] = [integerOf(condition.left as TreeNode), integerOf(condition.right as TreeNode)];
  return a !== undefined && b !== undefined && !compare(a, b);
}

const hasLimitOfZero = ({ modifiers = [] }: TreeNode): boolean =>
  (modifiers as TreeNode[]).some(
    ({ type, limit }) => type === 'LIMIT_MODIFIER' && isNode(limit) && integerOf(limit) === 0n,
  );

/** Whether the rows of a table may affect the result of a statement. */
export function readsRowsOf(statement: CheckedStatement, table: string): boolean {
  const definitions = definitionsOf(statement);
  const skipped = new Set<unknown>();
  const isEntered = (node: TreeNode): boolean => !skipped.has(node) && !hasLimitOfZero(node);
  const queries = new Set([statement.tree]);
  for (const query of queries) {
    for (const node of nodesOf(query, isEntered)) {
      if (skipped.has(node)) continue;
      skipped.add(node.cte_map);
      // An aggregate still returns a row, so subqueries in the other clauses count.
      if (isNode(node.where_clause) && conjuncts(node.where_clause).some(isFalse)) skipped.add(node.from_table);
      if (node.type === 'TABLE_FUNCTION' && tableFunctionOf(String(node.function?.function_name))?.reads === table)
        return true;
      if (node.type !== 'BASE_TABLE') continue;
      const meaning = statement.meanings.get(node);
      if (meaning?.kind === 'stored' ? readsRowsOf(meaning.view.query, table) : meaning && tableOf(meaning) === table)
        return true;
      for (const definition of definitions.get(foldedName(String(node.table_name))) ?? [])
        queries.add(definition.query);
    }
  }
  return false;
}
