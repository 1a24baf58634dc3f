import type { ViewRangeMs } from './time-range.ts';

/** An unclosed comment or string runs to the end. Otherwise each of its openers would search the rest of the text. */
const tokens = /'[^']*'|"[^"]*"|--.*|\/\*[\s\S]*?(?:\*\/|$)|(\$\w*\$)[\s\S]*?(?:\1|$)|\$(from|to)\b/g;

/** Replaces `$from` and `$to` outside of quotes and comments. */
export const withEnds = (sql: string, from: string, to: string): string =>
  sql.replace(tokens, (text, _tag, name) => (name ? (name === 'from' ? from : to) : text));

export const usesRange = (sql: string): boolean => withEnds(sql, '', '') !== sql;

/** The server gives `ago` the type that its place needs: nanoseconds for the tables, and a timestamp for the views. */
const timeAt = (ms: number): string => `ago(to_microseconds(epoch_us(now()) - ${ms}000))`;

/** Puts in the ends of a range. */
export const withRange = (sql: string, { fromMs, toMs }: ViewRangeMs): string =>
  withEnds(sql, timeAt(fromMs), timeAt(toMs));
