import { isLongRange, type RangeMs } from '@signaldb/dashboards/macros';
import { clock, instantOf, wallOf } from './clock.ts';

/** The times that a page shows, with the step of a chart that is as wide as the page. */
export interface ViewRangeMs {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepSeconds: number;
}

export const defaultFrom = 'now-15m';

const dayMs = 86_400_000;
const unitsMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: dayMs, w: 7 * dayMs };
const unitsMonths: Readonly<Record<string, number>> = { M: 1, Q: 3, y: 12, fQ: 3, fy: 12 };
const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400];

/** The shortest round step, in seconds, that divides a range into at most this many. */
export function finestStep({ fromMs, toMs }: RangeMs, stepsMax: number): number {
  const leastSeconds = (toMs - fromMs) / 1000 / stepsMax;
  return steps.find((step) => step >= leastSeconds) ?? Math.ceil(leastSeconds / 86_400) * 86_400;
}

export const hourSeconds = 3600;

/** The same, but in whole hours for a long range. */
export const fittedStep = (range: RangeMs, stepsMax: number): number =>
  Math.max(finestStep(range, stepsMax), isLongRange(range) ? hourSeconds : 0);

/** The pages of services send a dozen counts, so their steps are whole hours from a range of a day on. */
export const overviewStep = ({ fromMs, toMs }: RangeMs, stepSeconds: number): number =>
  Math.max(stepSeconds, toMs - fromMs > 22 * hourSeconds * 1000 ? hourSeconds : 0);

/** The parameters for steps up to the end of a range. Steps of whole hours in a long range end at its last whole hour. */
export function stepsUpToEnd(range: RangeMs, step: number): { start: number; end: number; step: number } {
  const { start, end: last } = secondsOf(range);
  const end = isLongRange(range) && step % hourSeconds === 0 ? last - (last % hourSeconds) : last;
  return { start: end - Math.floor((end - start) / step) * step, end, step };
}

/** Moves a time by a number of units. Days and longer units keep the time of day. */
function moved(ms: number, count: number, unit: string): number {
  if (count === 0) return ms;
  const unitMs = unitsMs[unit];
  if (unitMs) return unitMs < dayMs ? ms + count * unitMs : instantOf(wallOf(ms) + count * unitMs);
  const date = new Date(wallOf(ms));
  const day = date.getUTCDate();
  date.setUTCMonth(date.getUTCMonth() + count * unitsMonths[unit]!);
  return instantOf(date.getUTCDate() === day ? date.getTime() : date.setUTCDate(0));
}

/** The start of the unit that contains a time, or of the next one. */
function startOf(ms: number, unit: string, isNext: boolean): number {
  const date = new Date(wallOf(ms));
  const months = unitsMonths[unit];
  if (months) {
    const monthsPast = (date.getUTCMonth() + 12 - (unit.startsWith('f') ? clock.fiscalStartMonth : 0)) % months;
    return instantOf(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() - monthsPast + (isNext ? months : 0)));
  }
  const unitMs = unitsMs[unit]!;
  const daysPast = unit === 'w' ? (date.getUTCDay() + 7 - clock.weekStartDay) % 7 : 0;
  const changeMs = (isNext ? unitMs : 0) - daysPast * dayMs - (+date % Math.min(unitMs, dayMs));
  return unitMs < dayMs ? ms + changeMs : instantOf(+date + changeMs);
}

/** Applies steps such as `-1d/d` to a time. The end of a range is rounded up. NaN if they are malformed. */
export function withDateMath(startMs: number, steps: string, isEnd: boolean): number {
  if (!/^(?:[+-]\d{1,8}[smhdwMQy]|\/(?:[smhdwM]|f?[Qy])){0,8}$/.test(steps)) return Number.NaN;
  let ms = startMs;
  for (const [, count, unit] of steps.matchAll(/([+-]\d+|\/)(f?\w)/g))
    ms = count === '/' ? startOf(ms, unit!, isEnd) - Number(isEnd) : moved(ms, Number(count), unit!);
  return Math.max(0, ms);
}

/** Reads Grafana's relative times, such as `now-15m` and `now-1d/d`, Unix time in milliseconds or a date. NaN for anything else. */
function timeOf(text: string, nowMs: number, isEnd: boolean): number {
  if (text.startsWith('now')) return withDateMath(nowMs, text.slice(3), isEnd);
  if (/^\d{1,13}$/.test(text)) return Number(text);
  if (/^\d{4}-\d\d-\d\d[T ][\d:.]+$/.test(text)) return instantOf(Date.parse(`${text.replace(' ', 'T')}Z`));
  // Date.parse finds a date in nearly any string, such as the year 2001 in `last 1`.
  return /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN;
}

/** The range that a URL names. An invalid one gives undefined. */
export function parseRange(from: string, to: string, nowMs: number, stepsMax = 80): ViewRangeMs | undefined {
  const [fromMs, toMs] = [timeOf(from, nowMs, false), timeOf(to, nowMs, true)];
  if (!(fromMs >= 0 && fromMs < toMs)) return undefined;
  return { fromMs, toMs, stepSeconds: fittedStep({ fromMs, toMs }, stepsMax) };
}

/** The range as the parameters `start` and `end`, in whole seconds. */
export const secondsOf = ({ fromMs, toMs }: Pick<ViewRangeMs, 'fromMs' | 'toMs'>): { start: number; end: number } => ({
  start: Math.floor(fromMs / 1000),
  end: Math.ceil(toMs / 1000),
});
