// Numbers, durations and sizes in labels and queries. Clients see Go's texts for invalid ones in `__error_details__`.
import { nsPerUnit } from '@signaldb/codecs/duration';
import { parseDurationMs } from '@signaldb/query-kit/time';
import { quote } from './quote.ts';

/** What a label's value is converted to. Durations are in nanoseconds. */
export type Unit = 'number' | 'duration' | 'bytes';

const decimal = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/;
const hexadecimal = /^([-+]?)0x([\da-f]*)(?:\.([\da-f]*))?p([-+]?\d+)$/i;

/** Parses a number like Go's `ParseFloat`: decimal, hexadecimal with an exponent, `Inf` or `NaN`. */
export function parseNumber(text: string): number | undefined {
  if (decimal.test(text)) {
    const value = Number(text);
    return Number.isFinite(value) ? value : undefined;
  }
  if (/^[-+]?inf(?:inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  if (/^nan$/i.test(text)) return NaN;
  if (text.includes('_'))
    return /(?<![\da-fx])_|_(?![\da-f])|^[^x]*(?:e_|_e)/i.test(text)
      ? undefined
      : parseNumber(text.replaceAll('_', ''));
  const [, sign, whole, fraction = '', exponent] = hexadecimal.exec(text) ?? [];
  if (whole === undefined || whole + fraction === '') return undefined;
  const size = Number.parseInt(whole + fraction, 16) * 2 ** (Number(exponent) - 4 * fraction.length);
  return Number.isFinite(size) ? (sign === '-' ? -size : size) : undefined;
}

function readNumber(text: string): number | string {
  const reason = () => (decimal.test(text) ? 'value out of range' : 'invalid syntax');
  return parseNumber(text) ?? `strconv.ParseFloat: parsing ${quote(text)}: ${reason()}`;
}

/** Go has no units beyond hours. */
const nsOfUnit = new Map(Object.entries(nsPerUnit).filter(([, ns]) => ns <= nsPerUnit.h));
const durationPart = /(\d*)(?:\.(\d*))?([^\d.]*)/y;

const quoteBytes = (text: string): string =>
  `"${Buffer.from(text)
    .toString('latin1')
    .replace(/["\\]/g, '\\$&')
    .replace(/[^ -\x7f]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`;

function readDuration(text: string): number | string {
  const first = text[0] === '-' || text[0] === '+' ? 1 : 0;
  if (text.length === first + 1 && text[first] === '0') return 0;
  let ns = 0;
  durationPart.lastIndex = first;
  do {
    const [, whole, fraction = '', unit] = durationPart.exec(text)!;
    if (whole === '' && fraction === '') return `time: invalid duration ${quoteBytes(text)}`;
    if (unit === '') return `time: missing unit in duration ${quoteBytes(text)}`;
    const size = nsOfUnit.get(unit!);
    if (size === undefined) return `time: unknown unit ${quoteBytes(unit!)} in duration ${quoteBytes(text)}`;
    const digits = fraction.slice(0, 18);
    ns += Number(whole) * size + Math.trunc(Number(digits) * (size / 10 ** digits.length));
    if (ns > 2 ** 63) return `time: invalid duration ${quoteBytes(text)}`;
  } while (durationPart.lastIndex < text.length);
  return text[0] === '-' ? 0 - ns : ns;
}

function readBytes(text: string): number | string {
  const digits = /^[\d.,]*/.exec(text)![0];
  const count = readNumber(digits.replaceAll(',', ''));
  if (typeof count === 'string') return count;
  const unit = text.slice(digits.length).trim().toLowerCase();
  const match = /^(?:([kmgtpe])(i?))?b?$/.exec(unit);
  if (!match) return `unhandled size name: ${unit}`;
  const bytes = count * (match[2] ? 1024 : 1000) ** (match[1] ? 'kmgtpe'.indexOf(match[1]) + 1 : 0);
  return bytes >= 2 ** 64 ? `too large: ${text}` : Math.trunc(bytes);
}

/** For each unit, a function that returns the number in a text, or the reason why there is none. */
export const unitReaders: Readonly<Record<Unit, (text: string) => number | string>> = {
  number: readNumber,
  duration: readDuration,
  bytes: readBytes,
};

/** Converts nanoseconds to seconds. The whole seconds are exact. */
export const secondsOf = (ns: number): number => Math.trunc(ns / 1e9) + (ns % 1e9) / 1e9;

/** Parses a duration in Go's syntax, such as `1m30.5s`, to seconds. */
export function parseGoDuration(text: string): number | undefined {
  const ns = readDuration(text);
  return typeof ns === 'number' ? secondsOf(ns) : undefined;
}

/** Parses a size such as `5 MiB` or `3k` to bytes. */
export function parseBytes(text: string): number | undefined {
  const bytes = readBytes(text);
  return typeof bytes === 'number' ? bytes : undefined;
}

/** Parses a duration in Prometheus' syntax, such as `1d12h`, to milliseconds. */
export const parseDuration = (text: string): number | undefined => (text === '0' ? 0 : parseDurationMs(text));

/** Writes a duration as Go does, such as `1h0m0s` or `1.5ms`. */
export function formatGoDuration(ns: bigint): string {
  if (ns <= 0n) return ns === 0n ? '0s' : `-${formatGoDuration(-ns)}`;
  const scaled = (value: bigint, digits: number) => {
    const unit = 10n ** BigInt(digits);
    return `${value / unit}${`.${String(value % unit).padStart(digits, '0')}`.replace(/\.?0*$/, '')}`;
  };
  if (ns < 1000n) return `${ns}ns`;
  if (ns < 1_000_000n) return `${scaled(ns, 3)}µs`;
  if (ns < 1_000_000_000n) return `${scaled(ns, 6)}ms`;
  const minutes = ns / 60_000_000_000n;
  const hours = minutes >= 60n ? `${minutes / 60n}h` : '';
  return `${hours}${minutes > 0n ? `${minutes % 60n}m` : ''}${scaled(ns % 60_000_000_000n, 9)}s`;
}
