// Maps the cells of a block to the steps of a query. The cells of a group are in the order of time, so those of one step
// are a run of consecutive cells, and so are the entries of their sketches.
import type { Mask } from '@signaldb/query-kit';
import { nsPerSecond } from '@signaldb/query-kit/time';
import type { Numbers, Part } from '@signaldb/side-files/summary';
import { stepOf, type TimeSteps } from '@signaldb/traceql';
import type { Measure } from '../run/summary-format.ts';
import { type SpanBlock, timesOf } from './read-summary.ts';

/** A fetched page of a table. */
export interface Page {
  readonly firstGroup: number;
  readonly cells: Part;
  /** The part with the durations of the cells. */
  readonly durations: Part;
}

/** Element i of each array describes one run. */
export interface Runs {
  /** The group in the summary. */
  readonly rows: Uint32Array;
  readonly steps: Uint32Array;
  /** The number of spans. */
  readonly counts: Float64Array;
  /** Its position among the pages. */
  readonly pages: Uint32Array;
  /** Its cells or, if there is a sketch, its entries. The end isn't included. */
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
}

/** Whether no step ends within an interval of this length that has spans of the block. */
export function fitsSteps(block: SpanBlock, seconds: number, steps: TimeSteps): boolean {
  const lengthNs = BigInt(seconds) * nsPerSecond;
  const { min, max } = timesOf(block);
  return (steps.first % lengthNs === 0n && steps.stepNs % lengthNs === 0n) || stepOf(steps, min) === stepOf(steps, max);
}

/** In place of the step of an interval: it has no spans of the steps, or they have to be scanned. */
export const [outside, scanned] = [-1, -2];

/** The step of each interval of a length. An interval within which a step ends is `scanned`. */
export function stepsOfIntervals(block: SpanBlock, seconds: number, steps: TimeSteps): Int32Array {
  const [baseNs, lengthNs] = [BigInt(block.info.base) * nsPerSecond, BigInt(seconds) * nsPerSecond];
  const { min, max } = timesOf(block);
  const found = new Int32Array(Number((max - baseNs) / lengthNs) + 2).fill(outside);
  let from = 0;
  for (let step = Math.max(-1, stepOf(steps, min)); step < steps.count; step++) {
    const end = steps.first + BigInt(step) * steps.stepNs;
    if (end >= max) return found.fill(step, from);
    const to = Number((end - baseNs) / lengthNs) + 1;
    found.fill(step, from, to);
    from = (end - baseNs) % lengthNs === 0n ? to : to + 1;
    found.fill(scanned, to, from);
  }
  return found;
}

/** The runs of the selected groups. They are valid until the next call. */
export function runsOf(pages: readonly Page[], measure: Measure, selected: Mask, stepOfInterval: Int32Array): Runs {
  const cellCount = pages.reduce((sum, { cells }) => sum + cells.numbers('counts').length, 0);
  if (scratch.rows.length < cellCount) scratch = newRuns(cellCount);
  const hasEntries = measure === 'sketch' || measure === 'powers';
  let size = 0;
  for (const [page, { firstGroup, cells, durations }] of pages.entries()) {
    const [lengths, distances, counts] = [
      cells.numbers('lengths'),
      cells.numbers('distances'),
      cells.numbers('counts'),
    ];
    const sizes = hasEntries ? durations.numbers('entriesOfGroup') : lengths;
    const further = hasEntries ? durations.numbers('furtherOfCell') : undefined;
    const source = { distances, counts, further, stepOfInterval, joinsCells: measure !== 'totals' };
    const sizeBefore = size;
    for (let i = 0, cell = 0, at = 0; i < lengths.length; i++) {
      if (selected[firstGroup + i] === 1) size = addRuns(source, firstGroup + i, cell, cell + lengths[i]!, at, size);
      cell += lengths[i]!;
      at += sizes[i]!;
    }
    scratch.pages.fill(page, sizeBefore, size);
  }
  const { rows, steps, starts, ends } = scratch;
  const used = (array: Uint32Array) => array.subarray(0, size);
  const counts = scratch.counts.subarray(0, size);
  return {
    rows: used(rows),
    steps: used(steps),
    counts,
    pages: used(scratch.pages),
    starts: used(starts),
    ends: used(ends),
  };
}

function newRuns(size: number): Runs {
  const array = () => new Uint32Array(size);
  return {
    rows: array(),
    steps: array(),
    counts: new Float64Array(size),
    pages: array(),
    starts: array(),
    ends: array(),
  };
}

let scratch = newRuns(0);

interface RunSource {
  readonly distances: Numbers;
  readonly counts: Numbers;
  readonly further: Numbers | undefined;
  readonly stepOfInterval: Int32Array;
  /** The sum of several cells might be rounded, so each cell with totals is a run of its own. */
  readonly joinsCells: boolean;
}

/** Adds the runs of one group, whose first cell or entry is `at`. Returns the new number of runs. */
function addRuns(source: RunSource, row: number, cell: number, end: number, at: number, size: number): number {
  const { distances, counts, further, stepOfInterval, joinsCells } = source;
  const runs = scratch;
  for (let interval = 0, previous = -1; cell < end; cell++) {
    interval += distances[cell]!;
    const step = stepOfInterval[interval]!;
    if (step >= 0 && (step !== previous || !joinsCells)) {
      runs.rows[size] = row;
      runs.steps[size] = step;
      runs.counts[size] = 0;
      runs.starts[size++] = at;
    }
    previous = step;
    at += further === undefined ? 1 : counts[cell]! - further[cell]!;
    if (step < 0) continue;
    runs.counts[size - 1]! += counts[cell]!;
    runs.ends[size - 1] = at;
  }
  return size;
}

/** The sums or the maxima of a page's cells, with their signs. */
export function totalsOf(page: Part, name: 'sums' | 'maxima'): Numbers {
  if (!page.has('isNegative') || page.planes('isNegative').length === 0) return page.numbers(name);
  const isNegative = page.numbers('isNegative');
  return Float64Array.from(page.numbers(name), (total, cell) => (isNegative[cell] === 1 ? -total : total));
}

/** The sum or the maximum of the durations in each run. */
export function totalsOfRuns(runs: Runs, pages: readonly Page[], isMaximum: boolean): Float64Array {
  const ofCells = pages.map(({ durations }) => totalsOf(durations, isMaximum ? 'maxima' : 'sums'));
  const values = new Float64Array(runs.starts.length);
  for (let run = 0; run < values.length; run++) values[run] = ofCells[runs.pages[run]!]![runs.starts[run]!]!;
  return values;
}
