import { nsPerSecond } from '@signaldb/query-kit/time';
import { secondsOf } from '../values/units.ts';
import { dayMs, floorDivide, formatTime, parseTime, Time, zeroTime } from './time.ts';
import { define, Integer, show, TemplateFailure, type TemplateFunction, type Value } from './value.ts';

/** The unit of a time since 1970 in nanoseconds, by its number of digits. */
const nsByDigits: Readonly<Record<number, bigint>> = {
  5: 86_400n * nsPerSecond,
  10: nsPerSecond,
  13: 1_000_000n,
  16: 1000n,
  19: 1n,
};

function unixToTime(text: string): Time {
  const isInteger = /^[-+]?\d+$/.test(text);
  if (!isInteger || text.length > 20 || BigInt.asIntN(64, BigInt(text)) !== BigInt(text))
    throw new TemplateFailure(
      `unable to parse time '${text}': strconv.ParseInt: parsing "${text}": ${isInteger ? 'value out of range' : 'invalid syntax'}`,
    );
  const unit = nsByDigits[text.length];
  if (unit === undefined) throw new TemplateFailure(`unable to parse time '${text}': %!w(<nil>)`);
  return new Time(BigInt(text) * unit);
}

/** Looking up a time zone takes about as long as copying this many characters. */
const zoneWork = 20_000;

const since1970 = ({ ns }: Time, unit: bigint): Integer => new Integer(floorDivide(ns, unit), 'int64');

/** The functions for dates and times. */
export const timeFunctions: Readonly<Record<string, TemplateFunction>> = {
  __timestamp__: define('', (context) => new Time(context.timeNs())),
  now: define('', ({ nowNs }) => new Time(nowNs)),
  date: define('sa', ({ nowNs }, layout: string, date: Value) => {
    const ns = date instanceof Time ? date.ns : date instanceof Integer ? date.value * nsPerSecond : nowNs;
    return formatTime(new Time(ns), layout);
  }),
  toDate: define('ss', (_, layout: string, text: string) => parseTime(layout, text, 'UTC')),
  toDateInZone: define('sss', (context, layout: string, zone: string, text: string) => {
    context.spend(zoneWork);
    return parseTime(layout, text, zone);
  }),
  unixEpoch: define('t', (_, time: Time) => show(since1970(time, nsPerSecond))),
  unixEpochMillis: define('t', (_, time: Time) => show(since1970(time, 1_000_000n))),
  unixEpochNanos: define('t', (_, time: Time) => show(since1970(time, 1n))),
  unixToTime: define('s', (_, text: string) => unixToTime(text)),
};

function timeMethods(time: Time): Record<string, TemplateFunction> {
  const get = (value: () => Value) => define('', value);
  const field = (value: number, type?: Integer['type']) => get(() => new Integer(value || 0, type));
  const moved = (ns: bigint) => new Time(time.ns + ns, time.offsetSeconds, time.zone);
  const excess = ({ value }: Integer) => (value > 0n ? (time.ns - zeroTime.ns) % value : 0n);
  const { clock } = time;
  const [year, month, day] = [clock.getUTCFullYear(), clock.getUTCMonth() + 1, clock.getUTCDate()];
  return {
    Unix: get(() => since1970(time, nsPerSecond)),
    UnixMilli: get(() => since1970(time, 1_000_000n)),
    UnixMicro: get(() => since1970(time, 1000n)),
    UnixNano: get(() => since1970(time, 1n)),
    UTC: get(() => new Time(time.ns)),
    Local: get(() => new Time(time.ns)),
    String: get(() => show(time)),
    IsZero: get(() => time.ns === zeroTime.ns),
    Year: field(year),
    Month: field(month, 'time.Month'),
    Day: field(day),
    YearDay: field(time.yearDay),
    Weekday: field(clock.getUTCDay(), 'time.Weekday'),
    Hour: field(clock.getUTCHours()),
    Minute: field(clock.getUTCMinutes()),
    Second: field(clock.getUTCSeconds()),
    Nanosecond: field(time.nanosecond),
    Format: define('s', (_, layout: string) => formatTime(time, layout)),
    Add: define('d', (_, { value }: Integer) => moved(value)),
    AddDate: define('iii', (_, years: number, months: number, days: number) =>
      moved(BigInt(dayMs(year + years, month + months, day + days) - dayMs(year, month, day) || 0) * 1_000_000n),
    ),
    Truncate: define('d', (_, unit: Integer) => moved(-excess(unit))),
    Round: define('d', (_, unit: Integer) =>
      moved((unit.value > 0n && 2n * excess(unit) >= unit.value ? unit.value : 0n) - excess(unit)),
    ),
    Sub: define('t', (_, { ns }: Time) => new Integer(time.ns - ns, 'time.Duration')),
    Before: define('t', (_, { ns }: Time) => time.ns < ns),
    After: define('t', (_, { ns }: Time) => time.ns > ns),
    Equal: define('t', (_, { ns }: Time) => time.ns === ns),
  };
}

const durationMethods = (ns: bigint): Record<string, TemplateFunction> => ({
  Hours: define('', () => Number(ns) / 3600e9),
  Minutes: define('', () => Number(ns) / 60e9),
  Seconds: define('', () => secondsOf(Number(ns))),
  Milliseconds: define('', () => new Integer(ns / 1_000_000n, 'int64')),
  Microseconds: define('', () => new Integer(ns / 1000n, 'int64')),
  Nanoseconds: define('', () => new Integer(ns, 'int64')),
});

/** A method of a time or a duration, as in `__timestamp__.Unix`. */
export function methodOf(value: Value, name: string): TemplateFunction | undefined {
  const isNamed = value instanceof Integer && value.type.startsWith('time.');
  if (isNamed && name === 'String') return define('', () => show(value));
  const methods =
    value instanceof Time
      ? timeMethods(value)
      : isNamed && value.type === 'time.Duration'
        ? durationMethods(value.value)
        : {};
  return Object.hasOwn(methods, name) ? methods[name] : undefined;
}
