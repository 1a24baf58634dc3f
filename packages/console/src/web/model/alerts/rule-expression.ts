// The expression of an alerting rule from a query and a threshold, and the way back.
import { withoutStrings } from '../queries.ts';
import { usesRange, withEnds } from '../sql-text.ts';

export type RuleLanguage = 'promql' | 'logql' | 'traceql' | 'sql';

export interface RuleQuery {
  readonly language: RuleLanguage;
  readonly query: string;
  /** Undefined if every series or row of the query is an alert. */
  readonly condition: { readonly operator: string; readonly threshold: number } | undefined;
  /** The time before each evaluation that counts, if the query doesn't state it: see `needsRange`. */
  readonly rangeSeconds: number;
  /** For the operator `<`: how long a series that has stopped counts as 0. With 0, it doesn't count. */
  readonly stoppedSeconds: number;
  /** For TraceQL: whether spans count at their end, unless the query has its own hint `time`. */
  readonly countsAtEnd?: boolean | undefined;
}

/** The choices for `stoppedSeconds`. The first is the default. */
export const stoppedChoices = [86_400, 3600, 604_800, 0] as const;

export const needsRange = ({ language, query }: Pick<RuleQuery, 'language' | 'query'>): boolean =>
  language === 'traceql' || (language === 'sql' && usesRange(query));

export const subquery = (sql: string): string => `(\n${sql.trim().replace(/;\s*(--[^'\n]*(\n\s*|$))*$/, '')}\n)`;

/** A comment in the last line would hide what follows it. */
const ended = (text: string) => (/(#|\/\/).*$/.test(text) ? `${text}\n` : text);

const lookbackOf = ({ condition, stoppedSeconds }: RuleQuery) => (condition?.operator === '<' ? stoppedSeconds : 0);

/** Whether a query has at most one series, without labels. */
function isTotal(query: string): boolean {
  const code = withoutStrings(query);
  let depth = 0;
  const outermost = code.replace(/[()]|[^()]+/g, (part) => {
    depth += part === '(' ? 1 : part === ')' ? -1 : 0;
    return depth === 0 && part !== ')' ? part : '';
  });
  return /^(sum|count|min|max|avg)\s*$/.test(outermost);
}

/** In PromQL and LogQL: the query's series, 0 for those of the lookback, and one 0 if there are none at all. */
function seriesWithZeros({ language, query }: RuleQuery, seconds: number): string {
  const tokens = /"(?:\\.|[^"\\])*"|`[^`]*`|#.*|(\[[^\]]*\])/g;
  const earlier =
    language === 'promql'
      ? `present_over_time((${ended(query)})[${seconds}s:${seconds > 3600 ? 5 : 1}m])`
      : `(${ended(query.replace(tokens, (token, range) => (range ? `[${seconds}s]` : token)))})`;
  // A share is NaN when its traffic has stopped.
  const current = `(${ended(query)})${language === 'promql' ? ' > -Inf' : ''}`;
  return [current, ...(isTotal(query) ? [] : [`0 * ${earlier}`]), 'on () vector(0)'].join('\n  or ');
}

function sqlValues({ query, rangeSeconds }: RuleQuery, lookbackSeconds: number): string {
  const since = (seconds: number) => withEnds(query, `ago('${seconds} seconds')`, "ago('0 seconds')");
  if (lookbackSeconds === 0) return since(rangeSeconds);
  const earlier = `SELECT * REPLACE (NULL AS value) FROM ${subquery(since(rangeSeconds + lookbackSeconds))}`;
  const rows = [`SELECT * FROM ${subquery(since(rangeSeconds))}`, ...(usesRange(query) ? [earlier] : [])];
  return `SELECT * EXCLUDE (value), coalesce(min(value), 0) AS value FROM (${rows.join(' UNION ALL ')}) GROUP BY ALL`;
}

const hintsPattern = /\s*\bwith\s*\(([^()]*)\)$/;

const hasOwnLookback = (query: string): boolean => /\blookback\s*=/.test(hintsPattern.exec(query)?.[1] ?? '');

const endHint = 'time="end"';

/**
 * A span arrives when it ends, so a rule that counts it at its start misses slow requests. This adds the hint that counts
 * it at its end, unless the query has chosen a time.
 */
export function countedAtEnd(query: string): string {
  const trimmed = query.trimEnd();
  const own = /\bwith\s*\([^()]*\)$/.exec(withoutStrings(trimmed));
  // Only a comment needs the line break, and not a URL in a string.
  const mayEndInComment = /\/\/.*$/.test(trimmed.replace(/"(?:\\.|[^"\\\n])*"/g, ''));
  if (!own) return `${trimmed}${mayEndInComment ? '\n' : ' '}with(${endHint})`;
  return /\btime\s*=/.test(own[0]) ? query : trimmed.replace(/(\bwith\s*\([^()]*)(\)[^()]*)$/, `$1, ${endHint}$2`);
}

/** Removes the hint of `countedAtEnd`. */
export function countedAtStart(query: string): string {
  const own = hintsPattern.exec(query.trimEnd());
  const hints = own?.[1]?.split(',').map((hint) => hint.trim()) ?? [];
  if (!own || !hints.includes(endHint)) return query;
  const others = hints.filter((hint) => hint !== endHint);
  return others.length > 0
    ? `${ended(query.slice(0, own.index))} with(${others.join(', ')})`
    : query.slice(0, own.index);
}

/** In TraceQL, a comparison stands before the hints. */
function spanValues(rule: RuleQuery, comparison: string): string {
  const [{ query }, lookbackSeconds] = [rule, lookbackOf(rule)];
  const own = hintsPattern.exec(query);
  const hints = [own?.[1], lookbackSeconds > 0 && !hasOwnLookback(query) && `lookback=${lookbackSeconds}s`].filter(
    Boolean,
  );
  const values = `${ended(query.slice(0, own?.index))}${comparison}${hints.length > 0 ? ` with(${hints.join(', ')})` : ''}`;
  return rule.countsAtEnd ? countedAtEnd(values) : values;
}

/** The query for the values that are compared with the threshold. */
export function valuesOf(rule: RuleQuery): string {
  const seconds = lookbackOf(rule);
  if (rule.language === 'sql') return sqlValues(rule, seconds);
  if (rule.language === 'traceql') return seconds > 0 || rule.countsAtEnd ? spanValues(rule, '') : rule.query;
  return seconds === 0 ? rule.query : seriesWithZeros(rule, seconds);
}

/** Says which stopped series of a query can't count as 0, if there are such. */
export function stoppedLimit({ language, query, stoppedSeconds }: RuleQuery): string | undefined {
  if (language === 'traceql' && hasOwnLookback(query)) return 'The hint lookback in the query applies.';
  if (stoppedSeconds === 0) return 'The rule does not fire when data stops.';
  if (language === 'sql' && !usesRange(query)) return 'Use $from in the query, or a group that stops has no row.';
  const isCount = !/(?<!count)_over_time|\//.test(withoutStrings(query).replace(/\{[^}]*\}/g, ''));
  return language === 'traceql' && !isCount
    ? 'This query has no value without spans. To notice that they stop, alert on rate().'
    : undefined;
}

export function expressionOf(rule: RuleQuery): string {
  const { language, condition } = rule;
  if (!condition) return valuesOf(rule);
  const comparison = ` ${condition.operator} ${condition.threshold}`;
  if (language === 'traceql') return spanValues(rule, comparison);
  if (language === 'sql') return `SELECT * FROM ${subquery(valuesOf(rule))} WHERE value${comparison}`;
  return `(${ended(valuesOf(rule))})${comparison}`;
}

/** Where `expressionOf` puts the query, with and without zeros. */
const queryPlaces: Readonly<Record<RuleLanguage, readonly RegExp[]>> = {
  promql: [/^\(\((.*?)\) > -Inf\n {2}or /s, /^\((.*)\) [<>] \S+$/s],
  logql: [/^\(\((.*?)\)\n {2}or /s, /^\((.*)\) [<>] \S+$/s],
  traceql: [/^(.*) [<>] \S+( with\(.*\))?$/s],
  sql: [
    / FROM \(SELECT \* FROM \(\n(.*?)\n\)(?: UNION ALL SELECT \* REPLACE|\) GROUP BY ALL\n\) WHERE value < \S+$)/s,
    /^SELECT \* FROM \(\n(.*)\n\) WHERE value/s,
  ],
};

/** The inverse of `expressionOf`. An expression that it can't have made is a query without a condition. */
export function readExpression(language: RuleLanguage, expression: string, givenRangeSeconds: number): RuleQuery {
  const [, ago] = (language === 'sql' && /ago\('([1-9]\d*) seconds'\)/.exec(expression)) || [];
  const rangeSeconds = ago ? Number(ago) : givenRangeSeconds;
  const asTyped = (text: string) =>
    ago ? text.replaceAll(`ago('${ago} seconds')`, '$from').replaceAll("ago('0 seconds')", '$to') : text;
  const [, operator, threshold] = / ([<>]) (-?\d[\d.e+-]*)(?: with\([^()]*\))?$/.exec(expression) ?? [];
  const condition = operator ? { operator, threshold: Number(threshold) } : undefined;
  const whole = { language, query: expression, condition: undefined, rangeSeconds, stoppedSeconds: stoppedChoices[0] };
  const candidates = queryPlaces[language].flatMap((place) => {
    const [, text, hints = ''] = place.exec(expression) ?? [];
    if (text === undefined) return [];
    const added = /(?:(?:, )?(?:lookback=\d+s|time="end"))+\)$/;
    const query = asTyped(text.trim()) + hints.replace(added, ')').replace(' with()', '');
    const countsAtEnd = hints.includes(endHint) || undefined;
    return stoppedChoices.map((stoppedSeconds) => ({ ...whole, query, condition, stoppedSeconds, countsAtEnd }));
  });
  return (
    [...candidates, { ...whole, query: asTyped(expression) }].find((one) => expressionOf(one) === expression) ?? whole
  );
}
