// https://prometheus.io/docs/prometheus/latest/querying/api/#targets, from the series that scrapers add to each scrape.
// They have neither the target's URL nor its error.
import { durationText } from '@signaldb/codecs/duration';
import type { ResultSeries } from '@signaldb/protocol';
import { stringify } from 'yaml';

function labelsOf({ labels }: ResultSeries): Record<string, string> {
  const pairs = labels.flatMap((name, i) => (i % 2 === 0 && name !== '__name__' ? [[name, labels[i + 1]!]] : []));
  return Object.fromEntries(pairs);
}

/** `select` evaluates an instant query, always at the same time. `lastScrapeSamples` is SignalDB's own field. */
export async function activeTargets(select: (query: string) => Promise<readonly ResultSeries[]>, job?: string) {
  const selector = job ? `{job=${JSON.stringify(job)}}` : '';
  async function valuesOf(query: string): Promise<Map<string, number>> {
    return new Map((await select(query)).map((series) => [JSON.stringify(labelsOf(series)), series.values[0]!]));
  }
  const [targets, times, durations, samples] = await Promise.all([
    select(`up${selector}`),
    valuesOf(`timestamp(up${selector})`),
    valuesOf(`scrape_duration_seconds${selector}`),
    valuesOf(`scrape_samples_scraped${selector}`),
  ]);
  return targets.map((series) => {
    const labels = labelsOf(series);
    const key = JSON.stringify(labels);
    return {
      discoveredLabels: {},
      labels,
      scrapePool: labels.job ?? '',
      scrapeUrl: '',
      globalUrl: '',
      lastError: '',
      // A target's first sample may arrive between two of the queries.
      lastScrape: new Date(times.has(key) ? Math.round(times.get(key)! * 1000) : series.timesMs[0]!).toISOString(),
      lastScrapeDuration: durations.get(key) ?? 0,
      lastScrapeSamples: samples.get(key),
      health: ['down', 'up'][series.values[0]!] ?? 'unknown',
    };
  });
}

const median = (numbers: readonly number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1]!;

/** The usual time between the scrapes of some targets, in whole seconds. */
function intervalOf(targets: readonly ResultSeries[]): string | undefined {
  const intervals = targets
    .filter(({ timesMs }) => timesMs.length > 1)
    .map(({ timesMs }) => median(Array.from(timesMs.subarray(1), (timeMs, i) => timeMs - timesMs[i]!)));
  return intervals.length > 0 ? durationText(1000 * Math.max(1, Math.round(median(intervals) / 1000))) : undefined;
}

/** A configuration of Prometheus in YAML, with the jobs and the intervals that recent samples of `up` have. */
export function scrapeConfigOf(up: readonly ResultSeries[]): string {
  const jobs = Map.groupBy(up, (series) => labelsOf(series).job ?? '');
  return stringify({
    // The default is that of Prometheus, and of OpenTelemetry's SDKs.
    global: { scrape_interval: intervalOf(up) ?? '1m' },
    scrape_configs: Array.from(jobs, ([job, targets]) => ({ job_name: job, scrape_interval: intervalOf(targets) })),
  });
}
