// Finds the queries for which missing data looks like a problem. A wrong "yes" only delays an alert after an outage.
import type { Rule } from '../files/rule-group.ts';

const absence = /\b(?:absent\w*|unless|timestamp)\b|\btime\s*\(|\bor\s+(?:on\s*\(\s*\)\s*)?vector\b/i;
const aggregate = /\b(?:sum|count\w*|i?rate\w*|bytes_rate|increase|i?delta|deriv|changes|\w+_over_time)\b/i;
/** Less than, equal or unequal; a constant that is greater; or a difference. */
const shortfall = /<|==|!=|(?:^|\()\s*[\d.]+\s*>|\s-\s/;
const sqlShortfall = /<|=\s*0\b|\b(?:not\s+(?:exists|in)|is\s+null|except|anti)\b|\bmax\s*\(/i;

/** Whether a query can return more alerts if some of its data is missing, as `absent(up)` and `rate(x[1m]) < 1` do. */
export function matchesMissingData({ language, expr }: Pick<Rule, 'language' | 'expr'>): boolean {
  if (language === 'sql') return sqlShortfall.test(expr);
  // Strings, selectors and LogQL's filters have operators that compare no results.
  const code = expr
    .replace(/"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|`[^`]*`?|#.*/g, '""')
    .replace(/\{[^{}]*\}/g, '')
    .replace(/!=\s*""/g, '');
  return absence.test(code) || (aggregate.test(code) && shortfall.test(code));
}
