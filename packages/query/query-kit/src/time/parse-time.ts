// Times and durations as clients and queries write them.
import { parseDurationNs } from '@signaldb/codecs/duration';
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

/** Parses a duration in Prometheus' stricter syntax, whole numbers from years down to `ms`, to milliseconds. */
export function parseDurationMs(text: string): number | undefined {
  const ns = /^(\d+y)?(\d+w)?(\d+d)?(\d+h)?(\d+m)?(\d+s)?(\d+ms)?$/.test(text) ? parseDurationNs(text) : undefined;
  return ns === undefined || ns >= 2n ** 63n ? undefined : Number(ns / nsPerMs);
}
