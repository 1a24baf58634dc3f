// A sample has spans of only a few moments. So the counts of each stratum are spread over the steps of all its spans.
import { type BoundedRange, intersection } from '@signaldb/query-kit/time';
import { SampleRuns, type TimeSteps } from '@signaldb/traceql';
import { stepsBetween } from '../metrics/use-summaries.ts';
import { shareWithin } from './count-cohorts.ts';
import { type Chosen, sizesOf } from './strata.ts';

/** By step, the share of a stratum's spans. Those of a row group are taken to be spread evenly over its times. */
export function sharesOfSteps(
  { stratum }: Chosen<unknown>,
  cohort: 0 | 1,
  range: BoundedRange,
  steps: TimeSteps,
): Map<number, number> {
  const shares = new Map<number, number>();
  const total = sizesOf(stratum)[cohort];
  for (const unit of total > 0 ? stratum : []) {
    const times = intersection(unit.times, range) as BoundedRange;
    const share = sizesOf([unit])[cohort] / total;
    for (let { from: step, to } = stepsBetween(steps, times); step < to; step++) {
      const max = steps.first + BigInt(step) * steps.stepNs;
      shares.set(step, (shares.get(step) ?? 0) + share * shareWithin(times, { min: max - steps.stepNs + 1n, max }));
    }
  }
  return shares;
}

/** Converts counts by stratum to whole numbers by step, with the same sum. */
export function spread(
  counts: Float64Array,
  shares: readonly ReadonlyMap<number, number>[],
  steps: number,
): SampleRuns {
  const samples = new Float64Array(steps);
  for (let stratum = 0; stratum < counts.length; stratum++)
    if (counts[stratum]! > 0)
      shares[stratum]!.forEach((share, step) => {
        samples[step]! += share * counts[stratum]!;
      });
  for (let step = 0, sum = 0; step < steps; step++) {
    const before = Math.round(sum);
    sum += samples[step]!;
    samples[step] = Math.round(sum) - before;
  }
  return SampleRuns.of(samples);
}
