import { durationMs, interpolate, type Panel, type RangeMs, type Request, type Scope } from '@signaldb/dashboards';
import { offsetMs } from '../../../model/clock.ts';
import { lengthName, rangeName, type ShownRange, type WrittenRange } from '../../../model/range-choices.ts';
import { parseRange, withDateMath } from '../../../model/time-range.ts';

function relativeRange(text: string): WrittenRange {
  if (text.startsWith('+')) return { from: 'now', to: `now${text}` };
  return { from: text.startsWith('now') ? text : `now-${text}`, to: 'now' };
}

function shiftName(own: WrittenRange | undefined, shift: string): string {
  const [length = '', unit] = shift.split('/');
  const whole = own?.from === `now/${unit}` && rangeName({ from: `now-${shift}`, to: `now-${shift}` });
  if (whole) return whole;
  const rounding = lengthName(`2${unit}`)?.replace('2', 'whole');
  const parts = [own && ownName(own), !/^0\D/.test(length) && `${lengthName(length) ?? length} earlier`, rounding];
  return parts.filter(Boolean).join(', ');
}

const ownName = (own: WrittenRange): string => rangeName(own) ?? `${own.from} to ${own.to}`;

/**
 * The range of a panel, and the `note` for its header if that isn't the dashboard's. `timeFrom` replaces a relative
 * range, and `timeShift` moves any range. If one is malformed, the dashboard's range applies and the note says so.
 */
export function panelRange(
  panel: Pick<Panel, 'timeFrom' | 'timeShift' | 'hidesTime'>,
  scope: Scope,
  shown: ShownRange,
): { range: RangeMs; note: string } {
  const expand = (text: string) => interpolate(text, scope).replaceAll(' ', '');
  const [from, shift] = [expand(panel.timeFrom), expand(panel.timeShift)];
  const own = from && shown.from.startsWith('now') ? relativeRange(from) : undefined;
  const unshifted = own ? parseRange(own.from, own.to, shown.nowMs) : shown.range;
  if (!unshifted) return { range: shown.range, note: `Invalid relative time "${from}"` };
  // Each part of `1h30m` is a step back.
  const steps = shift && `-${shift.replace(/(?<=[a-zA-Z])(?=\d)/g, '-')}`;
  const range = {
    fromMs: withDateMath(unshifted.fromMs, steps, false),
    toMs: withDateMath(unshifted.toMs, steps, true),
  };
  if (!(range.fromMs < range.toMs)) return { range: shown.range, note: `Invalid time shift "${shift}"` };
  if (panel.hidesTime) return { range, note: '' };
  return { range, note: shift ? shiftName(own, shift) : own ? ownName(own) : '' };
}

/**
 * A request's steps, in seconds. They lie on multiples of their length in wall time, so that a chart keeps its shape
 * when it is refreshed, and a step of a day ends at midnight. Steps of some hours end at whole hours of UTC, as roll-ups do.
 */
export function stepsOf({ fromMs, toMs, stepMs, language }: Pick<Request, 'fromMs' | 'toMs' | 'stepMs' | 'language'>) {
  const unitMs = stepMs % 3_600_000 === 0 && stepMs < 86_400_000 ? 3_600_000 : 1;
  const aheadMs = Math.floor(offsetMs(toMs) / unitMs) * unitMs;
  const [first, last] = [Math.floor((fromMs + aheadMs) / stepMs), (toMs + aheadMs) / stepMs];
  const secondsAt = (index: number) => (index * stepMs - aheadMs) / 1000;
  // LogQL counts the lines before each step, so its steps lie after the ends of the range.
  const [start, end] = language === 'logql' ? [first + 1, Math.ceil(last)] : [first, Math.floor(last)];
  return { start: secondsAt(start), end: secondsAt(end), step: stepMs / 1000 };
}

/**
 * The time of an instant query. A range such as "Today" ends in the future, where no series has a value, so the present
 * stands for its end. A window that spans about the whole range keeps that end, because it counts within the range.
 */
export function instantMsOf({ fromMs, toMs, text }: Pick<Request, 'fromMs' | 'toMs' | 'text'>, nowMs: number): number {
  const windowsMs = [...text.matchAll(/\[(\d\w{0,20})[\]:]/g)].map(([, length]) => durationMs(length!));
  return nowMs < fromMs || windowsMs.some((ms) => Math.abs(ms / (toMs - fromMs) - 1) < 0.1)
    ? toMs
    : Math.min(toMs, nowMs);
}
