import { contextMs } from '../merge/times.ts';
import { isSpread, type Metric } from '../rows/metric.ts';
import type { CopyStream, CopyTarget, HeadRequest, Times } from '../select/head-request.ts';
import { type Interval, mergeIntervals } from '../series-index/intervals.ts';
import { type Generation, generationsAt, type HeadTable } from './generation.ts';
import { SampleCopier } from './sample-copier.ts';
import type { RunWriter } from './sample-runs.ts';

/** The points of one table that a request needs, by the ids of their series. */
export class RequestedPoints {
  /** Deltas, replicas and `target_info` affect samples at other times than those of their points. */
  readonly context: Times;
  readonly inContext: readonly Generation[];
  readonly #table: HeadTable;
  readonly #times: Times;
  readonly #usesLastOnly: boolean;
  readonly #generations: readonly Generation[];

  constructor(table: HeadTable, { startMs, endMs, wanted, usesLastOnly = false }: HeadRequest) {
    const aroundMs = wanted === 'samples' ? contextMs : 0;
    this.context = { startMs: startMs - aroundMs, endMs: endMs + aroundMs };
    this.inContext = generationsAt(table, this.context);
    this.#table = table;
    this.#times = { startMs, endMs };
    this.#usesLastOnly = usesLastOnly;
    this.#generations = generationsAt(table, this.#times);
  }

  metricOf(id: number): Metric {
    const { metrics, metricOf } = this.#table.labels;
    return metrics[metricOf[id]!]!;
  }

  /** The times in which the resource of a `target_info` has points. */
  intervalsOf(target: number): Interval[] {
    const { startMs, endMs } = this.context;
    const intervals = mergeIntervals(this.inContext.flatMap(({ targets }) => targets.get(target) ?? []));
    return intervals.filter((interval) => interval.startMs <= endMs && interval.endMs >= startMs);
  }

  /** Whether a series has a point within the request's times. */
  has(id: number): boolean {
    if (this.metricOf(id).kind === 'target') return this.intervalsOf(id).length > 0;
    const { startMs, endMs } = this.#times;
    for (let i = this.#generations.length - 1; i >= 0; i--) {
      const generation = this.#generations[i]!;
      if (!generation.has(id)) continue;
      if (generation.minTimeMs >= startMs && generation.maxTimeMs <= endMs) return true;
      if (generation.lastTimeOf(id, this.#times) > -Infinity) return true;
    }
    return false;
  }

  /** At least the number of a series' samples. */
  samplesMaxOf(id: number): number {
    const isInContext = isSpread(this.metricOf(id));
    const generations = isInContext ? this.inContext : this.#generations;
    const { startMs } = isInContext ? this.context : this.#times;
    let samples = 0;
    for (let i = 0; i < generations.length; i++) samples += generations[i]!.samplesMaxOf(id, startMs);
    return samples;
  }

  /** Appends the runs of a series, and returns the number of their samples. Some may have other times. */
  write(id: number, writer: RunWriter): number {
    const metric = this.metricOf(id);
    const generations = isSpread(metric) ? this.inContext : this.#generations;
    const fromMs = isSpread(metric) ? this.context.startMs : this.#firstNeededMs(id, metric);
    let samples = 0;
    for (let i = 0; i < generations.length; i++)
      if (generations[i]!.maxTimeMs >= fromMs) samples += generations[i]!.write(id, writer, fromMs);
    return samples;
  }

  /** The target must have the request's times. */
  copier(target: CopyTarget): CopyStream {
    const copier = new SampleCopier(this.#table.table, target);
    const generations = this.#generations;
    return (id, stream) => {
      copier.fromMs = this.#times.startMs;
      copier.isLastOnly = this.#isLastOnly(stream.selected.metric);
      if (copier.isLastOnly)
        for (let i = generations.length - 1; i >= 0 && generations[i]!.maxTimeMs >= copier.fromMs; i--)
          generations[i]!.copy(id, stream, copier);
      else for (let i = 0; i < generations.length; i++) generations[i]!.copy(id, stream, copier);
    };
  }

  /** The earlier points of OTLP are always needed, because their start times show whether senders are mixed. */
  #isLastOnly({ isVerbatim, kind }: Metric): boolean {
    return this.#usesLastOnly && isVerbatim && kind === 'float';
  }

  #firstNeededMs(id: number, metric: Metric): number {
    if (!this.#isLastOnly(metric)) return this.#times.startMs;
    const generations = this.#generations;
    let lastMs = -Infinity;
    for (let i = generations.length - 1; i >= 0 && lastMs < generations[i]!.maxTimeMs; i--)
      lastMs = Math.max(lastMs, generations[i]!.lastTimeOf(id, this.#times));
    return lastMs === -Infinity ? Infinity : lastMs;
  }
}
