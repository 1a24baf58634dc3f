// The parameters of Prometheus' API. Errors begin as its own do, with the name of the parameter.
import { parseDuration } from '@signaldb/promql';
import type { FastifyRequest } from 'fastify';
import { refuse, shown } from '../http/params.ts';

/** Refuses a request with the status 400. */
export const invalid = (name: string, reason: string): never => refuse(`invalid parameter "${name}": ${reason}`);

/** The greatest time that a table holds, in 2262. Its opposite is the least. */
const storedMsMax = 9_223_372_036_854;
const number = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i;
const rfc3339 = /^(\d{4}-\d\d-(\d\d))T([01]\d|2[0-3]):\d\d:\d\d(\.\d+)?(Z|[-+]\d\d:\d\d)$/;
/** Prometheus' clients in Go send these for a range without ends. */
const extremes = new Map([
  ['-292273086-05-16T16:47:06Z', -Infinity],
  ['292277025-08-18T07:12:54.999999999Z', Infinity],
]);

function millisecondsOf(text: string): number {
  if (number.test(text)) {
    const seconds = Number(text);
    const whole = Math.trunc(seconds);
    return whole * 1000 + Math.round((seconds - whole) * 1000);
  }
  const [, date, day] = rfc3339.exec(text) ?? [];
  // `Date.parse` would move February 30 into March.
  if (date !== undefined && new Date(date).getUTCDate() === Number(day)) return Date.parse(text);
  return extremes.get(text) ?? Number.NaN;
}

/** The parameters in the form and in the URL of a request. */
export class Params {
  readonly #all: URLSearchParams;

  constructor({ url, body }: Pick<FastifyRequest, 'url' | 'body'>) {
    const inUrl = url.includes('?') ? url.slice(url.indexOf('?') + 1) : '';
    this.#all = new URLSearchParams(typeof body === 'string' ? `${body}&${inUrl}` : inUrl);
  }

  /** The first value. An empty one counts as absent. */
  text(name: string): string | undefined {
    return this.#all.get(name) || undefined;
  }

  texts(name: string): string[] {
    return this.#all.getAll(name);
  }

  #anyTimeMs(name: string): number | undefined {
    const text = this.text(name);
    const ms = text === undefined ? undefined : millisecondsOf(text);
    if (!Number.isNaN(ms)) return ms;
    return invalid(
      name,
      `cannot parse ${shown(text!)}; send seconds since 1970, or a time such as 2026-01-31T12:00:00Z`,
    );
  }

  /** A time at which a query is evaluated. */
  timeMs(name: string): number | undefined {
    const ms = this.#anyTimeMs(name);
    if (ms === undefined || Number.isSafeInteger(ms)) return ms;
    return invalid(name, `${shown(this.text(name)!)} is out of range; send seconds since 1970`);
  }

  /** The range of a list. Its ends may be far away: Grafana sends milliseconds when it tests for exemplars. */
  listedRange(): { startMs: number | undefined; endMs: number | undefined } {
    const [startMs, endMs] = ['start', 'end'].map((name) => {
      const ms = this.#anyTimeMs(name);
      return ms && Math.max(-storedMsMax, Math.min(ms, storedMsMax));
    });
    return { startMs, endMs };
  }

  /** Seconds, or a duration such as `1m30s`, in whole milliseconds. */
  durationMs(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    // Rounding to microseconds first keeps 1.001 s from becoming 1000 ms.
    const ms = number.test(text) ? Math.trunc(Math.round(Number(text) * 1e6) / 1000) : parseDuration(text);
    if (ms !== undefined && Number.isSafeInteger(ms)) return ms;
    return invalid(name, `cannot parse ${shown(text)}; send seconds, or a duration such as 1m30s`);
  }

  integer(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (!/^[-+]?\d+$/.test(text)) return invalid(name, `${shown(text)} is not a whole number`);
    return Math.min(Number(text), Number.MAX_SAFE_INTEGER);
  }

  /** The parameter `limit`. 0 means none. */
  limit(): number | undefined {
    const limit = this.integer('limit') ?? 0;
    return limit < 0 ? invalid('limit', 'limit must be non-negative') : limit || undefined;
  }
}

/** Reads a label's name from a path, where Grafana writes `service.name` as `U__service_2e_name`. */
export function unescapeName(name: string): string {
  if (!/^U__(__|_[\da-f]{1,6}_|[^_])*$/i.test(name) || name[0] !== 'U') return name;
  return name.slice(3).replace(/__|_([\da-f]{1,6})_/gi, (all, hex: string | undefined) => {
    const code = hex === undefined ? 0x5f : Number.parseInt(hex, 16);
    return code <= 0x10ffff ? String.fromCodePoint(code) : all;
  });
}
