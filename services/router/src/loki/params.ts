// The parameters of Loki's API, from the URL and from a form.
import { stepsMax } from '@signaldb/query-kit/time';
import type { FastifyRequest } from 'fastify';
import { duration, moment, one, type QueryString, refuse, shown, step, wholeNumber } from '../http/params.ts';

export const nsPerSecond = 1_000_000_000n;
export const hourNs = 3600n * nsPerSecond;
const timeMax = 2n ** 63n - 1n;

export const nowNs = (): bigint => BigInt(Date.now()) * 1_000_000n;

/** The parameters of a form come before those of the URL. */
export function paramsOf({ url, body }: Pick<FastifyRequest, 'url' | 'body'>): QueryString {
  const inUrl = url.includes('?') ? url.slice(url.indexOf('?') + 1) : '';
  const params: Record<string, string[]> = Object.create(null);
  for (const [name, value] of new URLSearchParams(typeof body === 'string' ? `${body}&${inUrl}` : inUrl)) {
    params[name] ??= [];
    params[name].push(value);
  }
  return params;
}

/** Seconds if it has up to ten digits or a fraction, else nanoseconds; or RFC 3339, with all digits of its fraction. */
export function time(params: QueryString, name: string): bigint | undefined {
  const text = one(params, name);
  if (text === undefined) return undefined;
  const [, date, fraction = '', zone] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[ +-]\d\d:\d\d)$/.exec(text) ?? [];
  // A plus sign that wasn't escaped arrives as a space.
  const ms = date === undefined ? Number.NaN : Date.parse(date + zone!.replace(' ', '+'));
  let ns: bigint;
  if (!Number.isNaN(ms)) ns = BigInt(ms) * 1_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, '0'));
  else if (/^-?\d{1,19}$/.test(text)) ns = BigInt(text) * (text.length <= 10 ? nsPerSecond : 1n);
  else ns = moment(params, name)!;
  return ns > timeMax ? timeMax : ns < -timeMax ? -timeMax : ns;
}

/** The lines from `start` to `end`, which isn't included. */
export interface Range {
  readonly start: bigint;
  readonly end: bigint;
}

/** Reads `start`, `end` and `since`. */
export function range(params: QueryString, sinceDefaultNs = hourNs): Range {
  // The clock has whole milliseconds, and a line of this millisecond has to be in the range.
  const now = nowNs() + 1_000_000n;
  const end = time(params, 'end') ?? now;
  const start = time(params, 'start') ?? (end < now ? end : now) - (duration(params, 'since') ?? sinceDefaultNs);
  if (end < start) refuse(`end timestamp must not be before start time: start is ${start} and end is ${end}`);
  return { start: start < -timeMax ? -timeMax : start, end };
}

/** Reads `step`. By default, a range has about 250 steps of whole seconds. */
export function stepOf(params: QueryString, { start, end }: Range): bigint {
  const stepNs = step(params, 'step') ?? ((end - start) / nsPerSecond / 250n || 1n) * nsPerSecond;
  if (stepNs === 0n) refuse('zero or negative query resolution step widths are not accepted. Try a positive integer');
  if (stepNs > timeMax / 4n) refuse(`invalid step ${shown(one(params, 'step')!)}: it is too long`);
  if ((end - start) / stepNs > stepsMax)
    refuse(
      'exceeded maximum resolution of 11,000 points per time series. Try increasing the value of the step parameter',
    );
  return stepNs;
}

/** Widens a range to multiples of the step, as Loki does, so that a graph keeps its samples while its range moves. */
export function alignToSteps({ start, end }: Range, stepNs: bigint): Range {
  const down = (ns: bigint) => ns - (((ns % stepNs) + stepNs) % stepNs);
  return { start: down(start), end: down(end + stepNs - 1n > timeMax ? end : end + stepNs - 1n) };
}

/** Reads a limit. 0 means the default. */
export const limitOf = (params: QueryString, name: string, otherwise: number): number =>
  wholeNumber(params, name, { min: 0, max: 2 ** 32 - 1, default: 0 }) || otherwise;

/** Reads a number of lines. */
export function lineLimit(params: QueryString, name: string, linesMax: number): number {
  const limit = wholeNumber(params, name, { min: 1, max: 2 ** 32 - 1, default: Math.min(100, linesMax) });
  if (limit <= linesMax) return limit;
  return refuse(
    `max entries limit per query exceeded, ${name} > max_entries_limit_per_query (${limit} > ${linesMax}); lower it, or raise the setting router.logLinesMax`,
  );
}

/** Reads one of some words, in any case. The first is the default. */
export function choice<const T extends string>(params: QueryString, name: string, words: readonly T[]): T {
  const text = one(params, name) ?? words[0]!;
  return (
    words.find((word) => word === text.toLowerCase()) ?? refuse(`invalid ${name} ${shown(text)}: ${words.join(' or ')}`)
  );
}
