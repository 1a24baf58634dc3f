// Rules and alerts: docs/rules.md.
import { type Episode, historyQuery, periodsOfEpisodes, periodsOfSeries } from '../model/alert-periods.ts';
import { groupOfDraft, type RuleDraft, type RuleLanguage } from '../model/rule-draft.ts';
import type { Labels } from '../model/series.ts';
import { secondsOf } from '../model/time-range.ts';
import { getJson, request } from './http.ts';
import { metricSeries } from './prometheus.ts';
import { type Params, view } from './view.ts';

export interface Alert {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly state: 'pending' | 'firing';
  readonly activeAt: string;
  readonly value: string;
}

interface RuleJson {
  readonly type: 'alerting' | 'recording';
  readonly name: string;
  readonly query: string;
  readonly language: RuleLanguage;
  readonly labels: Labels;
  readonly health: 'unknown' | 'ok' | 'err';
  readonly lastError?: string;
  readonly lastEvaluation: string;
  /** In seconds, as are `duration`, which is the rule's `for`, and a group's `interval`. */
  readonly evaluationTime: number;
  readonly duration?: number;
  readonly state?: 'unknown' | 'inactive' | Alert['state'];
  readonly alerts?: readonly Alert[];
}

interface Group {
  readonly name: string;
  /** The namespace. */
  readonly file: string;
  readonly source: string;
  readonly interval: number;
  readonly rules: readonly RuleJson[];
}

export interface Rule extends RuleJson {
  readonly group: Group;
  /** Counts the earlier rules of the same name in the group. */
  readonly twin: number;
}

/** The namespace of the rules that the console saves. Each is a group of its own. */
export const consoleNamespace = 'console';
export const historySeriesMax = 200;
const historyStepsMax = 600;

export async function getRules(filter: Params, signal?: AbortSignal): Promise<{ rules: Rule[]; warnings: string[] }> {
  type Response = { data: { groups: Group[] }; warnings?: string[] };
  const { data, warnings = [] } = await getJson<Response>('prometheus/api/v1/rules', filter, signal);
  const rules = data.groups.flatMap((group) =>
    [...Map.groupBy(group.rules, ({ name }) => name).values()].flatMap((twins) =>
      twins.map((rule, twin) => ({ ...rule, group, twin })),
    ),
  );
  return { rules, warnings };
}

/** The alerts that SignalDB raises for groups that keep failing. They belong to no rule. */
export async function getFailureAlerts(signal: AbortSignal): Promise<Alert[]> {
  const { data } = await getJson<{ data: { alerts: Alert[] } }>('prometheus/api/v1/alerts', {}, signal);
  return data.alerts.filter(({ labels }) => labels.alertname === 'SignalDBRuleFailing');
}

export async function getHistory(rule: Rule, signal: AbortSignal) {
  const step = Math.ceil((view.range.toMs - view.range.fromMs) / 1000 / historyStepsMax);
  const { series, warnings } = await metricSeries(historyQuery(rule, step), historySeriesMax, signal, step);
  return { periods: periodsOfSeries(series, step), isCut: warnings.some((warning) => warning.includes('truncated')) };
}

export async function previewRule(draft: RuleDraft, signal: AbortSignal) {
  const body = JSON.stringify(groupOfDraft(draft));
  const { start, end } = secondsOf(view.range);
  const response = await request('api/rule-preview', { start, end }, { body, signal });
  const { alerts, stepMs } = (await response.json()) as { alerts: Episode[]; stepMs: number };
  return { periods: periodsOfEpisodes(alerts, end * 1000), stepMs };
}

/** Browsers resolve the segments `.` and `..`, so a request for such a name would reach another group. */
function pathOf(...names: readonly string[]): string {
  if (names.some((name) => /^\.\.?$/.test(name))) throw new Error('The console cannot handle the names "." and "..".');
  return `api/rules/${names.map(encodeURIComponent).join('/')}`;
}

/** Rejects if the console has saved a rule of this name, because the API would replace it. */
export async function addRule(draft: RuleDraft): Promise<void> {
  pathOf(draft.name);
  const { rules } = await getRules({ 'file[]': consoleNamespace, 'rule_group[]': draft.name, exclude_alerts: 'true' });
  if (rules.length > 0) throw new Error('A rule of this name exists. Choose another name, or delete that rule first.');
  await request(pathOf(consoleNamespace), {}, { body: JSON.stringify(groupOfDraft(draft)) });
}

/** The API deletes whole groups, and none that come from files or from Kubernetes. */
export const isDeletable = ({ group }: Rule): boolean =>
  group.rules.length === 1 && ['signaldb', 'prometheus', 'loki'].includes(group.source);

export async function deleteRule({ group }: Rule): Promise<void> {
  await request(pathOf(group.file, group.name), {}, { method: 'DELETE' });
}
