// The functions that write numbers for people.
import { parseNumber } from '@signaldb/logql';
import {
  type Context,
  define,
  Integer,
  printf,
  TemplateFailure,
  type TemplateFunction,
  Time,
  typeOf,
  type Value,
} from '@signaldb/logql/template';

function toNumber(value: Value): number {
  if (typeof value === 'number') return value;
  if (value instanceof Integer) return Number(value.value) / (value.type === 'time.Duration' ? 1e9 : 1);
  if (typeof value !== 'string') throw new TemplateFailure(`can't convert ${typeOf(value)} to float`);
  const number = parseNumber(value);
  if (number !== undefined) return number;
  throw new TemplateFailure(`strconv.ParseFloat: parsing ${JSON.stringify(value)}: invalid syntax`);
}

/** A number and the unit that follows its four significant digits, or a finished string. */
type Scaled = readonly [number, string] | string;

function scaledDown(value: number, base: number, prefixes: readonly string[]): Scaled {
  let steps = 0;
  for (; steps < prefixes.length && Math.abs(value) >= base; steps++) value /= base;
  return [value, prefixes[steps - 1] ?? ''];
}

function scaledUp(value: number, unit: string): Scaled {
  const prefixes = 'munpfazy';
  let steps = 0;
  for (; steps < prefixes.length && value !== 0 && Math.abs(value) < 1; steps++) value *= 1000;
  return [value, (prefixes[steps - 1] ?? '') + unit];
}

function duration(seconds: number): Scaled {
  if (Math.abs(seconds) < 60) return scaledUp(seconds, 's');
  const whole = BigInt(Math.trunc(Math.abs(seconds)));
  const parts = [whole / 86_400n, (whole / 3600n) % 24n, (whole / 60n) % 60n, whole % 60n];
  const written = parts.map((part, i) => `${part}${'dhms'[i]}`).slice(parts.findIndex((part) => part > 0n));
  return (seconds < 0 ? '-' : '') + written.join(' ');
}

function timeOf(seconds: number): Time {
  if (!Number.isFinite(seconds)) throw new TemplateFailure('value is NaN or Inf');
  if (Math.abs(seconds * 1e9) >= 2 ** 63)
    throw new TemplateFailure(`${seconds} cannot be represented as a nanoseconds timestamp since it overflows int64`);
  return new Time((BigInt(Math.trunc(seconds * 1e9)) / 1_000_000n) * 1_000_000n);
}

const fourDigits = (context: Context, scaled: Scaled): string =>
  typeof scaled === 'string' ? scaled : printf(context, '%.4g%s', scaled);

/** NaN and the infinities are written without a unit. */
const ofFinite = (write: (value: number, context: Context) => Scaled): TemplateFunction =>
  define('a', (context, value: Value) => {
    const number = toNumber(value);
    return fourDigits(context, Number.isFinite(number) ? write(number, context) : [number, '']);
  });

export const humanizeFunctions: Readonly<Record<string, TemplateFunction>> = {
  humanize: ofFinite((value) => (Math.abs(value) < 1 ? scaledUp(value, '') : scaledDown(value, 1000, [...'kMGTPEZY']))),
  humanize1024: ofFinite((value) => scaledDown(value, 1024, ['ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei', 'Zi', 'Yi'])),
  humanizeDuration: ofFinite(duration),
  humanizeTimestamp: ofFinite((value, context) => printf(context, '%v', [timeOf(value)])),
  humanizePercentage: define('a', (context, value: Value) => fourDigits(context, [toNumber(value) * 100, '%'])),
  toTime: define('a', (_, value: Value) => timeOf(toNumber(value))),
  toDuration: define('a', (_, value: Value) => {
    const ns = Math.trunc(toNumber(value) * 1e9);
    return new Integer(Math.abs(ns) < 2 ** 63 ? ns : -(2 ** 63), 'time.Duration');
  }),
};
