// Keeps the partial aggregates of each row group. A later query reuses them if its windows cut the group at the same
// times, which they do for all groups but the first and the last when a range moves by whole steps or has no steps.
import { hash } from 'node:crypto';
import type { Labels } from '@signaldb/promql/vector';
import type { PartialResults } from '@signaldb/query-kit/partial-results';
import type { LogGroup } from '../select/log-group.ts';
import type { Run } from '../select/run.ts';
import type { Segments } from '../select/segments.ts';
import type { LineSampler } from './line-sampler.ts';
import { noSeries } from './line-sampler.ts';
import type { PartialAggregates } from './partial-aggregates.ts';

/** The result of one series in one group. */
interface Kept {
  readonly labels: Labels;
  /** See `PartialAggregates.take`. Segments count from the first one of the group. */
  readonly cells: Float64Array;
}

interface GroupResultsOptions {
  readonly results: PartialResults;
  /** Identifies the range aggregation. */
  readonly query: string;
  readonly segments: Segments;
  readonly sampler: LineSampler;
  /** It gets the results of all groups. */
  readonly total: PartialAggregates;
  /** Creates the collector of one group. Its memory is free when the next one is created. */
  readonly create: () => PartialAggregates;
}

/** With more series, visiting all of them for each group would take too long. */
const seriesMax = 2000;
const seriesBytes = 300;

export class GroupResults {
  readonly #options: GroupResultsOptions;
  readonly #run: Run;
  /** The keys of the groups that have yet to be scanned. */
  readonly #missing = new Map<LogGroup, string>();
  #current: { readonly group: LogGroup; readonly collector: PartialAggregates } | undefined;

  constructor(options: GroupResultsOptions, run: Run) {
    this.#options = options;
    this.#run = run;
  }

  /** Adds the results that are kept. Returns the groups that have to be scanned. */
  async addKept(groups: readonly LogGroup[]): Promise<LogGroup[]> {
    const { results, query, segments } = this.#options;
    for (const group of groups) {
      // Which of its lines are duplicates depends on the groups around it.
      const around = this.#run.overlapping(group).map(({ key }) => key);
      const key = hash('sha1', JSON.stringify([query, segments.cutsIn(group.times), around]), 'base64');
      const kept = results.find<readonly Kept[]>(group.key, key);
      if (kept) this.#add(group, kept);
      else this.#missing.set(group, key);
      await this.#run.pause();
    }
    return [...this.#missing.keys()];
  }

  /** The collector for a group's samples. All of them must be added before those of the next group. */
  collectorOf(group: LogGroup): PartialAggregates {
    const { sampler, total, create } = this.#options;
    // A group that has brought too many series adds its further samples to the total.
    if (this.#current?.group !== group || sampler.count >= seriesMax) {
      this.endGroup();
      this.#current = {
        group,
        collector: this.#missing.has(group) && sampler.count < seriesMax ? create() : total,
      };
    }
    return this.#current.collector;
  }

  /** Adds the samples of the current group to the total. */
  endGroup(): void {
    if (!this.#current) return;
    const { group, collector } = this.#current;
    const { sampler, segments, total } = this.#options;
    this.#current = undefined;
    if (collector !== total) {
      const first = segments.firstIn(group.times);
      const kept: Kept[] | undefined = !sampler.isFull && sampler.count < seriesMax ? [] : undefined;
      for (let series = 0; series < sampler.count; series++) {
        const cells = collector.take(series, first);
        total.addTaken(series, cells, first);
        if (cells.length > 0) kept?.push({ labels: sampler.labelsOf(series), cells });
      }
      if (kept) this.#keep(group, kept);
    }
    this.#missing.delete(group);
  }

  /** Call it after the complete scan of a window. The groups that had no samples are kept as such. */
  endScan(): void {
    for (const group of this.#missing.keys()) this.#keep(group, []);
    this.#missing.clear();
  }

  #add({ times }: LogGroup, kept: readonly Kept[]): void {
    const { sampler, segments, total } = this.#options;
    const first = segments.firstIn(times);
    for (const { labels, cells } of kept) {
      const series = sampler.seriesOf(labels);
      if (series !== noSeries) total.addTaken(series, cells, first);
    }
  }

  #keep(group: LogGroup, kept: readonly Kept[]): void {
    const bytesOf = ({ labels, cells }: Kept) => seriesBytes + 2 * labels.join().length + cells.byteLength;
    const bytes = kept.reduce((sum, series) => sum + bytesOf(series), 0);
    this.#options.results.keep(group.key, this.#missing.get(group)!, kept, bytes);
  }
}
