// Parses the parameters of HTTP requests. Errors name the parameter and the values that it accepts.

import { GrpcError, Status } from '@signaldb/grpc';
import { latest, nsPerMs, nsPerSecond, parseDurationNs, parseSeconds, parseTime } from '@signaldb/query-kit/time';

export type QueryString = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The beginning of a value, for an error message. */
export const shown = (text: string): string => JSON.stringify(text.slice(0, 100));

/** Rejects the request with the status 400. */
export function reject(message: string): never {
  throw new GrpcError(Status.INVALID_ARGUMENT, message);
}

/** The first value of a parameter. An empty one counts as absent. */
export function one(query: QueryString, name: string): string | undefined {
  const value = query[name];
  return (typeof value === 'string' ? value : value?.[0]) || undefined;
}

/** Makes the reader of a kind of parameter. `parse` returns undefined for an invalid value. */
export const reader =
  <T>(parse: (text: string) => T | undefined, expected: string) =>
  (query: QueryString, name: string): T | undefined => {
    const text = one(query, name);
    return text === undefined ? undefined : (parse(text) ?? reject(`invalid ${name} ${shown(text)}: ${expected}`));
  };

/** Parses a whole number and checks its limits. */
export function wholeNumber(
  query: QueryString,
  name: string,
  { min, max, default: preset }: { readonly min: number; readonly max: number; readonly default: number },
): number {
  const parse = (text: string) => (/^\d+$/.test(text) && +text >= min && +text <= max ? +text : undefined);
  return reader(parse, `a whole number from ${min} to ${max}`)(query, name) ?? preset;
}

/** A count for which 0 means the default, and great numbers mean as many as the settings allow. */
export const count = (query: QueryString, name: string): number =>
  wholeNumber(query, name, { min: 0, max: Number.MAX_SAFE_INTEGER, default: 0 });

/** Reads one of some words, in any case. The first is the default. */
export const choice = <const T extends string>(query: QueryString, name: string, words: readonly T[]): T =>
  reader((text) => words.find((word) => word === text.toLowerCase()), words.join(' or '))(query, name) ?? words[0]!;

const boolean = reader((text) => (text === 'true' || text === 'false' ? text : undefined), 'true or false');

/** Parses `true` or `false`. The default is false. */
export const flag = (query: QueryString, name: string): boolean => boolean(query, name) === 'true';

export const nowNs = (): bigint => BigInt(Date.now()) * nsPerMs;

/** As in Loki and Tempo, 11 or more digits are nanoseconds. Programs also write these as floats, such as `1.7e+18`. */
function parseSecondsOrNs(text: string): bigint | undefined {
  if (/^-?\d{11,19}$/.test(text)) return BigInt(text);
  const ns = parseSeconds(text);
  if (ns === undefined) return parseTime(text);
  const number = ns / nsPerSecond;
  if (number < 10n ** 11n) return ns;
  return number >= 10n ** 17n && number < 10n ** 19n ? number : undefined;
}

/** A time in nanoseconds, within those that tables hold. */
export const time = reader((text) => {
  const ns = parseSecondsOrNs(text);
  if (ns === undefined) return undefined;
  return ns > latest ? latest : ns < -latest ? -latest : ns;
}, 'Unix time in seconds or nanoseconds, or an existing date such as 2026-01-31T12:00:00Z');

const durationExample = 'a duration such as 100ms or 1h30m';

/** A duration such as `1.5s`, `1h30m` or `7d`, in nanoseconds. Only 0 needs no unit. */
export const duration = reader((text) => (text === '0' ? 0n : parseDurationNs(text)), durationExample);

/** A duration, or a number of seconds. */
export const step = reader(
  (text) => (text.startsWith('-') ? undefined : (parseSeconds(text) ?? parseDurationNs(text))),
  durationExample,
);
