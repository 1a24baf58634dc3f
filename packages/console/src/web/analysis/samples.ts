// Chooses the period that a page reads first, if its range has too many rows to scan within a second.
import type { Series } from '../model/series.ts';

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface SampleOptions {
  /** By the end of each step: the rows that a scan reads, and those of interest. */
  readonly rows: Series['points'];
  readonly wanted: Series['points'];
  readonly stepSeconds: number;
  readonly rowsMax: number;
}

/** To have this many wanted rows, a sample may exceed its size by a factor. */
const [wantedMin, excessMax] = [50, 8];

/**
 * The steps around the one with the most wanted rows, the newest if there are several. Undefined if the whole range is
 * hardly larger.
 */
export function samplePeriod(range: Period, { rows, wanted, stepSeconds, rowsMax }: SampleOptions): Period | undefined {
  const steps = [...rows]
    .filter(([time, count]) => count > 0 && time * 1000 > range.fromMs && (time - stepSeconds) * 1000 < range.toMs)
    .map(([time, count]) => ({ time, rows: count, wanted: wanted.get(time) ?? 0 }))
    .sort((a, b) => a.time - b.time);
  const sum = (of: 'rows' | 'wanted', from = 0, to = steps.length) =>
    steps.slice(from, to).reduce((total, step) => total + step[of], 0);
  if (sum('rows') <= 2 * rowsMax) return undefined;
  let from = steps.reduce((best, step, i) => (step.wanted >= steps[best]!.wanted ? i : best), 0);
  let to = from + 1;
  const enough = Math.min(wantedMin, sum('wanted'));
  while (to - from < steps.length) {
    const isEarlier = (steps[from - 1]?.wanted ?? -1) >= (steps[to]?.wanted ?? -1);
    const [nextFrom, nextTo] = isEarlier ? [from - 1, to] : [from, to + 1];
    if (sum('rows', nextFrom, nextTo) > rowsMax * (sum('wanted', from, to) < enough ? excessMax : 1)) break;
    [from, to] = [nextFrom, nextTo];
  }
  if (to - from === steps.length && steps.length > 1) return undefined;
  const toMs = Math.min(range.toMs, steps[to - 1]!.time * 1000);
  let fromMs = (steps[from]!.time - stepSeconds) * 1000;
  // Of a single step that is too large, its end is taken.
  const share = (rowsMax * excessMax) / steps[from]!.rows;
  if (share < 1) fromMs = toMs - Math.ceil(share * stepSeconds) * 1000;
  return { fromMs: Math.max(range.fromMs, fromMs), toMs };
}
