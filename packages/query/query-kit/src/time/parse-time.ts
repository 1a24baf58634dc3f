// Times and durations as clients and queries write them.
import { nsPerMs, nsPerSecond } from './time-range.ts';

// A plus sign that wasn't escaped in a URL arrives as a space.
const rfc3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:[.,](\d+))?(?:Z|([-+ ])([01]\d|2[0-3]):([0-5]\d))$/;
const decimal = /^([-+]?)(?=\.?\d)(\d{0,30})(?:\.(\d*))?(?:e([-+]?\d\d?))?$/i;

const fractionNs = (digits: string): bigint => BigInt(digits.slice(0, 9).padEnd(9, '0'));

/** Parses a decimal number of seconds, such as `1.5` or `1e9`, to nanoseconds without a rounding error. */
export function parseSeconds(text: string): bigint | undefined {
  const [, sign, whole, fraction = '', exponent = '0'] = decimal.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const nsDigits = Math.max(0, whole.length + Number(exponent) + 9);
  return BigInt(`${sign}0${(whole + fraction).slice(0, nsDigits).padEnd(nsDigits, '0')}`);
}

/** Parses a time in RFC 3339, or Unix time in seconds, to nanoseconds. Undefined for a date that doesn't exist. */
export function parseTime(text: string): bigint | undefined {
  const [, local, fraction = '', sign, hours = '0', minutes = '0'] = rfc3339.exec(text) ?? [];
  if (local === undefined) return parseSeconds(text);
  const date = new Date(`${local}Z`);
  // `Date` moves February 30 into March, and 24:00 into the next day.
  if (!date.toJSON()?.startsWith(local)) return undefined;
  const offsetNs = BigInt(Number(hours) * 3600 + Number(minutes) * 60) * nsPerSecond;
  return BigInt(date.getTime()) * nsPerMs + fractionNs(fraction) + (sign === '-' ? offsetNs : -offsetNs);
}

const [minute, hour, day] = [60e9, 3600e9, 86_400e9];
/** The two µ are the micro sign and the Greek letter. */
const nsPerUnit = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  μs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: minute,
  h: hour,
  d: day,
  w: 7 * day,
  y: 365 * day,
};
const durationPart = /(\d{1,20}(?:\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h|d|w|y)/y;

/** Parses a duration such as `1.5s`, `1h30m` or `7d` to nanoseconds. The units may stand in any order. */
export function parseDurationNs(text: string): bigint | undefined {
  let ns = 0n;
  durationPart.lastIndex = 0;
  do {
    const [, count, unit] = durationPart.exec(text) ?? [];
    if (count === undefined) return undefined;
    const size = nsPerUnit[unit as keyof typeof nsPerUnit];
    ns += count.includes('.') ? BigInt(Math.round(Number(count) * size)) : BigInt(count) * BigInt(size);
  } while (durationPart.lastIndex < text.length);
  return ns;
}

/** Parses a duration in Prometheus' stricter syntax, whole numbers from years down to `ms`, to milliseconds. */
export function parseDurationMs(text: string): number | undefined {
  const ns = /^(\d+y)?(\d+w)?(\d+d)?(\d+h)?(\d+m)?(\d+s)?(\d+ms)?$/.test(text) ? parseDurationNs(text) : undefined;
  return ns === undefined || ns >= 2n ** 63n ? undefined : Number(ns / nsPerMs);
}
