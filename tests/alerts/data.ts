// The simulated senders, and what queries find of their data.
import type { RuleQuery, Sample, WrittenSample } from '../../packages/pipelines/rules/src/index.ts';
import { gaugeRules, scrapesAt } from './gauges.ts';
import { cutsOffSenders, isDuring, minute, type Scenario, type Span } from './scenario.ts';
import { batchMs, silencesOf } from './senders.ts';

const lookbackMs = 5 * minute;
export const recordedMetric = 'host:busy';
export const recordingExpr = 'max_over_time(busy[30s]) > 0';

export class SimulatedData {
  readonly #scenario: Scenario;
  readonly #silences: readonly Span[];
  /** The time of the first query of each group of gauges.ts. */
  readonly firstMs = new Map<string, number>();
  /** By metric and host, in the order of their times. */
  readonly recorded = new Map<string, { timeMs: number; value: WrittenSample['value']; write: number }[]>();
  #writes = 0;
  /** What the first query of each view has seen. */
  readonly #views = new Map<string, { readonly nowMs: number; readonly writes: number }>();

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#silences = silencesOf(scenario);
  }

  write(samples: readonly WrittenSample[], timeMs: number): void {
    const write = ++this.#writes;
    for (const { labels, value } of samples) {
      if (!labels[1]!.startsWith('host:')) continue;
      const key = `${labels[1]} ${labels[3]}`;
      const series = this.recorded.get(key) ?? [];
      series.splice(series.findLastIndex((sample) => sample.timeMs <= timeMs) + 1, 0, { timeMs, value, write });
      this.recorded.set(key, series);
    }
  }

  query({ expr, timeMs, view }: RuleQuery, askedMs: number): Sample[] {
    const seen = this.#views.get(view ?? '') ?? { nowMs: askedMs, writes: this.#writes };
    if (view) this.#views.set(view, seen);
    const { nowMs, writes } = seen;
    const { rules, conditions, spikes, dropsHeartbeats, faults } = this.#scenario;
    const sentMs = this.#silences.find((silence) => isDuring(silence, nowMs))?.fromMs ?? nowMs;
    const lastOf = (metric: string, host: string) => {
      const last = this.recorded
        .get(`${metric} ${host}`)
        ?.findLast((one) => one.timeMs <= timeMs && one.write <= writes);
      return last && last.value !== 'stale' && timeMs - last.timeMs < lookbackMs ? last : undefined;
    };
    const byHost = (evaluate: (host: string) => number | undefined) =>
      Object.keys(spikes).flatMap((host) => {
        const value = evaluate(host);
        return value === undefined ? [] : [{ labels: ['host', host], value }];
      });
    const gauge = gaugeRules.find((one) => one.expr === expr);
    if (gauge) {
      if (!this.firstMs.has(gauge.group)) this.firstMs.set(gauge.group, timeMs);
      return byHost((host) =>
        gauge.evaluate({
          scrape: scrapesAt(this.#scenario, host, timeMs, sentMs),
          recorded: (metric) => lastOf(metric, host)?.value as number | undefined,
        }),
      );
    }
    // `timestamp` of a recorded metric, or the query of `Busy`.
    const metric = /host:[\w:]+/.exec(expr)?.[0];
    if (metric) return byHost((host) => lastOf(metric, host) && lastOf(metric, host)!.timeMs / 1000);
    const rule = rules.find((one) => (expr === recordingExpr ? one.kind === 'recorded' : one.expr === expr));
    if (!rule) return [];
    const seenUntilMs = Math.min(timeMs, rule.kind === 'log' ? sentMs - (sentMs % batchMs) : sentMs);
    const seenFromMs = timeMs - rule.rangeMs;
    const isHole =
      dropsHeartbeats &&
      faults.some((fault) => cutsOffSenders(fault) && fault.fromMs <= seenFromMs && timeMs < fault.toMs);
    const matches = conditions.filter(({ alert, problem }) => {
      if (alert !== rule.alert) return false;
      if (rule.kind === 'absent') return isHole || Math.min(seenUntilMs, problem?.fromMs ?? Infinity) <= seenFromMs;
      return problem && Math.min(problem.toMs, seenUntilMs) > seenFromMs && problem.fromMs <= seenUntilMs;
    });
    return matches.map(({ host }) => ({ labels: ['host', host], value: 1 }));
  }
}
