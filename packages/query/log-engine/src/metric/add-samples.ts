// Adds the samples of a part's rows to a collector, in one of two ways.
import type { Combinations } from '../labels/index.ts';
import type { LineOrder } from '../select/line-order.ts';
import type { Rows } from '../select/rows.ts';
import type { Collector } from './collector.ts';
import { type LineSampler, noSeries } from './line-sampler.ts';

/** Adds the rows at the positions from `from` to `to`, all of which are in one segment. */
export type AddRun = (segment: number, from: number, to: number) => void;

export interface SampledRows {
  readonly rows: Rows;
  /** Makes a row the current line of the sampler. */
  readonly load: (row: number) => void;
  readonly orderOf: (row: number) => LineOrder;
  readonly sampler: LineSampler;
  readonly collector: Collector;
}

/** Runs the pipeline on each line. */
export const addEachLine =
  ({ rows, load, orderOf, sampler, collector }: SampledRows): AddRun =>
  (segment, from, to) => {
    for (let i = from; i < to; i++) {
      load(rows[i]!);
      const series = sampler.sample();
      if (series !== noSeries) collector.add(series, segment, sampler.value, orderOf(rows[i]!));
    }
  };

/** In place of a series: the pipeline hasn't run for this combination yet. */
const notSampled = -2;
/** Counting pays if a run has this many rows for each combination. */
const rowsPerCombinationMin = 4;

/** For a pipeline that reads only labels: it runs once for each combination of their values, and long runs are counted. */
export function addByCombination(sampled: SampledRows, { numbers, count }: Combinations): AddRun {
  const { rows, load, orderOf, sampler, collector } = sampled;
  const seriesOf = new Int32Array(count).fill(notSampled);
  const values = new Float64Array(count);
  const counts = new Uint32Array(count);

  function sampleAt(position: number): void {
    load(rows[position]!);
    seriesOf[numbers[position]!] = sampler.sample();
    values[numbers[position]!] = sampler.value;
  }

  const addEach: AddRun = (segment, from, to) => {
    for (let i = from; i < to; i++) {
      const combination = numbers[i]!;
      if (seriesOf[combination] === notSampled) sampleAt(i);
      const series = seriesOf[combination]!;
      if (series !== noSeries) collector.add(series, segment, values[combination]!, orderOf(rows[i]!));
    }
  };

  const addCounts: AddRun = (segment, from, to) => {
    countCodes(numbers, from, to, counts);
    for (let combination = 0; combination < count; combination++) {
      if (counts[combination] === 0) continue;
      if (seriesOf[combination] === notSampled) sampleAt(numbers.indexOf(combination, from));
      const series = seriesOf[combination]!;
      if (series !== noSeries) collector.addEqual!(series, segment, values[combination]!, counts[combination]!);
    }
  };

  if (!collector.addEqual || count > countedMax) return addEach;
  return (segment, from, to) => (to - from < rowsPerCombinationMin * count ? addEach : addCounts)(segment, from, to);
}

/** Finding a row of each combination takes too long for more than this many. */
const countedMax = 512;

function countCodes(codes: Combinations['numbers'], from: number, to: number, counts: Uint32Array): void {
  counts.fill(0);
  for (let i = from; i < to; i++) counts[codes[i]!]!++;
}
