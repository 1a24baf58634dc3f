// Finds the queries for which missing data looks like a problem. After an outage their alerts wait for complete data,
// and their missed evaluations aren't made up, because some senders lose what they couldn't deliver.

const absence = /\b(?:absent\w*|unless|timestamp)\b|\btime\s*\(|\bor\s+(?:on\s*\(\s*\)\s*)?vector\b/i;
/** Functions whose result shrinks with their input. The minimum and the last value don't. */
const aggregate =
  /\b(?:sum|count\w*|i?rate\w*|bytes_rate|increase|i?delta|deriv|changes|(?!min|last|first)\w+_over_time)\b/i;
/** Less than, equal, or unequal to anything but 0; a constant that is greater; or a difference. */
const shortfall = /<|==|!=(?!\s*0(?![\d.]))|(?:^|\()\s*[\d.]+\s*>|\s-\s/;
const sqlAbsence = /\b(?:not\s+(?:exists|in\s*\(\s*select)|except|anti)\b/i;
const sqlAge =
  /(?:\bnow\s*\(\s*\)|current_timestamp)\s*-\s*max\s*\(|\b(?:age|date_?diff|date_sub)\s*\([^()]{0,100}max\s*\(/i;
const sqlShortfall = /<(?!>)|(?<![!>])=\s*0(?![\d.])|\bis\s+null\b/i;

function sqlMatchesMissingData(sql: string): boolean {
  const code = sql.replace(/'[^']*'?|"[^"]*"?|--.*/g, "''");
  if (sqlAbsence.test(code) || sqlAge.test(code)) return true;
  // In a query of one table, WHERE only selects rows.
  const isPlain = code.match(/\b(?:select|join)\b/gi)?.length === 1;
  return sqlShortfall.test(isPlain ? code.replace(/\bwhere\b.*?(?=\b(?:having|qualify)\b|$)/is, '') : code);
}

/** A query of PromQL, LogQL or TraceQL without its strings, comments and selectors. */
export const codeOf = (expr: string): string =>
  expr.replace(/"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`?|#.*/g, '""').replace(/\{[^{}]*\}/g, '{}');

/** Whether a query can return more alerts if some of its data is missing, as `absent(up)` and `rate(x[1m]) < 1` do. */
export function matchesMissingData({ language, expr }: { readonly language: string; readonly expr: string }): boolean {
  if (language === 'sql') return sqlMatchesMissingData(expr);
  // LogQL's pipeline, between the selector and the range, has operators that compare no results.
  const code = language === 'logql' ? codeOf(expr).replace(/\{\}[^[{]*\[/g, '[') : codeOf(expr);
  return absence.test(code) || (aggregate.test(code) && shortfall.test(code));
}
