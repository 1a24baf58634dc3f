// The calls of Prometheus' API that a comparison makes to both servers.
import { type Matcher, withMatchers } from '@signaldb/promql';
import type { Server } from '../import/server.ts';

/** A series of a result. A native histogram is represented by its count. */
export interface Series {
  readonly labels: Readonly<Record<string, string>>;
  /** Maps a Unix time in seconds to the value at that time. */
  readonly values: ReadonlyMap<number, number>;
}

/** The times of a range query, in whole seconds. */
export type Steps = Readonly<Record<'start' | 'end' | 'step', number>>;

/** A rule, with the name, the file and the interval in seconds of its group. */
export interface Rule {
  readonly type: 'alerting' | 'recording';
  readonly name: string;
  readonly query: string;
  readonly duration?: number;
  readonly labels?: Series['labels'];
  readonly lastError?: string;
  readonly group: string;
  readonly file: string;
  readonly interval: number;
}

interface SeriesJson {
  readonly metric: Series['labels'];
  readonly values?: [number, string][];
  readonly histograms?: [number, { count: string }][];
}

/** Both servers. */
export type Pair<T> = readonly [prometheus: T, signaldb: T];

/** Asks both servers the same. */
export const ofBoth = <T>(
  [theirs, ours]: Pair<PrometheusApi>,
  ask: (api: PrometheusApi) => Promise<T>,
): Promise<Pair<T>> => Promise.all([ask(theirs), ask(ours)]);

const attemptsMax = 3;
const lookbackSeconds = 300;

/** All methods throw a ServerError if a request fails. */
export class PrometheusApi {
  readonly #server: Server;
  readonly #prefix: string;
  readonly #matchers: readonly Matcher[];

  constructor(server: Server, prefix = '', matchers: readonly Matcher[] = []) {
    this.#server = server;
    this.#prefix = prefix;
    this.#matchers = matchers;
  }

  /** The same server, with only the series that match. */
  within(matchers: readonly Matcher[]): PrometheusApi {
    return new PrometheusApi(this.#server, this.#prefix, matchers);
  }

  #restricted(query: string): string {
    try {
      return this.#matchers.length > 0 ? withMatchers(query, this.#matchers) : query;
    } catch {
      // A rule may be in another language. The server's error then says so.
      return query;
    }
  }

  async #data<T>(path: string, call: Parameters<Server['json']>[1]): Promise<T> {
    const url = `${this.#prefix}/api/v1/${path}`;
    const response = await this.#server.json<{ data?: T } | null>(url, { ...call, attemptsMax });
    if (response?.data === undefined)
      throw new Error(`${this.#server.url}${url} is not Prometheus' API. Check the URL.`);
    return response.data;
  }

  async range(query: string, steps: Steps): Promise<Series[]> {
    const { result } = await this.#data<{ result: SeriesJson[] }>('query_range', {
      params: steps,
      body: String(new URLSearchParams({ query: this.#restricted(query) })),
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
    });
    return result.map(({ metric, values = [], histograms = [] }) => {
      const all = [...values, ...histograms.map(([time, { count }]) => [time, count] as const)];
      return {
        labels: metric,
        values: new Map(all.map(([time, text]) => [time, Number(text.replace('Inf', 'Infinity'))])),
      };
    });
  }

  /** The values of a label in the series that are current at a time. Prometheus adds those of the last hours. */
  labelValues(label: string, time: number, selector?: string): Promise<Set<string>> {
    return this.#list(`label/${label}/values`, time, selector ?? (this.#matchers.length > 0 ? `{${label}!=""}` : ''));
  }

  /** The names of the labels in the same series. */
  labelNames(time: number, selector: string): Promise<Set<string>> {
    return this.#list('labels', time, selector);
  }

  async #list(path: string, time: number, selector: string): Promise<Set<string>> {
    const params = { start: time - lookbackSeconds, ...(selector && { 'match[]': this.#restricted(selector) }) };
    return new Set(await this.#data<string[] | null>(path, { params }));
  }

  async rules(): Promise<Rule[]> {
    type Groups = { groups: { name: string; file?: string; interval: number; rules: Rule[] }[] };
    const { groups } = await this.#data<Groups>('rules', { params: { exclude_alerts: 'true' } });
    return groups.flatMap(({ name, file = '', interval, rules }) =>
      rules.map((rule) => ({ ...rule, group: name, file, interval })),
    );
  }

  /** False too if the server doesn't say. */
  hasAlertmanager(): Promise<boolean> {
    return this.#data<{ activeAlertmanagers?: unknown[] }>('alertmanagers', {}).then(
      ({ activeAlertmanagers }) => Boolean(activeAlertmanagers?.length),
      () => false,
    );
  }

  /** The configuration as YAML. Empty if the server doesn't show it. */
  config(): Promise<string> {
    return this.#data<{ yaml?: string }>('status/config', {}).then(
      ({ yaml = '' }) => yaml,
      () => '',
    );
  }
}
