// Finds the queries for which missing data looks like a problem. Some senders drop what they can't deliver, so the hole
// that an outage leaves in their data mustn't fire these alerts.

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

/** The names of metrics and labels: all words but functions, aggregations and the operators that matter here. */
const names = /(?<![\w:.])(?!(?:or|unless)(?![\w:.]))[a-z_:][\w:.]*(?![\w:.]|\s*\(|\s+(?:by|without)\b)/gi;

/**
 * Whether a query can return more alerts if some of its data is missing, as `absent(up)` and `rate(x[1m]) < 1` do.
 * @param chain the query, and those of the recording rules that it reads
 */
export function matchesMissingData(...chain: { readonly language: string; readonly expr: string }[]): boolean {
  if (chain.some(({ language, expr }) => language === 'sql' && sqlMatchesMissingData(expr))) return true;
  const codes = chain.map(({ language, expr }) => {
    // Recorded SQL counts as an aggregate.
    if (language === 'sql') return 'count()';
    // LogQL's pipeline, between the selector and the range, has operators that compare no results.
    return (language === 'logql' ? codeOf(expr).replace(/\{\}[^[{]*\[/g, '[') : codeOf(expr)).replace(names, 'x');
  });
  const has = (pattern: RegExp) => codes.some((code) => pattern.test(code));
  return has(absence) || (has(aggregate) && has(shortfall));
}

/** Ratios, averages and extremes can change either way when more rows arrive. */
const relative =
  /\/|\b(?:avg|mean|min|median|\w*quantile|std|var|last|first|arg_|topk|bottomk|predict|deriv)\w*\s*(?:\(|by\b|without\b)|\blimit\b/i;

/** For a query that doesn't match missing data: whether further rows can only add to its matches, as with a count. */
export const growsWithData = ({ expr }: { readonly expr: string }): boolean => !relative.test(codeOf(expr));

/** Whether a query reads only the last sample of each series, so that a short hole changes nothing. */
export const readsLastSamples = ({ language, expr }: { readonly language: string; readonly expr: string }): boolean =>
  language === 'promql' && !/\[|\btime(?:stamp)?\s*\(/.test(codeOf(expr));
