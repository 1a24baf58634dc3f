// The aggregates of a rollup. Each can be computed from its results for parts of the rows, so late rows can be added.
import { quoteIdentifier, type TreeNode, tokensOf } from '@signaldb/duckdb/syntax';
import type { Queries } from '../tables/query.ts';
import { plainSelectsOf } from './sql-syntax.ts';

/** A column of a rollup's table. */
export interface Aggregate {
  readonly name: string;
  /** SQL that computes it from rows of the input. */
  readonly ofRows: string;
  /** SQL that computes it from rows of the table. */
  readonly merged: string;
}

const functions = ['count', 'count_if', 'sum', 'min', 'max', 'avg', 'bool_and', 'bool_or', 'bit_and', 'bit_or'];

export const aggregateAdvice = `write one call of ${functions.join(', ')}, such as "count(*) FILTER (WHERE status_code = 2)". DISTINCT and quantiles can't take late rows: count by bucket instead`;

/** Whether each SQL text is one call, without anything that keeps its results for parts of the rows from being merged. */
export async function areMergeable(queries: Pick<Queries, 'all'>, texts: readonly string[]): Promise<boolean[]> {
  const selects = texts.map((text) => `SELECT ${text}\nFROM input`);
  return (await plainSelectsOf(queries, selects)).map(isMergeable);
}

function isMergeable(select: TreeNode | undefined): boolean {
  const [call, second] = (select?.select_list ?? []) as TreeNode[];
  if (
    call?.class !== 'FUNCTION' ||
    second ||
    call.alias ||
    call.distinct ||
    call.export_state ||
    // A querier of 0.7 calls them children.
    ((call.arguments ?? call.children)?.length ?? 0) > 1
  )
    return false;
  return [...functions, 'count_star'].includes(call.function_name ?? '');
}

/** The columns for `name: text`. Undefined if the text doesn't begin with a known function. */
export function aggregatesOf(name: string, text: string): Aggregate[] | undefined {
  const [first] = tokensOf(text);
  const called = first?.text.toLowerCase() ?? '';
  if (!functions.includes(called)) return undefined;
  // The line end closes a comment.
  const call = `${text.slice(first!.end)}\n`;
  const count = (column: string, fn: string) => ({
    name: column,
    ofRows: `coalesce(${fn}${call}, 0)::BIGINT`,
    merged: `coalesce(sum(${quoteIdentifier(column)}), 0)::BIGINT`,
  });
  const plain = (column: string, fn: string) => ({
    name: column,
    ofRows: `${fn}${call}`,
    merged: `${fn}(${quoteIdentifier(column)})`,
  });
  if (called !== 'avg') return [called.startsWith('count') ? count(name, called) : plain(name, called)];
  const parts = [plain(`${name}_sum`, 'sum'), count(`${name}_count`, 'count')] as const;
  const mean = (form: 'ofRows' | 'merged') => `(${parts[0][form]})::DOUBLE / nullif(${parts[1][form]}, 0)`;
  return [{ name, ofRows: mean('ofRows'), merged: mean('merged') }, ...parts];
}

/** SQL that reads columns without naming them: by a pattern, by their position, or as a whole row. */
const unnamed = /\b(columns|input)\b|#/;

/** Whether some aggregates may read a column. */
export function mayRead(texts: readonly string[], column: string): boolean {
  const text = texts.join('\n').toLowerCase();
  return unnamed.test(text) || text.includes(column.toLowerCase().replaceAll('"', '""'));
}
