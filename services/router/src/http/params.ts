// Parses the parameters of HTTP requests. Errors name the parameter and the values that it accepts.
import { GrpcError, Status } from '@signaldb/grpc';

export type QueryString = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The beginning of a value, for an error message. */
export const shown = (text: string): string => JSON.stringify(text.slice(0, 100));

/** Refuses the request with the status 400. */
export const refuse = (message: string): never => {
  throw new GrpcError(Status.INVALID_ARGUMENT, message);
};

/** The first value of a parameter. An empty one counts as absent. */
export function one(query: QueryString, name: string): string | undefined {
  const value = query[name];
  return (typeof value === 'string' ? value : value?.[0]) || undefined;
}

/** Parses a whole number and checks its limits. */
export function wholeNumber(
  query: QueryString,
  name: string,
  bounds: { readonly min: number; readonly max: number; readonly default: number },
): number {
  const text = one(query, name);
  if (text === undefined) return bounds.default;
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < bounds.min || value > bounds.max) {
    return refuse(`invalid ${name} ${shown(text)}: a whole number from ${bounds.min} to ${bounds.max}`);
  }
  return value;
}

/** Parses `true` or `false`. The default is false. */
export function flag(query: QueryString, name: string): boolean {
  const text = one(query, name) ?? 'false';
  return text === 'true' || (text !== 'false' && refuse(`invalid ${name} ${shown(text)}: true or false`));
}

/** A range of times in nanoseconds. The end isn't included. */
export interface TimeRange {
  readonly startNs?: bigint;
  readonly endNs?: bigint;
}

/**
 * Parses a time: seconds since 1970, possibly with a fraction; nanoseconds since 1970; or a date and time in the format
 * of RFC 3339.
 */
export function moment(query: QueryString, name: string): bigint | undefined {
  const text = one(query, name);
  if (text === undefined) return undefined;
  const seconds = /^(\d{1,11})(?:\.(\d{0,9})\d*)?$/.exec(text);
  if (seconds) return BigInt(seconds[1]!) * 1_000_000_000n + BigInt((seconds[2] ?? '').padEnd(9, '0'));
  if (/^\d{12,19}$/.test(text)) return BigInt(text);
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  if (!Number.isNaN(ms)) return BigInt(ms) * 1_000_000n;
  return refuse(
    `invalid ${name} ${shown(text)}: seconds or nanoseconds since 1970, or a time such as 2026-01-31T12:00:00Z`,
  );
}

/** A duration such as `15s`, or a number of seconds. */
export function step(query: QueryString, name: string): bigint | undefined {
  const text = one(query, name);
  return text !== undefined && /^(\d{1,9}(\.\d*)?|\.\d+)(e[+-]?0?\d)?$/i.test(text)
    ? BigInt(Math.round(Number(text) * 1e9))
    : duration(query, name);
}

/** Refuses an empty range. */
export function checkRange(range: TimeRange): TimeRange {
  const { startNs, endNs } = range;
  if (startNs !== undefined && endNs !== undefined && startNs >= endNs) {
    refuse(`start (${startNs / 1_000_000_000n}) has to be before end (${endNs / 1_000_000_000n})`);
  }
  return range;
}

/** Converts a range for a ticket. */
export function ticketRange({ startNs, endNs }: TimeRange): { start?: bigint | undefined; end?: bigint | undefined } {
  return { start: startNs, end: endNs };
}

const nsPerUnit: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3, // the micro sign
  μs: 1e3, // the Greek letter
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
  d: 86_400e9,
  w: 7 * 86_400e9,
  y: 365 * 86_400e9,
};

/** A duration such as `1.5s`, `1h30m` or `7d`, in nanoseconds. Only 0 needs no unit. */
export function duration(query: QueryString, name: string): bigint | undefined {
  const text = one(query, name);
  if (text === undefined) return undefined;
  if (text === '0') return 0n;
  const part = /(\d{1,15}(?:\.\d{0,15})?|\.\d{1,15})(ns|us|µs|μs|ms|s|m|h|d|w|y)/y;
  let ns = 0;
  do {
    const [, count, unit] = part.exec(text) ?? [];
    if (unit === undefined) return refuse(`invalid ${name} ${shown(text)}: a duration such as 100ms or 1h30m`);
    ns += Number(count) * nsPerUnit[unit]!;
  } while (part.lastIndex < text.length);
  return BigInt(Math.round(ns));
}
