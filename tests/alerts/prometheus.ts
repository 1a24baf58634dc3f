// What Prometheus would do with the rules of gauges.ts, on complete data and without any fault. It uses no code of the product.
// https://prometheus.io/docs/prometheus/latest/configuration/alerting_rules/
import { type GaugeRule, gaugeIntervalsMs, gaugeRules, scrapesAt } from './gauges.ts';
import { endMs, type Scenario } from './scenario.ts';

/** From the evaluation that fires an alert to the one that resolves it. */
export interface Page {
  readonly rule: GaugeRule;
  readonly fromMs: number;
  toMs: number;
}

/**
 * The pages about one host, and the samples that are recorded for it, by metric and time.
 * @param firstMs the time of each group's first evaluation
 */
export function prometheusOn(scenario: Scenario, host: string, firstMs: ReadonlyMap<string, number>) {
  const evaluations: { group: string; timeMs: number }[] = [];
  for (const [group, intervalMs] of Object.entries(gaugeIntervalsMs))
    for (let timeMs = firstMs.get(group)!; timeMs <= endMs; timeMs += intervalMs) evaluations.push({ group, timeMs });
  const pages: Page[] = [];
  const samples: { metric: string; timeMs: number; value: number }[] = [];
  const last = new Map<string, number | undefined>();
  const active = new Map<GaugeRule, { sinceMs: number; page?: Page }>();
  for (const { group, timeMs } of evaluations.sort((a, b) => a.timeMs - b.timeMs)) {
    for (const rule of gaugeRules.filter((one) => one.group === group)) {
      const value = rule.evaluate({
        scrape: scrapesAt(scenario, host, timeMs),
        recorded: (metric) => last.get(metric),
      });
      const alert = active.get(rule) ?? { sinceMs: timeMs };
      if (rule.record) {
        last.set(rule.record, value);
        if (value !== undefined) samples.push({ metric: rule.record, timeMs, value });
      } else if (value === undefined) {
        if (alert.page) alert.page.toMs = timeMs;
        active.delete(rule);
      } else {
        active.set(rule, alert);
        if (alert.page || timeMs - alert.sinceMs < (rule.forMs ?? 0)) continue;
        alert.page = { rule, fromMs: timeMs, toMs: Infinity };
        pages.push(alert.page);
      }
    }
  }
  return { pages, samples };
}
