// A query for series has one value for each step, and so skips what happens between the steps. These functions load
// that too, after the chart has been drawn once.
import { isLongRange } from '@signaldb/dashboards/macros';
import { meanOf, reduced, type Series, seriesName } from '../model/series.ts';
import { finestStep, secondsOf } from '../model/time-range.ts';
import { view } from './view.ts';

/** Loads the series of a query at a step in seconds. */
type LoadSeries = (query: string, stepSeconds: number, signal?: AbortSignal) => Promise<readonly Series[]>;

/** The APIs allow 11,000 steps. */
const [stepsMax, pointsMax, finestSeconds] = [10_800, 250_000, 15];

/** Short steps can't use roll-ups, so a long range gets only this much time for them. */
const patienceMs = 10_000;

/**
 * Runs the query with as many steps as its number of series allows. `coarse` is its result at the view's step, which is
 * returned if a long range takes too long.
 */
export async function withPeaks(
  query: string,
  coarse: readonly Series[],
  load: LoadSeries,
  signal: AbortSignal,
): Promise<readonly Series[]> {
  const { stepSeconds } = view.range;
  const fine = Math.max(finestSeconds, finestStep(view.range, Math.min(stepsMax, pointsMax / coarse.length)));
  if (fine >= stepSeconds) return coarse;
  const limited = isLongRange(view.range) ? AbortSignal.any([signal, AbortSignal.timeout(patienceMs)]) : signal;
  try {
    return (await load(query, fine, limited)).map((series) => reduced(series, stepSeconds, secondsOf(view.range).end));
  } catch (error) {
    if (limited.aborted && !signal.aborted) return coarse;
    throw error;
  }
}

/** For a PromQL selector of the metric `name`, every sample counts. */
export async function withSampledPeaks(name: string, selector: string, coarse: readonly Series[], load: LoadSeries) {
  const { stepSeconds } = view.range;
  const byLabels = (all: readonly Series[]) =>
    new Map(all.map(({ labels, points }) => [seriesName({ ...labels, __name__: name }), { labels, points }]));
  const [highs, lows, means, lasts] = await Promise.all(
    ['max', 'min', 'avg', 'last'].map(async (call) =>
      byLabels(await load(`${call}_over_time(${selector}[${stepSeconds}s])`, stepSeconds)),
    ),
  );
  const plain = byLabels(coarse);
  return [...new Map([...plain, ...highs!])].map(([key, { labels }]): Series => {
    // A step without a sample of its own has the value of the last one, as long as PromQL looks back.
    const filled = (own: typeof highs) =>
      new Map([...(plain.get(key)?.points ?? []), ...(own!.get(key)?.points ?? [])].sort(([a], [b]) => a - b));
    const [mean, last] = [meanOf([...filled(means).values()]), [...filled(lasts).values()].at(-1)!];
    return { labels: { ...labels, __name__: name }, points: filled(highs), spread: { lows: filled(lows), mean, last } };
  });
}
