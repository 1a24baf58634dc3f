// The parameters of Prometheus' API. Errors begin as its own do, with the name of the parameter.
import { latest, nsPerMs, parseDurationMs, parseSeconds, parseTime } from '@signaldb/query-kit/time';
import { one, type QueryString, reject, shown } from '../http/params.ts';

/** Rejects a request with the status 400. */
export const invalid = (name: string, reason: string): never => reject(`invalid parameter "${name}": ${reason}`);

const reader =
  (parse: (text: string) => number | undefined, problem: (value: string) => string) =>
  (params: QueryString, name: string): number | undefined => {
    const text = one(params, name);
    return text === undefined ? undefined : (parse(text) ?? invalid(name, problem(shown(text))));
  };

/** Prometheus' clients in Go send these for a range without ends. */
const extremes = new Map([
  ['-292273086-05-16T16:47:06Z', -Infinity],
  ['292277025-08-18T07:12:54.999999999Z', Infinity],
]);

const anyTimeMs = reader(
  (text) => {
    const ns = parseTime(text);
    if (ns === undefined) return extremes.get(text);
    // Prometheus rounds a number of seconds, and truncates a date.
    const rest = text.includes('T') ? 0 : Math.round(Number(ns % nsPerMs) / 1e6);
    return Number(ns / nsPerMs) + rest;
  },
  (value) => `cannot parse ${value}; send Unix time in seconds, or an existing date such as 2026-01-31T12:00:00Z`,
);

/** A time at which a query is evaluated. */
export function timeMs(params: QueryString, name: string): number | undefined {
  const ms = anyTimeMs(params, name);
  if (ms === undefined || Number.isSafeInteger(ms)) return ms;
  return invalid(name, `${shown(one(params, name)!)} is out of range; send Unix time in seconds`);
}

/** The range of a list. Its ends may be far away: Grafana sends milliseconds when it tests for exemplars. */
export function listedRange(params: QueryString): { startMs: number | undefined; endMs: number | undefined } {
  const msMax = Number(latest / nsPerMs);
  const clamp = (ms: number | undefined) => ms && Math.max(-msMax, Math.min(ms, msMax));
  return { startMs: clamp(anyTimeMs(params, 'start')), endMs: clamp(anyTimeMs(params, 'end')) };
}

/** Seconds, or a duration such as `1m30s`, in whole milliseconds. */
export const durationMs = reader(
  (text) => {
    const ns = parseSeconds(text);
    return ns === undefined || ns > latest ? parseDurationMs(text) : Number(ns / nsPerMs);
  },
  (value) => `cannot parse ${value}; send seconds, or a duration such as 1m30s`,
);

export const integer = reader(
  (text) => (/^[-+]?\d+$/.test(text) ? Math.min(Number(text), Number.MAX_SAFE_INTEGER) : undefined),
  (value) => `${value} is not a whole number`,
);

/** The parameter `limit`. 0 means none. */
export function limitOf(params: QueryString): number | undefined {
  const limit = integer(params, 'limit') ?? 0;
  return limit < 0 ? invalid('limit', 'limit must be non-negative') : limit || undefined;
}

/** Reads a label's name from a path, where Grafana writes `service.name` as `U__service_2e_name`. */
export function unescapeName(name: string): string {
  if (!/^U__(__|_[\da-f]{1,6}_|[^_])*$/i.test(name) || name[0] !== 'U') return name;
  return name.slice(3).replace(/__|_([\da-f]{1,6})_/gi, (all, hex: string | undefined) => {
    const code = hex === undefined ? 0x5f : Number.parseInt(hex, 16);
    return code <= 0x10ffff ? String.fromCodePoint(code) : all;
  });
}
