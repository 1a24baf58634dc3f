// Tells the operator whose new series and log streams are rejected, and why. Senders often show nothing of it.

import type { SampledSeries } from '@signaldb/otlp-rows';
import { type RowSource, type SourceFigure, sourceFigure } from '@signaldb/protocol';
import type { Metrics } from '@signaldb/runtime';
import { Cache } from '@signaldb/runtime/cache';
import { type LabelSample, valueCountsOf } from './worst-label.ts';

/** The gauge that names the causes. */
export const rejectionsMetric = 'signaldb_acceptor_cardinality_rejected';

/** The reason in `signaldb status`, by the name of the limit. */
const reasons = { seriesMax: 'live_series', activeSeries: 'active_series', logStreams: 'log_streams' };
const quietMs = 5 * 60_000;
/** Each is a series of the gauge, and a figure of the heartbeat. */
const shownMax = 10;
const sourcesMax = 1000;
const shownSourcesMax = 50;
/** A sample with more metrics of one namespace names only the namespace. */
const namedMetricsMax = 8;

/** The rejections of one tenant at one limit, until there is none for `quietMs`. */
interface Episode {
  /** They have no values of users' labels, which may be personal data. */
  labels: Readonly<Record<'tenant' | 'limit' | 'metric' | 'label', string>>;
  rows: number;
  /** `rows` when the cause was last determined. */
  namedAtRows: number;
  lastMs: number;
}

/** Counts the requests that a limit of cardinality has rejected in part, and the rows that any limit has rejected of each source. */
export class Rejections {
  readonly #requests = new Map<string, number>();
  readonly #episodes = new Map<string, Episode>();
  readonly #sources = new Cache<{ source: RowSource; rows: number; lastMs: number }>({ entriesMax: sourcesMax });
  readonly #nowMs: () => number;

  constructor(metrics: Metrics, nowMs = () => performance.now()) {
    this.#nowMs = nowMs;
    metrics.gauge({
      name: rejectionsMetric,
      help: 'Samples or lines that a limit has rejected since its last pause of 5 minutes, with the likeliest cause. Only the ten greatest',
      labels: ['tenant', 'limit', 'metric', 'label'],
      collect: (gauge) => {
        gauge.reset();
        for (const { labels, rows } of this.#greatest()) gauge.set(labels, rows);
      },
    });
  }

  /** Counts a request of which some rows were rejected. */
  add(tenant: string, limit: keyof typeof reasons, rows: number, sample: LabelSample): void {
    this.#requests.set(reasons[limit], (this.#requests.get(reasons[limit]) ?? 0) + 1);
    const key = `${limit}/${tenant}`;
    const labels = { tenant, limit, metric: '', label: '' };
    const episode = this.#episodes.get(key) ?? { labels, rows: 0, namedAtRows: 0, lastMs: 0 };
    this.#episodes.set(key, episode);
    episode.rows += rows;
    episode.lastMs = this.#nowMs();
    // Other labels would be another alert, so they change ever more rarely.
    if (episode.rows < 2 * episode.namedAtRows) return;
    episode.labels = { ...labels, ...sample.cause() };
    episode.namedAtRows = episode.rows;
  }

  /** Counts rejected rows or requests of one source. */
  addOf(source: RowSource, rows: number): void {
    const key = [source.tenant, source.signal, source.namespace, source.name].join('\0');
    const entry = this.#sources.memo(key, () => ({ source, rows: 0, lastMs: 0 }));
    const goesOn = this.#nowMs() - entry.lastMs <= quietMs && entry.source.limit === source.limit;
    Object.assign(entry, { source, rows: rows + (goesOn ? entry.rows : 0), lastMs: this.#nowMs() });
  }

  /** Divides the rejected rows of a request among the sources of a sample of their series. */
  addSampled(tenant: string, limit: keyof typeof reasons, rows: number, sample: readonly SampledSeries[]): void {
    const signal = limit === 'logStreams' ? 'logs' : 'metrics';
    for (const [namespace, all] of Map.groupBy(sample, (series) => series.namespace)) {
      const byMetric = Map.groupBy(all, ({ metric }) => metric);
      for (const [name, own] of byMetric.size > namedMetricsMax ? [['', all] as const] : byMetric) {
        const [label = ''] = valueCountsOf(own.map(({ labels }) => labels)).find(([, values]) => values > 1) ?? [];
        this.addOf({ tenant, signal, namespace, name, label, limit }, (rows * own.length) / sample.length);
      }
    }
  }

  /** Whether rows of a source, or of its whole namespace, were rejected in the last milliseconds. */
  hasRejected({ tenant, signal, namespace, name }: RowSource, ms: number): boolean {
    const lastMsOf = (own: string): number =>
      this.#sources.get([tenant, signal, namespace, own].join('\0'))?.lastMs ?? -Infinity;
    return this.#nowMs() - Math.max(lastMsOf(name), lastMsOf('')) <= ms;
  }

  /** The sources with most rejections, for a heartbeat. */
  sourceFigures(): SourceFigure[] {
    const sources = [...this.#sources.values()]
      .filter(({ lastMs }) => this.#nowMs() - lastMs <= quietMs)
      .sort((a, b) => b.rows - a.rows);
    return sources.slice(0, shownSourcesMax).map(({ source, rows }) => sourceFigure('rejected', source, rows));
  }

  /** The figures for a heartbeat, from which `signaldb status` reads them. */
  figures(): (readonly [name: string, value: number])[] {
    return [
      ...Array.from(this.#requests, ([reason, requests]) => [`refused.${reason}`, requests] as const),
      ...this.#greatest().map(({ labels, rows }) => [`cardinality.${new URLSearchParams(labels)}`, rows] as const),
    ];
  }

  #greatest(): Episode[] {
    for (const [key, { lastMs }] of this.#episodes) if (this.#nowMs() - lastMs > quietMs) this.#episodes.delete(key);
    return [...this.#episodes.values()].sort((a, b) => b.rows - a.rows).slice(0, shownMax);
  }
}
