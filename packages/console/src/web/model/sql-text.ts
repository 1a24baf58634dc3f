import type { ViewRangeMs } from './time-range.ts';

/** Replaces `$from` and `$to` outside of quotes and comments. */
export const withEnds = (sql: string, from: string, to: string): string =>
  sql.replace(/'[^']*'|"[^"]*"|--.*|\/\*[\s\S]*?\*\/|(\$\w*\$)[\s\S]*?\1|\$(from|to)\b/g, (text, _tag, name) =>
    name ? (name === 'from' ? from : to) : text,
  );

export const usesRange = (sql: string): boolean => withEnds(sql, '', '') !== sql;

/** Puts in the ends of a range as Unix times in nanoseconds. */
export const withRange = (sql: string, { fromMs, toMs }: ViewRangeMs): string =>
  withEnds(sql, `${fromMs}000000`, `${toMs}000000`);
