// Reads ids, durations, numbers and times in the forms in which people paste them.
import { parseTypedDurationMs } from '@signaldb/codecs/duration';
import { instantOf } from './clock.ts';

/** The id of a trace, or its beginning, as in a `traceparent`, a URL, a UUID, X-Ray's header or `trace_id="…"`. */
export function traceIdIn(pasted: string): { readonly id: string; readonly span?: string } | undefined {
  const text = pasted.toLowerCase().replaceAll('0x', '');
  const [, whole, span] = /\b([0-9a-f]{32})(?:[-:]([0-9a-f]{16}))?\b/.exec(text) ?? [];
  if (whole) return { id: whole, ...(span && { span }) };
  const dashed = /\b[0-9a-f]{8}(?:(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|-[0-9a-f]{24})\b/.exec(text)?.[0];
  const id = dashed?.replaceAll('-', '') ?? /^(?:[\w."' -]*[:=])?[\s"']*([0-9a-f]{6,31})[\s"',.…]*$/.exec(text)?.[1];
  return id === undefined ? undefined : { id };
}

const number = String.raw`(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?`;

/** A comma before three digits groups them, and any other is a decimal point. */
const withPlainNumbers = (text: string): string =>
  text
    .replace(/(?<=[1-9]\d{0,2}),(?=\d{3}\b|\d{3}\D)/g, '')
    .replace(',', '.')
    .trim();

/** The milliseconds of `2 min` or `1m30s`. NaN for anything else, also for a number without a unit. */
const durationMs = (text: string): number => parseTypedDurationMs(text.toLowerCase()) ?? Number.NaN;

function splitOperator(pasted: string): [operator: string | undefined, rest: string] {
  const text = pasted.replace('≥', '>=').replace('≤', '<=');
  const [, operator, rest = ''] = /^\s*(?:duration\s*)?([<>]=?)?(.*)$/s.exec(text) ?? [];
  return [operator, withPlainNumbers(rest)];
}

/** The TraceQL for `250`, which is milliseconds, `2 min`, `>1s`, `< 1 ms` or `1s-2s`. Undefined for anything else. */
export function durationCondition(pasted: string): string | undefined {
  const [operator = '>=', rest] = splitOperator(pasted);
  const ends = rest.split(/\s*(?:-|–|\.\.)\s*/);
  const unit = /[a-zµμ]*$/i.exec(rest)![0] || 'ms';
  const msOfEnds = ends.map((end) => durationMs(/\d$/.test(end) ? end + unit : end));
  if (ends.length > 2 || !msOfEnds.every((ms) => ms < 1e12)) return undefined;
  return msOfEnds.map((ms, i) => `duration ${i === 0 ? operator : '<='} ${+ms.toFixed(6)}ms`).join(' && ');
}

const factors = new Map([
  ['', 1],
  ['%', 0.01],
  ...[...'kMGT'].map((prefix, i) => [prefix, 1000 ** (i + 1)] as const),
  ...['B', 'KiB', 'MiB', 'GiB', 'TiB'].map((unit, i) => [unit, 1024 ** i] as const),
  ...['kB', 'MB', 'GB', 'TB'].map((unit, i) => [unit, 1000 ** (i + 1)] as const),
]);

/** A value as charts write it, such as `5%`, `1.5k/s` or `250 ms`, in its base unit. NaN for anything else. */
export function quantityOf(pasted: string): { readonly operator: string | undefined; readonly value: number } {
  const [operator, rest] = splitOperator(pasted.replace(/\/s\s*$/, ''));
  const [, digits, unit = ''] = new RegExp(`^([+-]?${number})\\s*(.*)$`, 'i').exec(rest) ?? [];
  const value = factors.has(unit) ? Number(digits) * factors.get(unit)! : durationMs(rest) / 1000;
  return { operator, value: +value.toPrecision(15) };
}

/** A time as the URL has it, from `now-2h`, Unix time in any unit, or a date. A date without a zone is in UTC with `Z`, or else in that of `clock`. */
export function timeParameter(pasted: string, zone: 'Z' | ''): string {
  const text = pasted.trim().replace(/^["'[]|["'\]]$/g, '');
  if (text.startsWith('now')) return text.replaceAll(' ', '');
  if (/^\d{10}(\.\d+)?$/.test(text)) return String(Math.round(Number(text) * 1000));
  if (/^\d{13,19}$/.test(text)) return text.slice(0, 13);
  const [, day, time = '00:00', own] = /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.,]+))?\s*(Z|UTC|[+-][\d:]+)?$/.exec(text) ?? [];
  const parsedMs = Date.parse(`${day}T${time.replace(',', '.')}${own?.replace('UTC', 'Z') ?? 'Z'}`);
  const ms = own || zone ? parsedMs : instantOf(parsedMs);
  return day && ms >= 0 ? String(ms) : '';
}
