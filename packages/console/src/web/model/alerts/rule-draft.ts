// Turns a chart's query and a threshold into an alerting rule, and a stored rule into a draft.
import { quantityOf } from '../pasted.ts';
import { sqlName } from '../queries.ts';
import { isNumeric, type SqlAnswer } from '../sql-answer.ts';
import { expressionOf, type RuleLanguage, type RuleQuery, readExpression, subquery } from './rule-expression.ts';
import { defaultSummary, type Measure, titleOfDefault } from './rule-summary.ts';

export const languageNames = { promql: 'PromQL', logql: 'LogQL', traceql: 'TraceQL', sql: 'SQL' } as const;

export interface RuleDraft extends RuleQuery, Measure {
  readonly forSeconds: number;
  /** How long an alert keeps firing after its condition has ended, so that a value near the threshold doesn't flap. */
  readonly keepSeconds: number;
  readonly intervalSeconds: number;
  readonly name: string;
  readonly severity: string;
  readonly summary: string;
  /** The labels other than `severity`. If `labels` or `runbook` is absent, an edited rule keeps its current value. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly runbook?: string | undefined;
}

/** A rule as rule files have it. It may have further fields. */
export interface WrittenRule {
  readonly alert?: string;
  readonly expr: string;
  readonly language: RuleLanguage;
  readonly range?: string | undefined;
  readonly for?: string;
  readonly keep_firing_for?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>>;
}

const secondsOf = (duration = '0s'): number => Math.ceil(quantityOf(duration).value);

/** The draft as a rule. It keeps the fields, labels and annotations of an `earlier` rule that the form doesn't have. */
export function ruleOfDraft(draft: RuleDraft, earlier?: WrittenRule): WrittenRule {
  const { name, language, severity, unit, keepSeconds } = draft;
  const { severity: _, ...earlierLabels } = earlier?.labels ?? {};
  const labels = { ...(draft.labels ?? earlierLabels) };
  const { summary: __, runbook_url: earlierRunbook, ...others } = earlier?.annotations ?? {};
  const annotations: Record<string, string> = { ...others, ...(unit && { unit }) };
  if (!unit) delete annotations.unit;
  const runbook = draft.runbook ?? earlierRunbook;
  const summary = draft.summary || (annotations.description ? '' : defaultSummary(draft));
  if (severity) labels.severity = severity;
  return {
    ...earlier,
    alert: name,
    expr: expressionOf(draft),
    language,
    range: language === 'traceql' ? `${draft.rangeSeconds}s` : undefined,
    for: `${draft.forSeconds}s`,
    ...(keepSeconds !== secondsOf(earlier?.keep_firing_for) && { keep_firing_for: `${keepSeconds}s` }),
    labels: Object.keys(labels).length > 0 ? labels : undefined,
    annotations: { ...(summary && { summary }), ...annotations, ...(runbook && { runbook_url: runbook }) },
  };
}

/** A group with the draft as its only rule, as rule files have it. */
export const groupOfDraft = (draft: RuleDraft) => ({
  name: draft.name,
  interval: `${draft.intervalSeconds}s`,
  rules: [ruleOfDraft(draft)],
});

/** `times` are as the server has read them. */
export function draftOfRule(rule: WrittenRule, times: Pick<RuleDraft, 'forSeconds' | 'intervalSeconds'>): RuleDraft {
  const rangeSeconds = secondsOf(rule.range ?? '5m');
  const { severity = '', ...labels } = rule.labels ?? {};
  const query = readExpression(rule.language, rule.expr.trim(), rangeSeconds);
  const { summary = '', unit } = rule.annotations ?? {};
  const title = titleOfDefault(summary, { ...query, unit });
  return {
    ...query,
    // The default follows a change of the threshold.
    summary: title === undefined ? summary : '',
    ...{ name: rule.alert ?? '', title, unit, keepSeconds: secondsOf(rule.keep_firing_for), ...times },
    ...{ severity, labels, runbook: rule.annotations?.runbook_url ?? '' },
  };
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
