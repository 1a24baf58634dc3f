// The fast way for `rate` and its relatives. It joins a row's cells into one run for each window, in local variables.
// A window that no other piece adds to needs no state at all.
import { type OpenWindows, SampleRun } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { type Cells, countHours, lastField, lastMsField, type Tail, wholeHour } from './cell.ts';
import type { HourPlan } from './hour-plan.ts';

type TailColumns = Readonly<Record<'count' | 'firstMs' | 'first' | 'correction' | 'gapMs', Float64Array>>;

/** What a window has of a piece's hours. */
interface Overlap {
  readonly step: number;
  hours: number;
  /** The bit of the first of them, and what it has of that hour. */
  readonly firstBit: number;
  readonly ofFirst: TailColumns;
  readonly isComplete: boolean;
}

/** Consecutive hours of a day, in which each series has one row. */
export interface Piece {
  readonly from: number;
  readonly to: number;
}

/** Adds the cells of one block. */
export class CellJoiner {
  readonly #windows: OpenWindows;
  readonly #overlaps: Overlap[] = [];
  readonly #dayMs: number;
  readonly #whole: TailColumns;
  readonly #lastMs: Float64Array;
  readonly #last: Float64Array;
  readonly #run = new SampleRun();

  /** @param plans by the hour of the day */
  constructor(
    windows: OpenWindows,
    cells: Cells,
    dayMs: number,
    { from, to }: Piece,
    plans: readonly (HourPlan | undefined)[],
  ) {
    const columnsOf = (tail: Tail): TailColumns => ({
      count: cells[tail.count]!,
      firstMs: cells[tail.firstMs]!,
      first: cells[tail.first]!,
      correction: cells[tail.correction]!,
      gapMs: cells[tail.gapMs]!,
    });
    this.#windows = windows;
    this.#dayMs = dayMs;
    this.#whole = columnsOf(wholeHour);
    this.#lastMs = cells[lastMsField]!;
    this.#last = cells[lastField]!;
    const byStep = new Map<number, Overlap>();
    for (let hour = from; hour < to; hour++)
      for (let plan = plans[hour], step = plan?.from ?? 0; plan && step < plan.to; step++) {
        if (!byStep.has(step)) {
          const endMs = windows.endOf(step) - dayMs;
          const isComplete = endMs - windows.rangeMs >= from * hourMs && endMs < to * hourMs;
          const ofFirst = step < plan.cutFrom ? this.#whole : columnsOf(plan.cuts[step - plan.cutFrom]!);
          byStep.set(step, { step, hours: 0, firstBit: 1 << hour, ofFirst, isComplete });
          this.#overlaps.push(byStep.get(step)!);
        }
        byStep.get(step)!.hours |= 1 << hour;
      }
  }

  /**
   * Adds a row that has no sample at the start of an hour.
   * @param hours those of all its cells, of which only the `wanted` ones count
   */
  addRow(series: number, hours: number, wanted: number, firstCell: number): void {
    const overlaps = this.#overlaps;
    const lasts = this.#last;
    const lastTimes = this.#lastMs;
    const run = this.#run;
    // The hours that `run` has whole. Long windows that overlap have the same.
    let joined = 0;
    for (let i = 0; i < overlaps.length; i++) {
      const overlap = overlaps[i]!;
      let left = hours & overlap.hours;
      if (left === 0) continue;
      const whole = !overlap.isComplete && overlap.ofFirst === this.#whole ? left : 0;
      if (whole === joined && whole !== 0) {
        this.#windows.add(series, overlap.step, run);
        continue;
      }
      let count = 0;
      let last = 0;
      let lastMs = 0;
      let correction = 0;
      let gapMs = 0;
      for (let cell = firstCell + countHours(hours & ((left & -left) - 1)); left !== 0; left &= left - 1, cell++) {
        const bit = left & -left;
        const tail = bit === overlap.firstBit ? overlap.ofFirst : this.#whole;
        const added = tail.count[cell]!;
        if (added === 0 || (bit & wanted) === 0) continue;
        const startMs = (31 - Math.clz32(bit)) * hourMs;
        const first = tail.first[cell]!;
        const firstMs = startMs + tail.firstMs[cell]!;
        if (count === 0) {
          run.first = first;
          run.firstMs = this.#dayMs + firstMs;
        } else if (first < last) correction += last;
        // Only a change of the replica needs the gaps, and cells have none.
        if (!overlap.isComplete) gapMs = Math.max(gapMs, tail.gapMs[cell]!, count === 0 ? 0 : firstMs - lastMs);
        count += added;
        correction += tail.correction[cell]!;
        last = lasts[cell]!;
        lastMs = startMs + lastTimes[cell]!;
      }
      if (count === 0) continue;
      joined = whole;
      run.count = count;
      run.last = last;
      run.lastMs = this.#dayMs + lastMs;
      run.correction = correction;
      run.gapMs = gapMs;
      if (overlap.isComplete) this.#windows.addComplete(series, overlap.step, run);
      else this.#windows.add(series, overlap.step, run);
    }
  }
}
