// Adds the samples of a part's rows to a collector, in one of two ways.
import type { Codes } from '@signaldb/columns';
import type { ClassResults } from '../select/filters/class-results.ts';
import type { LineOrder } from '../select/line-order.ts';
import type { RowClasses } from '../select/row-pipeline.ts';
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

/** In place of a series: the pipeline hasn't run for this class yet. */
const notSampled = -2;
/** Counting pays if a run has this many rows for each class. */
const rowsPerClassMin = 4;
/** Finding a row of each class takes too long for more than this many. */
const countedMax = 512;

/** The result of a class that `addByClass` keeps is its series plus this, times two, plus 1 if its rows have own values. */
const seriesShift = 1 - noSeries;

/** Runs the pipeline once for each class of rows. Long runs are counted, unless each row has a value of its own. */
export function addByClass(sampled: SampledRows, classes: RowClasses, known: ClassResults): AddRun {
  const { numbers, count, values: ofRows, idAt } = classes;
  const { rows, load, orderOf, sampler, collector } = sampled;
  const seriesOf = new Int32Array(count).fill(notSampled);
  const values = new Float64Array(count);
  const hasOwnValues = new Uint8Array(count);
  const counts = new Uint32Array(count);

  function sampleAt(position: number): void {
    const number = numbers[position]!;
    const id = idAt(position);
    const result = known.resultOf(id);
    if (result !== 0) {
      seriesOf[number] = (result >> 1) - seriesShift;
      values[number] = known.sampleOf(id);
      hasOwnValues[number] = result & 1;
      return;
    }
    load(rows[position]!);
    seriesOf[number] = sampler.sample();
    values[number] = sampler.value;
    hasOwnValues[number] = Number(ofRows !== undefined && !Number.isNaN(ofRows[position]) && sampler.isValueOfLine);
    known.keep(id, 2 * (seriesOf[number]! + seriesShift) + hasOwnValues[number]!, sampler.value);
  }

  const addEach: AddRun = (segment, from, to) => {
    for (let i = from; i < to; i++) {
      const number = numbers[i]!;
      if (seriesOf[number] === notSampled) sampleAt(i);
      const series = seriesOf[number]!;
      if (series === noSeries) continue;
      collector.add(series, segment, hasOwnValues[number] === 1 ? ofRows![i]! : values[number]!, orderOf(rows[i]!));
    }
  };

  const addCounts: AddRun = (segment, from, to) => {
    countCodes(numbers, from, to, counts);
    for (let number = 0; number < count; number++) {
      if (counts[number] === 0) continue;
      if (seriesOf[number] === notSampled) sampleAt(numbers.indexOf(number, from));
      const series = seriesOf[number]!;
      if (series !== noSeries) collector.addEqual!(series, segment, values[number]!, counts[number]!);
    }
  };

  if (!collector.addEqual || count > countedMax || ofRows) return addEach;
  return (segment, from, to) => (to - from < rowsPerClassMin * count ? addEach : addCounts)(segment, from, to);
}

function countCodes(codes: Codes, from: number, to: number, counts: Uint32Array): void {
  counts.fill(0);
  for (let i = from; i < to; i++) counts[codes[i]!]!++;
}
