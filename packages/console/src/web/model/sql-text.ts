import type { ViewRangeMs } from './time-range.ts';

/**
 * Whether a statement certainly changes nothing. The test ignores quotes and comments, so that no way of writing them can
 * hide a word. A wrong "no" only costs a click.
 */
export const isPlainRead = (sql: string): boolean =>
  /^[\s(]*(select|from|with|show|describe|summarize|values)\b/i.test(sql) &&
  !/(?<![a-z_])(insert|update|delete|merge|create|drop|alter|truncate|copy|call|into)(?![a-z_])/i.test(sql);

/** Replaces `$from` and `$to` outside of quotes and comments with nanoseconds since 1970. */
export const withRange = (sql: string, { fromMs, toMs }: ViewRangeMs): string =>
  sql.replace(/'[^']*'|"[^"]*"|--.*|\/\*[\s\S]*?\*\/|(\$\w*\$)[\s\S]*?\1|\$(from|to)\b/g, (text, _tag, name) =>
    name ? `${name === 'from' ? fromMs : toMs}000000` : text,
  );
