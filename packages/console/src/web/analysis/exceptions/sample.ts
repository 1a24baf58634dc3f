// Samples the exceptions of a range with too many spans to scan, and estimates the groups' counts from the sample.
import { type Series, sumOf, totalOf } from '../../model/series.ts';
import type { Period } from '../samples.ts';
import { sampledSpansMax } from '../span-scans.ts';

/** A period that is read: a step, or its end. */
export interface Window extends Period {
  /** The end of its step in seconds, and the share of that step that it covers. */
  readonly time: number;
  readonly share: number;
}

const windowsMax = 3;

const timesOf = (points: Series['points']): number[] =>
  [...points].flatMap(([time, count]) => (count > 0 ? time : [])).sort((a, b) => a - b);

/**
 * Chooses the last and the first step with an exception, so that a sample has both new and old bugs. A third has a type
 * that these lack, or lies between them. Empty if all steps with exceptions can be read. `rows` has the spans of each step.
 */
export function chooseWindows(
  range: Period,
  types: readonly Pick<Series, 'points'>[],
  { rows, stepSeconds }: { readonly rows: Series['points']; readonly stepSeconds: number },
): Window[] {
  const times = timesOf(sumOf(types));
  if (times.reduce((sum, time) => sum + (rows.get(time) ?? 0), 0) <= 2 * sampledSpansMax) return [];
  const ends = [times[0]!, times.at(-1)!];
  const [missing] = types
    .filter(({ points }) => !ends.some((time) => points.get(time)))
    .sort((a, b) => totalOf([b]) - totalOf([a]));
  const third = missing ? timesOf(missing.points).at(-1)! : times[times.length >> 1]!;
  return [...new Set([ends[0]!, third, ends[1]!])].map((time) => {
    const toMs = Math.min(range.toMs, time * 1000);
    const stepMs = toMs - Math.max(range.fromMs, (time - stepSeconds) * 1000);
    const share = Math.min(1, sampledSpansMax / windowsMax / (rows.get(time) ?? 0));
    return { time, share, toMs, fromMs: toMs - Math.max(1000, Math.ceil(share * stepMs)) };
  });
}

/** What was read of a group in one window. If it `isWhole`, the window has no further records of the group. */
export interface Reading {
  readonly records: number;
  readonly isWhole: boolean;
}

/**
 * Divides a type's records of each step among its groups, by their shares in the nearest window. Each window has a
 * reading for each group, and `records` of the whole type. Returns the points of each group.
 */
export function estimatePoints(
  points: Series['points'],
  windows: readonly { readonly time: number; readonly records: number; readonly readings: readonly Reading[] }[],
): Series['points'][] {
  const sum = (readings: readonly Reading[]) => readings.reduce((total, { records }) => total + records, 0);
  const shared = windows
    .filter(({ readings }) => sum(readings) > 0)
    .map(({ time, records, readings }) => {
      const [whole, partial] = [readings.filter(({ isWhole }) => isWhole), readings.filter(({ isWhole }) => !isWhole)];
      const factor = Math.max(1, (records - sum(whole)) / (sum(partial) || Infinity));
      const total = sum(whole) + factor * sum(partial);
      return { time, shares: readings.map((one) => (one.records * (one.isWhole ? 1 : factor)) / total) };
    });
  const steps = [...points].map(([time, count]) => {
    const [nearest] = shared.toSorted((a, b) => Math.abs(a.time - time) - Math.abs(b.time - time));
    return { time, count, shares: nearest?.shares };
  });
  return windows[0]!.readings.map(
    (_, group) => new Map(steps.map(({ time, count, shares }) => [time, count * (shares?.[group] ?? 0)])),
  );
}
