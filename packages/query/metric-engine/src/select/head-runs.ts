// The part of a selector's plan that heads have. Their streams are numbered with those of files, so a series that is in
// several writers, or in files too, is merged like any other.
import type { FoundSeries } from './found-series.ts';
import type { CopyStream, CopyTarget } from './head-request.ts';
import { type HeadShare, streamsPerPause } from './lone-streams.ts';
import { tooManySeries } from './plan.ts';
import type { MetricStore } from './point-groups.ts';

/** The integers of a run: its head, its id there, the most samples that it may have, and its stream's next run. */
const [headAt, idAt, samplesAt, nextAt, runSize] = [0, 1, 2, 3, 4];

/** A run is the samples of one stream in one head. The runs of a stream are a linked list, which ends with 0. */
export class HeadRuns {
  readonly #heads: readonly HeadShare[];
  readonly #found: FoundSeries;
  /** By stream, the position of its first run. */
  readonly #firstRuns: Int32Array;
  readonly #runs: Int32Array;
  #end = runSize;

  /** @param found has the streams of the row groups already */
  constructor(heads: readonly HeadShare[], found: FoundSeries) {
    const count = heads.reduce((sum, { ids }) => sum + ids.length, 0);
    this.#heads = heads;
    this.#found = found;
    this.#firstRuns = new Int32Array(found.metrics.length + count);
    this.#runs = new Int32Array(runSize * (count + 1));
  }

  /** Adds the heads' streams to the found ones. @throws QueryError if there are too many series */
  async plan({ slice }: MetricStore, seriesMax: number): Promise<void> {
    for (const [head, { ids }] of this.#heads.entries()) {
      for (let first = 0; first < ids.length; first += streamsPerPause) {
        this.#add(head, ids.subarray(first, first + streamsPerPause));
        if (this.#found.size > seriesMax) throw tooManySeries(seriesMax);
        await slice.pause();
      }
    }
  }

  #add(head: number, ids: Int32Array): void {
    const { head: streams, selected } = this.#heads[head]!;
    const { source, metricOf } = streams;
    const runs = this.#runs;
    for (let i = 0; i < ids.length; i++) {
      const id = ids[i]!;
      const samples = streams.samplesMaxOf(id);
      if (samples === 0) continue;
      const stream = this.#found.addOfHead(source, id, selected[metricOf[id]!]!);
      const run = this.#end;
      runs[run + headAt] = head;
      runs[run + idAt] = id;
      runs[run + samplesAt] = samples;
      runs[run + nextAt] = this.#firstRuns[stream]!;
      this.#firstRuns[stream] = run;
      this.#end += runSize;
    }
  }

  /** For each found stream, the most samples that the heads may have. */
  capacities(): Float64Array {
    const runs = this.#runs;
    const capacities = new Float64Array(this.#found.metrics.length);
    for (let stream = 0; stream < capacities.length; stream++)
      for (let run = this.#firstRuns[stream]!; run > 0; run = runs[run + nextAt]!)
        capacities[stream]! += runs[run + samplesAt]!;
    return capacities;
  }

  /** Returns a function that appends the heads' samples of a found stream. */
  copier(target: CopyTarget): CopyStream {
    const runs = this.#runs;
    const copiers = this.#heads.map(({ head }) => head.copier(target));
    return (stream, samples) => {
      for (let run = this.#firstRuns[stream]!; run > 0; run = runs[run + nextAt]!)
        copiers[runs[run + headAt]!]!(runs[run + idAt]!, samples);
    };
  }
}
