// Measures how often series are sampled, for `$__rate_interval`. Grafana has a setting for that, but one tenant has both
// scrapes and exports of SDKs.
import { type RangeMs, windowSelectors } from '@signaldb/dashboards/macros';
import { usualIntervalQuery } from '../model/metric-query.ts';
import { secondsOf } from '../model/time-range.ts';
import { request } from './http.ts';
import { searchOf, view } from './view.ts';

/** It has two samples that are five minutes apart. */
const windowSeconds = 660;
const selectorsMax = 20;
const usualSeconds = [1, 5, 10, 15, 20, 30, 60, 120, 180, 300];

/** A failed scrape raises the mean, so it is rounded down. */
const roundedMs = (seconds: number): number =>
  1000 *
  (seconds > 540 ? 60 * Math.round(seconds / 60) : (usualSeconds.findLast((usual) => usual <= 1.1 * seconds) ?? 1));

/**
 * For each PromQL query: the time between the samples of its sparsest series, in milliseconds, or 0 if it is unknown.
 * Only the ends of the range are read, unless they have no samples.
 */
export async function sampleIntervalsMs(
  queries: readonly string[],
  range: RangeMs,
  signal: AbortSignal,
): Promise<number[]> {
  const selectorsOfEach = queries.map(windowSelectors);
  const selectors = [...new Set(selectorsOfEach.flat())].slice(0, selectorsMax);
  const { start, end } = secondsOf({ fromMs: range.fromMs, toMs: Math.min(range.toMs, view.nowMs) });
  const found = new Map<string, number>();

  async function measure(seconds: number, offsets: readonly number[]): Promise<void> {
    const parts = selectors
      .filter((selector) => !found.has(selector))
      .flatMap((selector) =>
        offsets.map((offset) => ({ selector, text: usualIntervalQuery(selector, seconds, offset) })),
      );
    if (parts.length === 0) return;
    const query = parts.map(({ text }, i) => `label_replace(${text}, "part", "${i}", "", "")`).join(' or ');
    const response = await request('prometheus/api/v1/query', {}, { body: searchOf({ query, time: end }), signal });
    const { data } = (await response.json()) as { data: { result: { metric: { part: string }; value: string[] }[] } };
    for (const { metric, value } of data.result) {
      const { selector } = parts[Number(metric.part)]!;
      found.set(selector, Math.max(found.get(selector) ?? 0, roundedMs(Number(value[1]))));
    }
  }

  try {
    await measure(windowSeconds, end - start > 2 * windowSeconds ? [0, end - start - windowSeconds] : [0]);
    await measure(Math.min(Math.max(0, end - start) + 3600, 86_400), [0]);
  } catch {
    // The queries themselves report what is wrong with a selector or the server.
    signal.throwIfAborted();
  }
  return selectorsOfEach.map((own) =>
    own.every((one) => selectors.includes(one)) ? Math.max(0, ...own.map((one) => found.get(one) ?? 0)) : 0,
  );
}
