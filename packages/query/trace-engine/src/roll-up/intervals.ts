// The intervals of a roll-up. An hour includes its start, but a step includes its end. So each hour has one more interval,
// for the spans exactly at its start.
import { type BoundedRange, nsPerSecond } from '@signaldb/query-kit/time';
import type { SpanRollUp } from '../run/span-roll-up.ts';
import { intervalAt } from '../summary/seconds.ts';

/** The length of an hour. */
export const hourNs = 3600n * nsPerSecond;
/** A table with this length has two intervals: the start of the base hour, and all other times. */
export const daySeconds = 86_400;

/** The number of intervals in an hour. */
export const intervalsPerHour = (seconds: number): number => 3600 / seconds + 1;

/** The hour of a time after the base. */
export const hourAt = (ns: number): number => intervalAt(ns + 1, 3600) - 1;

/** The interval of a time after the base, in a table by minute. */
export const tickOf = (ns: number): number => hourAt(ns) + intervalAt(ns, 60);

/** Converts such an interval to one of another length. */
export function intervalOf(tick: number, seconds: number): number {
  if (seconds === daySeconds) return Math.min(tick, 1);
  const hour = Math.floor(tick / intervalsPerHour(60));
  return hour + Math.ceil(((tick - hour) * 60) / seconds);
}

/** Whether all spans of a segment count. */
export const isWhole = ({ summary, hours }: SpanRollUp): boolean =>
  summary.blocks[0]!.info.rows.every((rows, hour) => rows === 0 || hours.includes(hour));

/** The times of each interval, or undefined if its hour doesn't count. `daySeconds` needs a segment that `isWhole`. */
export function timesOfIntervals(rollUp: SpanRollUp, seconds: number): (BoundedRange | undefined)[] {
  const baseNs = BigInt(rollUp.baseHour) * hourNs;
  if (seconds === daySeconds)
    return [
      { min: baseNs, max: baseNs },
      { min: baseNs + 1n, max: rollUp.times.max },
    ];
  const lengthNs = BigInt(seconds) * nsPerSecond;
  const count = intervalsPerHour(seconds);
  return rollUp.summary.blocks[0]!.info.rows.flatMap((_, hour) =>
    Array.from({ length: count }, (_, i) => {
      if (!rollUp.hours.includes(hour)) return undefined;
      const end = baseNs + BigInt(hour) * hourNs + BigInt(i) * lengthNs;
      return { min: i === 0 ? end : end - lengthNs + 1n, max: i === count - 1 ? end - 1n : end };
    }),
  );
}
