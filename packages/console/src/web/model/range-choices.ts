// The ranges that the picker offers: those with a name, and the neighbours of the present one.
import { formatCount, formatSecond } from './format.ts';
import { timeParameter } from './pasted.ts';
import { parseRange, type ViewRangeMs, withDateMath } from './time-range.ts';

/** A range as a URL has it. */
export interface WrittenRange {
  readonly from: string;
  readonly to: string;
}

export interface NamedRange extends WrittenRange {
  readonly name: string;
}

/** A range with the times that it stands for at `nowMs`. */
export interface ShownRange extends WrittenRange {
  readonly range: Pick<ViewRangeMs, 'fromMs' | 'toMs'>;
  readonly nowMs: number;
}

const unitNames = { s: 'second', m: 'minute', h: 'hour', d: 'day', w: 'week', M: 'month', Q: 'quarter', y: 'year' };

/** `2h` as "2 hours". Undefined for other forms. */
export function lengthName(length: string): string | undefined {
  const [, count, unit] = /^(\d+)([smhdwMQy])$/.exec(length) ?? [];
  return count && formatCount(Number(count), unitNames[unit as 's']);
}

/** A name such as "Last 30 minutes" or "Yesterday", if the range has one. */
export function rangeName({ from, to }: WrittenRange): string | undefined {
  const length = to === 'now' && from.startsWith('now-') && lengthName(from.slice(4));
  if (length) return `Last ${length.replace(/^1 /, '')}`;
  const [, count = '0', countedUnit, unit] = /^now(?:-(\d+)(\w))?\/([hdwMQy])$/.exec(from) ?? [];
  if (!unit || (countedUnit ?? unit) !== unit) return undefined;
  const name = unitNames[unit as 'h'];
  const [present, previous] = unit === 'd' ? ['Today', 'Yesterday'] : [`This ${name}`, `Previous ${name}`];
  if (to === from) return [present, previous][Number(count)] ?? `${count} ${name}s ago`;
  return to === 'now' && count === '0' ? `${present} so far` : undefined;
}

/** The ranges that are offered unless a dashboard has its own. */
export const presetRanges = (): NamedRange[] =>
  [
    ...['5m', '15m', '30m', '1h', '3h', '6h', '24h', '7d', '30d'].map((length) => ({
      from: `now-${length}`,
      to: 'now',
    })),
    { from: 'now/d', to: 'now' },
    ...['d', 'w', 'M'].flatMap((unit) => [`now/${unit}`, `now-1${unit}/${unit}`]).map((from) => ({ from, to: from })),
  ].map((range) => ({ ...range, name: rangeName(range)! }));

/** `30m` is that long ago, and `03:40` is the last such time up to `latestMs`. Empty if the text is no time. */
function typedTime(typed: string, latestMs: number): string {
  const text = typed.trim().replace(/^now/i, 'now');
  const [, length] = /^-?((?:\d+[smhdwMy])+)(?:ago)?$/.exec(text.replaceAll(' ', '').replace('min', 'm')) ?? [];
  if (length) return `now${length.replace(/\d+/g, '-$&')}`;
  if (!/^\d\d?:\d\d(:\d\d)?$/.test(text)) return timeParameter(text, '');
  const onThatDay = timeParameter(formatSecond(latestMs).slice(0, 11) + text.replace(/^\d:/, '0$&'), '');
  return Number(onThatDay) > latestMs ? String(withDateMath(Number(onThatDay), '-1d', false)) : onThatDay;
}

/** The fields of the picker as a URL has them. Times of day refer to the last day of the shown range. */
export function typedRange(typed: WrittenRange, shownToMs: number, nowMs: number): WrittenRange {
  const range = typedOnDay(typed, withDateMath(shownToMs, '/d', true), nowMs);
  // In the morning, 22:00 to 23:00 is the evening before.
  return Number(range.from) > nowMs ? typedOnDay(typed, nowMs, nowMs) : range;
}

function typedOnDay(typed: WrittenRange, dayEndMs: number, nowMs: number): WrittenRange {
  const to = typedTime(typed.to, dayEndMs);
  return { from: typedTime(typed.from, parseRange('0', to, nowMs)?.toMs ?? dayEndMs), to };
}

/** A range of this length, which ends as near to `toMs` as it can without moving further into the future. */
function endingAt(toMs: number, lengthMs: number, { range, nowMs }: ShownRange): WrittenRange {
  const endMs = Math.round(Math.min(Math.max(toMs, lengthMs), Math.max(nowMs, range.toMs)));
  return { from: String(Math.max(0, endMs - lengthMs)), to: String(endMs) };
}

/** Twice the range, around its middle. One that ends now goes on following the clock. */
export function zoomedOut(shown: ShownRange): WrittenRange {
  const [, count, unit] = /^now-(\d{1,4})([smhdwMQy])$/.exec(shown.from) ?? [];
  if (count && shown.to === 'now') return { from: `now-${2 * Number(count)}${unit}`, to: 'now' };
  const lengthMs = shown.range.toMs - shown.range.fromMs;
  return endingAt(shown.range.toMs + lengthMs / 2, 2 * lengthMs, shown);
}

/** The range moved by half of its length. A whole day, week or month moves to the neighbouring one. */
export function stepped(shown: ShownRange, direction: 1 | -1): WrittenRange {
  const { from, to, range } = shown;
  if (from === to && rangeName(shown)) {
    const [count, unit] = [Number(/\d+/.exec(from) ?? 0) - direction, from.at(-1)];
    const whole = count > 0 ? `now-${count}${unit}/${unit}` : `now/${unit}`;
    return { from: whole, to: whole };
  }
  if (direction > 0 && to === 'now') return { from, to };
  const lengthMs = range.toMs - range.fromMs;
  return endingAt(range.toMs + (direction * lengthMs) / 2, lengthMs, shown);
}
