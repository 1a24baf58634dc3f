// The aggregates of a rollup. Each can be computed from its results for parts of the rows, so late rows can be added.
import { quoteName } from '../tables/query.ts';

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

/** The columns for `name: text`. Undefined if the text isn't one call of a known function. */
export function aggregatesOf(name: string, text: string): Aggregate[] | undefined {
  let outline = text.replace(/'[^']*'|"[^"]*"/g, 'x').trim();
  if (/^\w+\s*\(\s*DISTINCT\b|--|\/\*/i.test(outline)) return undefined;
  for (let before = ''; before !== outline; ) [before, outline] = [outline, outline.replace(/\([^()]*\)/g, '·')];
  const called = /^(\w+)\s*·(\s*FILTER\s*·)?$/i.exec(outline)?.[1]?.toLowerCase();
  if (called === undefined || !functions.includes(called)) return undefined;
  const call = text.trim().slice(called.length);
  const count = (column: string, fn: string) => ({
    name: column,
    ofRows: `coalesce(${fn}${call}, 0)::BIGINT`,
    merged: `coalesce(sum(${quoteName(column)}), 0)::BIGINT`,
  });
  const plain = (column: string, fn: string) => ({
    name: column,
    ofRows: `${fn}${call}`,
    merged: `${fn}(${quoteName(column)})`,
  });
  if (called !== 'avg') return [called.startsWith('count') ? count(name, called) : plain(name, called)];
  const parts = [plain(`${name}_sum`, 'sum'), count(`${name}_count`, 'count')] as const;
  const mean = (form: 'ofRows' | 'merged') => `(${parts[0][form]})::DOUBLE / nullif(${parts[1][form]}, 0)`;
  return [{ name, ofRows: mean('ofRows'), merged: mean('merged') }, ...parts];
}
