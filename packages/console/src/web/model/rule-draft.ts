// Turns a chart's query and a threshold into an alerting rule.
import { sqlName } from './queries.ts';
import { isNumeric, type SqlAnswer } from './sql-answer.ts';
import { usesRange, withEnds } from './sql-text.ts';

export const languageNames = { promql: 'PromQL', logql: 'LogQL', traceql: 'TraceQL', sql: 'SQL' } as const;
export type RuleLanguage = keyof typeof languageNames;

export interface RuleDraft {
  readonly language: RuleLanguage;
  readonly query: string;
  /** Undefined if every series or row of the query is an alert. */
  readonly condition: { readonly operator: string; readonly threshold: number } | undefined;
  /** The time before each evaluation that counts, if the query doesn't state it: see `needsRange`. */
  readonly rangeSeconds: number;
  readonly forSeconds: number;
  readonly intervalSeconds: number;
  readonly name: string;
  readonly severity: string;
  readonly summary: string;
}

export const defaultSummary = 'The value is {{ $value | humanize }}';

export const needsRange = ({ language, query }: Pick<RuleDraft, 'language' | 'query'>): boolean =>
  language === 'traceql' || (language === 'sql' && usesRange(query));

const subquery = (sql: string) => `(\n${sql.trim().replace(/;\s*(--[^'\n]*(\n\s*|$))*$/, '')}\n)`;

export function expressionOf({ language, query, condition, rangeSeconds }: RuleDraft): string {
  const comparison = condition && `${condition.operator} ${condition.threshold}`;
  if (language === 'sql') {
    const sql = withEnds(query, `ago('${rangeSeconds} seconds')`, "ago('0 seconds')");
    return comparison ? `SELECT * FROM ${subquery(sql)} WHERE value ${comparison}` : sql;
  }
  if (!comparison) return query;
  // A comment in the last line would hide what follows it.
  const ended = (text: string) => (/(#|\/\/).*$/.test(text) ? `${text}\n` : text);
  if (language !== 'traceql') return `(${ended(query)}) ${comparison}`;
  const hints = /\s*\bwith\s*\([^()]*\)$/.exec(query);
  return `${ended(query.slice(0, hints?.index))} ${comparison}${hints?.[0] ?? ''}`;
}

/** A group with the draft as its only rule, as rule files have it. */
export function groupOfDraft(draft: RuleDraft) {
  const { name, language, severity } = draft;
  const rule = {
    alert: name,
    expr: expressionOf(draft),
    language,
    ...(language === 'traceql' && { range: `${draft.rangeSeconds}s` }),
    for: `${draft.forSeconds}s`,
    ...(severity && { labels: { severity } }),
    annotations: { summary: draft.summary || defaultSummary },
  };
  return { name, interval: `${draft.intervalSeconds}s`, rules: [rule] };
}

/**
 * Reduces the result of a query to what a rule needs: a row for each group, with the mean of the first numeric column as
 * `value`. Times are left out, because an alert's labels must not change. Undefined if no column is numeric.
 */
export function sqlForRule(sql: string, columns: SqlAnswer['columns']): string | undefined {
  const numbers = columns.filter(({ type }) => isNumeric(type));
  const value = numbers.find(({ name }) => name === 'value') ?? numbers[0];
  if (!value) return undefined;
  const labels = columns.filter(({ type }) => !isNumeric(type) && !/^(Time|Date)/.test(type));
  const selected = [...labels.map(({ name }) => sqlName(name)), `avg(${sqlName(value.name)}) AS value`];
  return `SELECT ${selected.join(', ')} FROM ${subquery(sql)} GROUP BY ALL`;
}
