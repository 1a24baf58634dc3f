// Collects the results of several rules into one write, with stale markers for the series that have ended.
import type { Labels } from '@signaldb/promql';
import type { SeriesMap } from './rule-evaluator.ts';
import { RejectedSamplesError, type RuleStorage, type WrittenSample } from './storage.ts';

/** A rule, as far as writes concern it. */
export interface Producer {
  /** The series that the rule has written and not yet ended, by `keyOf` their labels. */
  written: Map<string, Labels>;
  error?: string | undefined;
}

/** A batch is written when it has this many samples, even if no rule needs them yet. */
const samplesMax = 10_000;

/** The writes of one evaluation of a group. */
export class WriteBatch {
  /** The names of the metrics that wait to be written. */
  readonly metrics = new Set<string>();
  /** Whether any write has failed. Undefined before the first. */
  hasFailed: boolean | undefined;
  readonly #storage: RuleStorage;
  readonly #timeMs: number;
  /** All series of this evaluation. A series that moves to another rule of the group doesn't end. */
  readonly #produced = new Set<string>();
  #waiting = new Map<Producer, SeriesMap>();
  #samples = 0;

  constructor(storage: RuleStorage, timeMs: number) {
    this.#storage = storage;
    this.#timeMs = timeMs;
  }

  async add(producer: Producer, series: SeriesMap, metrics: readonly string[]): Promise<void> {
    if (series.size + producer.written.size === 0) return;
    this.#waiting.set(producer, series);
    for (const metric of metrics) this.metrics.add(metric);
    for (const key of series.keys()) this.#produced.add(key);
    this.#samples += series.size;
    if (this.#samples >= samplesMax) await this.flush();
  }

  /** Writes what waits. If that fails, its rules get the error, and their stale markers are tried again next time. */
  async flush(): Promise<void> {
    const waiting = this.#waiting;
    if (waiting.size === 0) return;
    [this.#waiting, this.#samples] = [new Map(), 0];
    this.metrics.clear();
    const samples: WrittenSample[] = [];
    for (const [{ written }, series] of waiting) {
      for (const [key, labels] of written) if (!this.#produced.has(key)) samples.push({ labels, value: 'stale' });
      for (const sample of series.values()) samples.push(sample);
    }
    try {
      await this.#storage.write(samples, this.#timeMs);
    } catch (error) {
      for (const producer of waiting.keys()) producer.error = `cannot write the results: ${(error as Error).message}`;
      // Rejected samples are no outage, which would keep all alerts of the group from resolving.
      if (!(error instanceof RejectedSamplesError)) {
        this.hasFailed = true;
        return;
      }
    }
    this.hasFailed ??= false;
    for (const [producer, series] of waiting)
      producer.written = new Map(Array.from(series, ([key, { labels }]) => [key, labels]));
  }
}
