// A user's conditions are evaluated only after an account's selectors, so they would save no reads. Those that can't
// fail, and so can't reveal a hidden row, are repeated beside the selectors. PostgreSQL calls them leakproof.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { isNode, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import type { ShownColumn } from '../../columns/shown-columns.ts';
import { integerOf, textOf } from '../bounds/constants.ts';
import { conjuncts, isKnown, namesIn } from '../bounds/row-conditions.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';

const operators: ReadonlyMap<unknown, string> = new Map([
  ['COMPARE_EQUAL', '='],
  ['COMPARE_GREATERTHAN', '>'],
  ['COMPARE_GREATERTHANOREQUALTO', '>='],
  ['COMPARE_LESSTHAN', '<'],
  ['COMPARE_LESSTHANOREQUALTO', '<='],
  ['COMPARE_IN', 'IN'],
  ['~~', 'LIKE'],
]);

/** Undefined unless the node is a constant to whose type the column's values need no cast that can fail. */
function literalOf(node: TreeNode, { type }: ShownColumn): string | undefined {
  const [text, integer] = [textOf(node), integerOf(node)];
  if (text !== undefined) return type === 'VARCHAR' ? quoteLiteral(text) : undefined;
  const isBigint = integer !== undefined && BigInt.asIntN(64, integer) === integer;
  return isBigint && (type === 'INTEGER' || type === 'BIGINT') ? String(integer) : undefined;
}

function safeSql(node: TreeNode, columns: readonly ShownColumn[]): string | undefined {
  const operator = operators.get(node.is_operator ? node.function_name : node.type);
  const operands = node.arguments?.map(({ expression }) => expression) ?? node.children;
  const [left, ...right] = operands ?? [node.left, node.right].filter(isNode);
  const column = left?.column_names?.length === 1 && columns.find(({ name }) => name === left.column_names![0]);
  if (!operator || !column || (operator === 'LIKE' && column.type !== 'VARCHAR')) return undefined;
  const name = quoteIdentifier(column.name);
  const literals = right.map((value) => literalOf(value, column));
  if ((column.expression ?? name) !== name || literals.includes(undefined)) return undefined;
  return `${name} ${operator} (${literals.join(', ')})`;
}

/** Conditions on stored columns that hold for all rows which a statement uses, if it names one table, and that once. */
export function safeConditions(statement: CheckedStatement, columns: readonly ShownColumn[]): string[] {
  const { references, meanings, tree } = statement;
  if (references.tables.length !== 1 || references.tableFunctions.length > 0) return [];
  const { node } = references.tables[0]!;
  if (meanings.get(node)?.kind !== 'table' || !isKnown(node, statement) || namesIn(node).length === 0) return [];
  const select = [...nodesOf(tree)].find(({ from_table: from }) => from === node);
  if (!select || !isNode(select.where_clause) || isNode(select.sample)) return [];
  return conjuncts(select.where_clause).flatMap((condition) => safeSql(condition, columns) ?? []);
}
