import { expandMacros, hasStepMacro, leastWindowMs, scrapeIntervalMs, timeMacros } from '@signaldb/dashboards/macros';
import { withPeaks, withSampledPeaks } from '../../client/peaks.ts';
import { metricSeries } from '../../client/prometheus.ts';
import { sampleIntervalsMs } from '../../client/sample-intervals.ts';
import { view } from '../../client/view.ts';
import { selectedMetric } from '../../model/promql-text.ts';
import type { Series } from '../../model/series.ts';

/** The maximum number of series for each query. */
export const seriesMax = 100;

export interface QuerySeries {
  /** The query as it was sent. */
  readonly text: string;
  readonly series: readonly Series[];
  readonly warnings: readonly string[];
}

/** A query that was copied from a dashboard gets the windows that it would have there. */
async function withoutMacros(query: string, signal: AbortSignal): Promise<string> {
  const { range } = view;
  const [measuredMs] = hasStepMacro(query) ? await sampleIntervalsMs([query], range, signal) : [];
  const stepMs = Math.max(range.stepSeconds * 1000, /\$\{?__interval/.test(query) ? leastWindowMs(measuredMs) : 0);
  return expandMacros(
    query,
    timeMacros(range, stepMs, measuredMs ? Math.max(scrapeIntervalMs, measuredMs) : undefined),
  );
}

/** Runs a query at the view's step. An empty one has no series. */
export async function loadSeries(query: string, signal: AbortSignal): Promise<QuerySeries> {
  if (!query) return { text: '', series: [], warnings: [] };
  const text = await withoutMacros(query, signal);
  return { text, ...(await metricSeries(text, seriesMax, signal)) };
}

/** The same series with what happens between the steps. */
export async function loadPeaks({ text, series }: QuerySeries, signal: AbortSignal): Promise<Series[]> {
  const load = async (query: string, step: number, own = signal) =>
    (await metricSeries(query, seriesMax, own, step)).series;
  const metric = selectedMetric(text);
  const loading = metric ? withSampledPeaks(metric, text.trim(), series, load) : withPeaks(text, series, load, signal);
  return (await loading).slice(0, seriesMax);
}
