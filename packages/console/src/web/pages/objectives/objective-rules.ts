// An objective is one rule group: two rules count each minute's requests and failures, and the others add up these
// counts. The alerts use several windows and burn rates: https://sre.google/workbook/alerting-on-slos/
import { matcher } from '../../model/queries.ts';
import type { Labels } from '../../model/series.ts';

/** The recorded series. Each has the labels `service_name` and `objective`. */
export const recorded = {
  requests: 'objective:requests:count1m',
  failures: 'objective:failures:count1m',
  target: 'objective:target:ratio',
  burnRate: (window: string): string => `objective:burn_rate:ratio${window}`,
};

/** The series that a team's rules record have this label, but those rules themselves don't see it. */
export const teamLabel = 'signaldb_team';

/** How requests and failures are counted. `spans` is a TraceQL condition, and the PromQL queries return rates per second. */
export type Indicator =
  | { readonly kind: 'availability'; readonly spans: string }
  | { readonly kind: 'latency'; readonly spans: string; readonly limitMs: number }
  | { readonly kind: 'promql'; readonly requests: string; readonly failures: string };

/** An objective as the user enters it in the form. */
export interface Definition {
  readonly service: string;
  readonly name: string;
  /** The share of requests that have to succeed, such as 0.999. */
  readonly target: number;
  readonly windowDays: number;
  readonly indicator: Indicator;
  readonly runbook: string;
  /** How long after its start a span may arrive, beyond the limit on latency. */
  readonly waitMinutes: number;
}

/** A rule as Prometheus' API lists it. */
export interface ListedRule {
  readonly name: string;
  readonly query: string;
  readonly labels?: Labels;
  readonly annotations?: Labels;
  readonly state?: string;
  readonly isPaused?: boolean;
  readonly lastError?: string;
}

const minutesOf = { '5m': 5, '30m': 30, '1h': 60, '2h': 120, '6h': 360, '1d': 1440, '3d': 4320 };

/** An alert fires if a long window has spent this share of the budget, and a short one shows that this goes on. */
const burns = [
  { severity: 'critical', spent: 0.02, long: '1h', short: '5m' },
  { severity: 'critical', spent: 0.05, long: '6h', short: '30m' },
  { severity: 'warning', spent: 0.1, long: '1d', short: '2h' },
  { severity: 'warning', spent: 0.1, long: '3d', short: '6h' },
] as const;
/** The name of the alert for each severity. */
export const alertNames = { critical: 'ErrorBudgetBurnsFast', warning: 'ErrorBudgetBurnsSlowly' };

const rounded = (value: number): number => +value.toFixed(10);

/** The queries that count one minute's requests and failures. A line break ends a comment in the user's text. */
export function countQueries(indicator: Indicator): [requests: string, failures: string] {
  // One sample that is NaN would spoil the sum of the whole window.
  const perMinute = (rate: string) => `60 * sum((\n${rate}\n) >= 0)`;
  if (indicator.kind === 'promql') return [perMinute(indicator.requests), perMinute(indicator.failures)];
  const failed = indicator.kind === 'latency' ? `duration > ${indicator.limitMs}ms` : 'status = error';
  return [`{ ${indicator.spans} } | count_over_time()`, `{ (${indicator.spans}) && ${failed} } | count_over_time()`];
}

/** The reverse of `countQueries`. Undefined if the queries have been rewritten. */
export function indicatorOf(rules: readonly ListedRule[]): Indicator | undefined {
  const queryOf = (record: string) => rules.find(({ name }) => name === record)?.query ?? '';
  const [requests, failures] = [queryOf(recorded.requests), queryOf(recorded.failures)];
  const rateIn = (query: string) => query.split('\n').slice(1, -1).join('\n');
  const spans = /^\{ (.*) \}/s.exec(requests)?.[1] ?? '';
  const candidates: Indicator[] = [
    { kind: 'availability', spans },
    { kind: 'latency', spans, limitMs: Number(/([\d.]+)ms \}[^}]*$/.exec(failures)?.[1]) },
    { kind: 'promql', requests: rateIn(requests), failures: rateIn(failures) },
  ];
  return candidates.find((one) => countQueries(one).join() === [requests, failures].join());
}

function alertsOf({ target, windowDays, runbook }: Definition, selector: string) {
  function conditionOf({ spent, long, short }: (typeof burns)[number]): string {
    const burnRate = (spent * windowDays * 1440) / minutesOf[long];
    // Below 1, the objective is met. With a low target, the rate could need more failures than there are requests.
    const limit = rounded(Math.max(1, Math.min(burnRate, 0.5 / (1 - target))));
    return `(${[long, short].map((window) => `${recorded.burnRate(window)}${selector} > ${limit}`).join(' and ')})`;
  }
  const summary =
    '{{ $labels.service_name }} spends the error budget of "{{ $labels.objective }}" {{ $value | humanize }} times too fast';
  return Array.from(
    Map.groupBy(burns, ({ severity }) => severity),
    ([severity, own]) => ({
      alert: alertNames[severity],
      expr: own.map(conditionOf).join('\nor\n'),
      labels: { severity },
      annotations: { summary, ...(runbook && { runbook_url: runbook }) },
    }),
  );
}

/** A span counts at its start, but arrives after its end. One that takes longer than this may never be counted. */
export const offsetSecondsOf = ({ waitMinutes, indicator }: Definition): number =>
  60 * waitMinutes + (indicator.kind === 'latency' ? Math.ceil(indicator.limitMs / 1000) : 0);

/** The rule group of an objective, as rule files have it. */
export function groupOfObjective(definition: Definition) {
  const { service, name, target, windowDays, waitMinutes, indicator } = definition;
  const labels = { service_name: service, objective: name };
  // Rules without an owner could otherwise read the series of a team's objective that has the same names.
  const selector = `{${matcher('service_name', service)}, ${matcher('objective', name)}, ${teamLabel}=""}`;
  const [requests, failures] = countQueries(indicator);
  const counted = indicator.kind === 'promql' ? { language: 'promql' } : { language: 'traceql', range: '1m' };
  const burnRates = Object.entries(minutesOf).map(([window, minutes]) => {
    const over = (call: string, record: string) => `sum(${call}_over_time(${record}${selector}[${window}]))`;
    const failed = `${over('sum', recorded.failures)}\n/ (${over('sum', recorded.requests)} > 0)`;
    // The minutes before an objective was made count as good. Otherwise, its first failure would stand for three days.
    const observed = `${over('count', recorded.target)} / ${minutes}`;
    return { record: recorded.burnRate(window), expr: `${failed}\n* ${observed} / ${rounded(1 - target)}`, labels };
  });
  return {
    name: `${service}: ${name}`,
    interval: '1m',
    ...(indicator.kind !== 'promql' && { query_offset: `${offsetSecondsOf(definition)}s` }),
    rules: [
      { record: recorded.requests, expr: requests, ...counted, labels },
      { record: recorded.failures, expr: failures, ...counted, labels },
      {
        record: recorded.target,
        expr: `vector(${rounded(target)})`,
        labels: { ...labels, window: `${windowDays}d`, wait: `${waitMinutes}m` },
      },
      ...burnRates,
      ...alertsOf(definition, selector),
    ],
  };
}
