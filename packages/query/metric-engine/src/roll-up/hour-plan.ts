import type { OpenWindows } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { lastTwo, type Tail, tails, wholeHour } from './cell.ts';

/** How the windows use an hour's cells. */
export interface HourPlan {
  readonly startMs: number;
  /** The steps whose windows have the hour's very start. */
  readonly ofStart: { readonly from: number; readonly to: number };
  /** The steps whose windows have its end. Those before `cutFrom` have the whole hour. */
  readonly from: number;
  readonly cutFrom: number;
  readonly to: number;
  /** For a function of the change: what each step from `cutFrom` on has of the hour. */
  readonly cuts: readonly Tail[];
}

/** Undefined if a window begins or ends at a time for which cells have no sample. */
export function planHour(windows: OpenWindows, hour: number): HourPlan | undefined {
  const startMs = hour * hourMs;
  const ofStart = windows.stepsWith(startMs, startMs);
  const { from, to } = windows.stepsWith(startMs + 1, startMs + hourMs - 1);
  if (from < to && windows.endOf(from) < startMs + hourMs - 1) return undefined;
  const cutFrom = windows.stepsWith(startMs + 1, startMs + 1).to;
  const cuts: Tail[] = [];
  for (let step = cutFrom; step < to && windows.use !== 'last' && windows.use !== 'lastTwo'; step++) {
    const tail = tails.find(({ lengthMs }) => startMs + hourMs - lengthMs === windows.endOf(step) - windows.rangeMs);
    if (!tail || windows.use === 'totals') return undefined;
    cuts.push(tail);
  }
  return { startMs, ofStart, from, cutFrom, to, cuts };
}

/** The parts with the fields that some plans read. */
export function partsOf({ use }: OpenWindows, plans: readonly HourPlan[]): Set<string> {
  const parts = new Set(['last']);
  if (use === 'lastTwo') parts.add(lastTwo.part);
  else if (use === 'totals') parts.add(wholeHour.part).add('totals');
  else if (use === 'change')
    for (const { from, cutFrom, cuts } of plans)
      for (const { part } of from < cutFrom ? [wholeHour, ...cuts] : cuts) parts.add(part);
  return parts;
}
