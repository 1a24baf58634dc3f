import type { TreeNode } from '@signaldb/duckdb/syntax';
import { scalarFunctionOf } from '../builtins/builtins.ts';
import type { FunctionFacts } from './constants.ts';

/** The classes of expressions whose value depends only on their own row, apart from the functions in them. */
const classes = new Set([
  'BETWEEN',
  'CASE',
  'CAST',
  'COLUMN_REF',
  'COMPARISON',
  'CONJUNCTION',
  'CONSTANT',
  'FUNCTION',
  'OPERATOR',
  'PARAMETER',
  'STAR',
  'TYPE',
]);

/** Whether the value of a node depends only on its children and on its own row. */
export function isOfOneRow(node: TreeNode, facts: FunctionFacts): boolean {
  if (node.class === undefined) return true;
  if (!classes.has(node.class)) return false;
  if (node.class !== 'FUNCTION') return true;
  const name = String(node.function_name).toLowerCase();
  const own = scalarFunctionOf(name);
  return own === undefined ? facts.consistent.has(name) : own.isOfNow !== true;
}
