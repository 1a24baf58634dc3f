import type { ViewRangeMs } from './time-range.ts';

/** Replaces `$from` and `$to` outside of quotes and comments with nanoseconds since 1970. */
export const withRange = (sql: string, { fromMs, toMs }: ViewRangeMs): string =>
  sql.replace(/'[^']*'|"[^"]*"|--.*|\/\*[\s\S]*?\*\/|(\$\w*\$)[\s\S]*?\1|\$(from|to)\b/g, (text, _tag, name) =>
    name ? `${name === 'from' ? fromMs : toMs}000000` : text,
  );
