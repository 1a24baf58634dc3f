// Fetches the rows of a selector's batches, and copies them into the array that the batches share.
import type { RowGroup } from '@signaldb/columns';
import { type Batch, keptCopiersMax } from './batches.ts';
import { PageCopier } from './copy-pages.ts';
import { RunCopier } from './copy-samples.ts';
import { type FetchedRows, fetchRows, type PlannedRead } from './plan.ts';
import { aheadMax, type MetricStore, smallAheadMax, type Times } from './point-groups.ts';
import { releaseNumbers, takeNumbers } from './spare-numbers.ts';
import type { StreamSamples } from './stream-samples.ts';

/** Whether the runs of a read can be copied from their pages. */
const isPaged = ({ group, isIndirect, isAscending }: PlannedRead): boolean =>
  group.stored !== undefined && !isIndirect && isAscending;

/** Beyond `aheadMax` reads, further ones are fetched ahead while all have fewer rows than this. */
const rowsAheadMax = 1 << 20;

/** Those of the last selector, until the next full garbage collection. */
let spareCopiers: WeakRef<PageCopier[]> | undefined;

export interface BatchReaderOptions extends Pick<MetricStore, 'slice' | 'signal'> {
  readonly batches: readonly Batch[];
  readonly times: Times;
  /** The columns that a read needs. */
  readonly pathsIn: (read: PlannedRead, rows: RowGroup) => string[];
}

/** Reads batches in their order. It fetches ahead across them, so that requests to the object store overlap. */
export class BatchReader {
  /** The array that all batches use. */
  readonly numbers: Float64Array<ArrayBuffer>;
  readonly #options: BatchReaderOptions;
  /** The reads of all batches. Those before `#visited` are copied, and those before `#requested` have been fetched. */
  readonly #visits: readonly PlannedRead[];
  #visited = 0;
  #requested = 0;
  readonly #fetching = new Map<PlannedRead, Promise<FetchedRows>>();
  /** A read that a later batch continues keeps its copier, and so its last pages. */
  readonly #kept = new Map<PlannedRead, { readonly copier: PageCopier; readonly fetched: FetchedRows }>();
  readonly #free: PageCopier[];

  constructor(options: BatchReaderOptions) {
    this.#options = options;
    this.#visits = options.batches.flatMap(({ reads }) => reads.map(({ read }) => read));
    const size = options.batches.reduce((most, batch) => Math.max(most, batch.size), 0);
    this.numbers = takeNumbers(size);
    this.#free = spareCopiers?.deref() ?? [];
    spareCopiers = undefined;
  }

  /** Gives its memory to the next selector. Nothing may refer to `numbers` any more. */
  release(): void {
    releaseNumbers(this.numbers);
    spareCopiers = new WeakRef(this.#free);
  }

  /** @param streamOf the samples of a stream of the batch, by its number in the plan */
  async read({ reads }: Batch, streamOf: (number: number) => StreamSamples): Promise<void> {
    const { slice, times } = this.#options;
    for (const { read, runs, hasLongVisits, isContinued } of reads) {
      this.#fetchAhead();
      const kept = this.#kept.get(read);
      const fetched = kept?.fetched ?? (await this.#fetch(read));
      this.#fetching.delete(read);
      this.#kept.delete(read);
      const canKeep = this.#kept.size < keptCopiersMax;
      const paged = kept?.copier ?? (isPaged(read) && (hasLongVisits || canKeep) ? this.#open(fetched) : undefined);
      let decoded: RunCopier | undefined;
      for (let i = 0; i < runs.length; i++) {
        const stream = streamOf(read.streams[runs[i]!]!);
        if (paged?.copy(read, runs[i]!, stream)) continue;
        decoded ??= new RunCopier(read, fetched, this.numbers, times);
        decoded.copy(runs[i]!, stream);
      }
      if (paged && isContinued && canKeep) this.#kept.set(read, { copier: paged, fetched });
      else if (paged) this.#free.push(paged);
      await slice.pause();
    }
  }

  #open({ columns }: FetchedRows): PageCopier {
    const copier = this.#free.pop() ?? new PageCopier();
    copier.open(columns, this.numbers, this.#options.times);
    return copier;
  }

  #fetchAhead(): void {
    this.#requested = Math.max(this.#requested, this.#visited++);
    let rows = 0;
    for (const { fromRow, toRow } of this.#fetching.keys()) rows += toRow - fromRow;
    const hasRoom = () => this.#fetching.size < (rows < rowsAheadMax ? smallAheadMax : aheadMax);
    while (this.#requested < this.#visits.length && hasRoom()) {
      const read = this.#visits[this.#requested++]!;
      rows += read.toRow - read.fromRow;
      // A failure is reported when it is this read's turn.
      if (!this.#kept.has(read) && !this.#fetching.has(read)) this.#fetch(read).catch(() => {});
    }
  }

  #fetch(read: PlannedRead): Promise<FetchedRows> {
    const { pathsIn, signal } = this.#options;
    const fetching = this.#fetching.get(read) ?? fetchRows(read, (rows) => pathsIn(read, rows), signal);
    this.#fetching.set(read, fetching);
    return fetching;
  }
}
