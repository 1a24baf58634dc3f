// The series of a metrics function in the cache of partial results: a refresh joins kept steps with computed ones.
import type { StepsPart } from '@signaldb/query-kit/partial-results';
import {
  type Exemplar,
  keyOfLabels,
  type Metrics,
  SampleRuns,
  type SparseSeries,
  sortByLabels,
  stepOf,
  type TimeSteps,
} from '@signaldb/traceql';
import { isCount } from './accumulators.ts';

/** The memory of a series besides its runs and labels, of a run, and of an exemplar. */
const [seriesBytes, runBytes, exemplarBytes] = [500, 32, 300];

export const bytesOfSeries = (all: readonly SparseSeries[]): number =>
  all.reduce(
    (sum, { labels, samples, exemplars }) =>
      sum +
      seriesBytes +
      4 * keyOfLabels(labels).length +
      runBytes * samples.ends.length +
      exemplarBytes * exemplars.length,
    0,
  );

/** Joins the series of consecutive steps. They are in the order of their labels. */
export function joinSeries(
  parts: readonly StepsPart<readonly SparseSeries[]>[],
  { function: name }: Metrics,
  { steps, exemplarsMax }: { readonly steps: TimeSteps; readonly exemplarsMax: number },
): SparseSeries[] {
  const empty = isCount(name) ? 0 : undefined;
  const joined = new Map<string, SparseSeries & { readonly exemplars: Exemplar[] }>();
  for (const { value, from, to, offset } of parts) {
    for (const { labels, samples, exemplars } of value) {
      const key = keyOfLabels(labels);
      const series = joined.get(key) ?? { labels, samples: new SampleRuns(), exemplars: [] };
      joined.set(key, series);
      series.samples.fillTo(from, empty);
      for (let run = 0; run < samples.ends.length && series.samples.length < to; run++)
        series.samples.fillTo(Math.min(to, samples.ends[run]! + offset), samples.values[run]);
      for (const exemplar of exemplars) {
        const step = stepOf(steps, exemplar.startNs);
        if (step >= from && step < to) series.exemplars.push(exemplar);
      }
    }
  }
  // A series whose spans have all left the range is gone.
  const remaining = [...joined.values()].filter(({ samples }) => samples.values.some((value) => value !== empty));
  for (const { samples, exemplars } of remaining) {
    samples.fillTo(steps.count, empty);
    while (exemplars.length > exemplarsMax) removeCrowded(exemplars, name === 'min_over_time' ? -1 : 1);
  }
  return sortByLabels(remaining);
}

/** Of the two exemplars that are nearest to each other, removes the one whose value times `sign` is less. */
function removeCrowded(exemplars: Exemplar[], sign: number): void {
  const gapAfter = (i: number): bigint => exemplars[i + 1]!.startNs - exemplars[i]!.startNs;
  let nearest = 0;
  for (let i = 1; i < exemplars.length - 1; i++) if (gapAfter(i) < gapAfter(nearest)) nearest = i;
  const isFirstBetter = sign * exemplars[nearest]!.value >= sign * exemplars[nearest + 1]!.value;
  exemplars.splice(isFirstBetter ? nearest + 1 : nearest, 1);
}
