// Times, and Go's layouts for writing and reading them (https://pkg.go.dev/time#pkg-constants). Local time is UTC.

import { nsPerSecond } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';

export const months = 'January February March April May June July August September October November December'.split(
  ' ',
);
export const weekdays = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** Divides, and rounds down. */
export const floorDivide = (a: bigint, b: bigint): bigint => a / b - (a % b < 0n ? 1n : 0n);

/** An instant, and the zone in which it is shown. */
export class Time {
  readonly ns: bigint;
  readonly offsetSeconds: number;
  /** An abbreviation such as `UTC`. Empty if only the offset is known. */
  readonly zone: string;

  constructor(ns: bigint, offsetSeconds = 0, zone = 'UTC') {
    this.ns = ns;
    this.offsetSeconds = offsetSeconds;
    this.zone = zone;
  }

  /** A date whose UTC fields are the fields in the zone. */
  get clock(): Date {
    return new Date((Number(floorDivide(this.ns, nsPerSecond)) + this.offsetSeconds) * 1000);
  }

  get nanosecond(): number {
    return Number(this.ns - floorDivide(this.ns, nsPerSecond) * nsPerSecond);
  }

  get yearDay(): number {
    const { clock } = this;
    return Math.floor((clock.getTime() - dayMs(clock.getUTCFullYear(), 1, 1)) / 86_400_000) + 1;
  }
}

/** The start of a day in milliseconds since 1970. */
export const dayMs = (year: number, month: number, day: number): number =>
  new Date(0).setUTCFullYear(year, month - 1, day);

/** The time that Go returns for a text that it can't read. */
export const zeroTime = new Time(BigInt(dayMs(1, 1, 1)) * 1_000_000n);

const elements =
  /(January|Jan(?![a-z])|Monday|Mon(?![a-z])|MST|2006|002|0[1-6]|15|__2|_2(?!006)|[1-5]|PM|pm|[-Z]07(?::00:00|0000|:00|00)?|[.,](?:0+|9+)(?!\d))/;

const pad = (value: number, digits: number, filler = '0'): string => String(value).padStart(digits, filler);

function formatOffset(seconds: number, element: string): string {
  if (seconds === 0 && element[0] === 'Z') return 'Z';
  const size = Math.abs(seconds);
  const parts = [Math.floor(size / 3600), Math.floor(size / 60) % 60, size % 60];
  return (seconds < 0 ? '-' : '+') + element.slice(1).replace(/\d\d/g, () => pad(parts.shift()!, 2));
}

const writers: Readonly<Record<string, (clock: Date, time: Time) => string>> = {
  January: (clock) => months[clock.getUTCMonth()]!,
  Jan: (clock) => months[clock.getUTCMonth()]!.slice(0, 3),
  Monday: (clock) => weekdays[clock.getUTCDay()]!,
  Mon: (clock) => weekdays[clock.getUTCDay()]!.slice(0, 3),
  MST: (_, time) => time.zone || formatOffset(time.offsetSeconds, '-0700'),
  2006: (clock) => pad(clock.getUTCFullYear(), 4),
  '06': (clock) => pad(clock.getUTCFullYear() % 100, 2),
  '002': (_, time) => pad(time.yearDay, 3),
  __2: (_, time) => pad(time.yearDay, 3, ' '),
  _2: (clock) => pad(clock.getUTCDate(), 2, ' '),
  15: (clock) => pad(clock.getUTCHours(), 2),
  PM: (clock) => (clock.getUTCHours() < 12 ? 'AM' : 'PM'),
  pm: (clock) => (clock.getUTCHours() < 12 ? 'am' : 'pm'),
};

function formatElement(time: Time, clock: Date, element: string): string {
  if (Object.hasOwn(writers, element)) return writers[element]!(clock, time);
  if (element[0] === '-' || element[0] === 'Z') return formatOffset(time.offsetSeconds, element);
  if (element[0] === '.' || element[0] === ',') {
    const fraction = element[0] + pad(time.nanosecond, 9).slice(0, element.length - 1);
    return element[1] === '9' ? fraction.replace(/[.,]?0*$/, '') : fraction;
  }
  const fields = [
    clock.getUTCMonth() + 1,
    clock.getUTCDate(),
    clock.getUTCHours() % 12 || 12,
    clock.getUTCMinutes(),
    clock.getUTCSeconds(),
  ];
  return pad(fields[Number(element) - 1]!, element.length);
}

/** Writes a time in a layout such as `2006-01-02T15:04:05Z07:00`. */
export function formatTime(time: Time, layout: string): string {
  const { clock } = time;
  return layout
    .split(elements)
    .map((part, i) => (i % 2 === 0 ? part : formatElement(time, clock, part)))
    .join('');
}

const zoneFormats = new Cache<readonly Intl.DateTimeFormat[]>({ entriesMax: 64 });

/** Formats that give the offset of a zone and its abbreviations. There are none for UTC and for unknown zones. */
function formatsOf(timeZone: string): readonly Intl.DateTimeFormat[] {
  let formats = zoneFormats.get(timeZone);
  if (formats) return formats;
  try {
    const names = ['en-US', 'en-GB', 'en-IN', 'en-AU', 'ja-JP'].map(
      (locale) => new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'short' }),
    );
    formats = [new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' }), ...names];
  } catch {
    formats = [];
  }
  zoneFormats.set(timeZone.slice(0, 64), formats);
  return formats;
}

function zoneAt(location: string, ms: number): { offsetSeconds: number; zone: string } {
  const formats = ['', 'UTC', 'Local'].includes(location) ? [] : formatsOf(location);
  const [offset, ...names] = formats.map(
    (format) => format.formatToParts(ms).find(({ type }) => type === 'timeZoneName')!.value,
  );
  if (offset === undefined) return { offsetSeconds: 0, zone: 'UTC' };
  return {
    offsetSeconds: readOffset(offset.slice(3)),
    zone: names.find((name) => /^[A-Z]+$/.test(name)) ?? offset.slice(3).replace(/:(?:00)?/, ''),
  };
}

function readOffset(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = (text.match(/\d\d/g) ?? []).map(Number);
  return (text[0] === '-' ? -1 : 1) * (hours * 3600 + minutes * 60 + seconds) + 0;
}

const namesOf = (names: readonly string[], length?: number) => names.map((name) => name.slice(0, length)).join('|');

/** For each element of a layout, the field that it sets and its syntax. */
const readers = new Map<string, readonly [string, RegExp]>(
  Object.entries({
    January: ['monthName', namesOf(months)],
    Jan: ['monthName', namesOf(months, 3)],
    Monday: ['weekday', namesOf(weekdays)],
    Mon: ['weekday', namesOf(weekdays, 3)],
    MST: ['zone', 'GMT[-+]\\d\\d?|[A-Z]{3,4}T|[A-Z]{3}|[-+]\\d\\d'],
    2006: ['year', '\\d{4}'],
    '06': ['shortYear', '\\d\\d'],
    '01': ['month', '\\d\\d'],
    1: ['month', '\\d\\d?'],
    '02': ['day', '\\d\\d'],
    2: ['day', '\\d\\d?'],
    _2: ['day', ' ?\\d\\d?'],
    '002': ['yearDay', '\\d{3}'],
    __2: ['yearDay', ' {0,2}\\d{1,3}'],
    15: ['hour', '\\d\\d?'],
    '03': ['shortHour', '\\d\\d'],
    3: ['shortHour', '\\d\\d?'],
    '04': ['minute', '\\d\\d'],
    4: ['minute', '\\d\\d?'],
    '05': ['second', '\\d\\d'],
    5: ['second', '\\d\\d?'],
    PM: ['half', '[AP]M'],
    pm: ['half', '[ap]m'],
  }).map(([element, [field, syntax]]) => [
    element,
    [field!, new RegExp(`^(?:${syntax})`, /^(Jan|Mon)/.test(element) ? 'i' : '')],
  ]),
);

function readerOf(element: string): readonly [string, RegExp] {
  if (element[0] === '-' || element[0] === 'Z')
    return [
      'offset',
      new RegExp(`^(?:${element[0] === 'Z' ? 'Z|' : ''}[-+]${element.slice(1).replace(/\d/g, '\\d')})`),
    ];
  if (element[0] !== '.' && element[0] !== ',') return readers.get(element)!;
  return ['fraction', element[1] === '9' ? /^(?:[.,]\d+)?/ : new RegExp(`^[.,]\\d{${element.length - 1}}`)];
}

function readFields(layout: string, text: string): Record<string, string | undefined> | undefined {
  const fields: Record<string, string> = {};
  const parts = layout.split(elements);
  let rest = text;
  for (const [i, part] of parts.entries()) {
    if (i % 2 === 0) {
      for (const piece of part.match(/ +|[^ ]+/g) ?? []) {
        const isSpace = piece[0] === ' ';
        if (isSpace ? rest !== '' && rest[0] !== ' ' : !rest.startsWith(piece)) return undefined;
        rest = isSpace ? rest.replace(/^ +/, '') : rest.slice(piece.length);
      }
      continue;
    }
    const [field, syntax] = readerOf(part);
    const found = syntax.exec(rest)?.[0];
    if (found === undefined) return undefined;
    fields[field] = found;
    rest = rest.slice(found.length);
    // Seconds may have a fraction that the layout doesn't mention.
    if (field !== 'second' || /^[.,]/.test(parts[i + 2] ?? '')) continue;
    fields.fraction = /^[.,]\d+/.exec(rest)?.[0] ?? '';
    rest = rest.slice(fields.fraction.length);
  }
  return rest === '' ? fields : undefined;
}

/** Reads a time. A text without an offset is in the given zone of the IANA database. Returns `zeroTime` if it can't. */
export function parseTime(layout: string, text: string, location: string): Time {
  const fields = readFields(layout, text);
  if (!fields) return zeroTime;
  const { shortYear, monthName, shortHour, half, yearDay, fraction = '', offset, zone } = fields;
  const year = shortYear ? Number(shortYear) + (Number(shortYear) >= 69 ? 1900 : 2000) : Number(fields.year ?? 0);
  const month = monthName
    ? months.findIndex((name) => name.toLowerCase().startsWith(monthName.toLowerCase())) + 1
    : Number(fields.month ?? 1);
  const [day, minute, second] = [Number(fields.day ?? 1), Number(fields.minute ?? 0), Number(fields.second ?? 0)];
  let hour = Number(fields.hour ?? shortHour ?? 0);
  const date = new Date(yearDay ? dayMs(year, 1, Number(yearDay)) : dayMs(year, month, day));
  const isDay = date.getUTCFullYear() === year && (yearDay !== undefined || date.getUTCMonth() === month - 1);
  if (!isDay || hour > (shortHour ? 12 : 23) || minute > 59 || second > 59) return zeroTime;
  if (half && hour <= 12) hour = (hour % 12) + (half.toUpperCase() === 'PM' ? 12 : 0);
  const clockMs = date.getTime() + ((hour * 60 + minute) * 60 + second) * 1000;
  const at = (offsetSeconds: number, name: string) =>
    new Time(
      BigInt(clockMs / 1000 - offsetSeconds) * nsPerSecond + BigInt(fraction.slice(1, 10).padEnd(9, '0')),
      offsetSeconds,
      name,
    );
  if (offset === 'Z' || (zone === 'UTC' && !offset)) return at(0, 'UTC');
  const local = zoneAt(location, clockMs - zoneAt(location, clockMs).offsetSeconds * 1000);
  if (offset) return at(readOffset(offset), readOffset(offset) === local.offsetSeconds ? local.zone : (zone ?? ''));
  return zone && zone !== local.zone ? at(0, zone) : at(local.offsetSeconds, local.zone);
}
