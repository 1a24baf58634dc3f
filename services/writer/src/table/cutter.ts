import { setTimeout as sleep } from 'node:timers/promises';
import { hasSeries } from '@signaldb/tables';
import { type Chunk, notesBytes } from '../rows/chunk.ts';
import type { LogTable, RowTimeBounds } from '../rows/log-table.ts';
import type { ReceivedRows } from '../rows/runs.ts';
import type { WriterContext } from '../writer-context.ts';
import type { CommitQueue } from './commit-queue.ts';
import type { DropHandling } from './drop-handling.ts';
import { makeHotFiles, type TargetTable } from './make-hot-files.ts';
import type { TableHandle } from './table-handle.ts';
import { TableGoneError } from './table-state.ts';

/** Chunks with fewer rows than this are joined before they are stored. */
export const smallChunkRowsMax = 30_000;
/** A table that can't be opened, while others can, may use this share of the memory for rows without a hot file. */
const tableShareMax = 0.25;

interface CutOptions {
  /** Why the table can't take the rows. */
  readonly reason?: Error;
  readonly batchesMax?: number;
  /** Whether the file will be committed at once, so that it needs its final form. */
  readonly isCommitDue?: boolean;
  readonly spareOf?: Chunk['spareOf'];
}

interface CutterParts extends TargetTable {
  readonly commits: CommitQueue;
  readonly drops: Pick<DropHandling, 'checkGone' | 'discardForCut'>;
}

/**
 * Makes hot files of a table's rows: when there are enough of them, when they have waited long enough, or when a query
 * needs them.
 */
export class Cutter {
  readonly #context: WriterContext;
  readonly #table: TableHandle;
  readonly #parts: CutterParts;
  #lastCutAt = Number.NEGATIVE_INFINITY;
  #requested: Promise<void> | undefined;
  #isCuttingAged = false;

  constructor(context: WriterContext, parts: CutterParts) {
    this.#context = context;
    this.#table = parts.table;
    this.#parts = parts;
  }

  cutIfLarge(part: LogTable): void {
    const { cutRowsMin, cutBytesMin, memoryBytesMax } = this.#context.config;
    const { points, state } = part;
    const share = points ? points.bytes / this.#context.heads.uncommitted.bytesMax : part.waitingBytes / memoryBytesMax;
    if (points && state === 'open') return; // The schedule ends generations.
    if (state !== 'opening') {
      if (part.waitingRows >= cutRowsMin || part.waitingBytes >= cutBytesMin) this.cut(part);
    } else if (share > tableShareMax && this.#table.retries.open.isFailing) {
      this.cut(part, { reason: new Error('the table cannot be opened, and its rows take memory that others need') });
    }
  }

  /**
   * Cuts the rows of all WALs if some have been waiting since `sinceMs`. Then it returns a promise that resolves when the
   * files exist.
   */
  cutAged(sinceMs: number, options: Pick<CutOptions, 'isCommitDue'>): Promise<void> | undefined {
    const isAged = (part: LogTable) => part.waitingRows > 0 && part.waitingSince <= sinceMs;
    if (this.#isCuttingAged || !this.#table.parts.some(isAged)) return undefined;
    this.#isCuttingAged = true;
    const parts = this.#table.parts;
    return this.#discardDropped()
      .catch(() => {}) // The commit tries again.
      .then(async () => {
        this.#isCuttingAged = false;
        for (const part of parts) this.cut(part, options);
        await Promise.all(parts.flatMap((part) => part.chunks.map((chunk) => chunk.ready)));
      });
  }

  /**
   * Rows from before and after the drop of a signal's table must not be in the same file, because queries leave out
   * whole files, not rows.
   */
  async #discardDropped(): Promise<void> {
    await this.#parts.drops.discardForCut();
    await Promise.all(this.#table.parts.map((part) => part.opened));
  }

  /**
   * Resolves when all received rows with times in the range are in hot files. Callers that wait at the same time share
   * a chunk.
   */
  async flush(range: RowTimeBounds = {}): Promise<void> {
    const waiting = () => this.#table.parts.filter((part) => part.waitingRows > 0 && part.mayHold(range));
    await Promise.all(waiting().map((part) => part.opened));
    if (waiting().length > 0) {
      this.#requested ??= this.#cutAllWhenDue();
      await this.#requested;
    }
    await Promise.all(this.#table.parts.flatMap((part) => part.chunks.map((chunk) => chunk.ready)));
  }

  /** Makes hot files of all received rows at once. Resolves when the files exist. */
  async cutNow(): Promise<void> {
    const parts = this.#table.parts;
    await Promise.all(parts.map((part) => part.opened));
    for (const part of parts) this.cut(part);
    await Promise.all(parts.flatMap((part) => part.chunks.map((chunk) => chunk.ready)));
  }

  /**
   * Resolves when all received rows with times in the range can be read, in memory or from hot files. Cuts only rows
   * that can't be read in memory: rows of users' tables, and rows that their table can't take, which are set aside.
   */
  async makeReadable(range: RowTimeBounds): Promise<void> {
    const parts = this.#table.parts;
    await Promise.all(parts.map((part) => (part.state === 'opening' && part.mayHold(range) ? part.opened : undefined)));
    if (!parts.every((part) => this.isReadable(part, range))) await this.flush(range);
  }

  /** Whether the rows of a WAL with times in the range can be read, in memory or from hot files. */
  isReadable(part: LogTable, range: RowTimeBounds): boolean {
    const { signal } = this.#table.state;
    const isPlaced = signal !== undefined && part.state === 'open';
    if (!isPlaced && part.mayHold(range)) return false;
    const encoding = part.chunks.filter((chunk) => chunk.state === 'encoding' && !chunk.spareOf);
    if (encoding.some((chunk) => !signal || !chunk.received)) return false;
    if (signal && hasSeries(signal)) return true;
    const rows = [...encoding.flatMap((chunk) => chunk.received!), ...(isPlaced ? part.waiting : [])];
    if (rows.length === 0) return true;
    return this.#context.recentBatches.fits(rows, { signal: signal!, planned: this.#table.state.planned });
  }

  async #cutAllWhenDue(): Promise<void> {
    const waitMs = this.#lastCutAt + this.#context.config.barrierIntervalMs - performance.now();
    // Even without a pause, this continues only after the caller has recorded the chunk.
    await (waitMs > 0 ? sleep(waitMs) : Promise.resolve());
    try {
      await this.#discardDropped();
    } finally {
      this.#requested = undefined; // After a failure, the next caller tries again.
    }
    for (const part of this.#table.parts) this.cut(part);
  }

  /** Makes hot files of the waiting rows. If the table can't take them, `reason` says why, and they are set aside. */
  cut(part: LogTable, options: CutOptions = {}): void {
    const { reason = part.refusal?.reason, batchesMax, spareOf, isCommitDue = false } = options;
    if (part.state === 'new' || (part.state === 'opening' && !reason)) return;
    const since = part.waitingSince;
    const taken = part.take(batchesMax);
    if (!taken) return;
    this.#lastCutAt = performance.now();
    const runs = taken.rows.flatMap((rows) => rows.runs);
    const hasKeys = this.#context.config.repeatsMax > 0 && runs.some(({ repeatKeys }) => repeatKeys.length > 0);
    const chunk: Chunk = {
      log: part.log,
      firstLsn: taken.rows[0]!.firstLsn,
      lastLsn: taken.rows.at(-1)!.lastLsn,
      rows: taken.rows.reduce((sum, { batch }) => sum + batch.numRows, 0),
      runs,
      since,
      spareOf,
      madeAt: this.#lastCutAt,
      ready: Promise.resolve(),
      state: 'encoding',
      received: reason ? undefined : taken.rows,
      hasSeries: taken.rows[0]!.head !== undefined,
      points: reason ? undefined : taken.points,
      files: [],
      hasSourceRows: hasKeys && runs.length > 1 && !taken.rows[0]!.head,
      stored: { runs: [], sourceRows: [] },
      schemas: [],
      batches: undefined,
      batchBytes: 0,
    };
    part.chunks.push(chunk);
    this.#context.memory.take(notesBytes(chunk));
    this.#context.backPressure.add(taken.bytes);
    chunk.ready = (reason ? this.#giveUp(part, chunk, taken.rows, reason) : this.#make(chunk, taken, isCommitDue))
      .catch((error) => {
        // The stream has ended, or the rows could neither be stored nor set aside. They will be sent again.
        if (chunk.log.isLive)
          this.#context.logger.error(
            { err: error, table: this.#table.name },
            'rows could not be written to disk; the acceptor sends them again',
          );
        chunk.log.end(error as Error);
      })
      .finally(() => {
        if (!chunk.points) chunk.received = undefined;
        this.#context.recentBatches.release(taken.rows);
        this.#context.memory.give(taken.bytes);
        this.#context.backPressure.add(-taken.bytes);
      });
    if (reason) taken.points?.release();
  }

  async #make(
    chunk: Chunk,
    { rows, bytes }: { rows: readonly ReceivedRows[]; bytes: number },
    isCommitDue: boolean,
  ): Promise<void> {
    const { mergeMemory, hotFiles, metrics } = this.#context;
    const isSmall = !chunk.spareOf && !chunk.hasSeries && chunk.rows < smallChunkRowsMax;
    chunk.isProvisional = isSmall && !isCommitDue && mergeMemory.used + bytes <= mergeMemory.bytesMax;
    const { files, batches } = await makeHotFiles(this.#context, this.#parts, chunk, rows);
    if (!chunk.log.isLive || chunk.state !== 'encoding') return hotFiles.retire(files, false);
    chunk.files = files;
    chunk.state = 'hot';
    if (files.length === 0) this.#parts.commits.releasePoints(chunk);
    if (isSmall && files.length > 0 && mergeMemory.tryTake(bytes)) {
      chunk.batches = batches;
      chunk.batchBytes = bytes;
    }
    metrics.cut(this.#table.name, chunk.rows, (performance.now() - chunk.madeAt) / 1000);
  }

  /** Rows without a table. If the table was dropped, they are discarded, and otherwise set aside. */
  async #giveUp(part: LogTable, chunk: Chunk, rows: readonly ReceivedRows[], reason: Error): Promise<void> {
    const { refusals, commits } = this.#parts;
    if (reason instanceof TableGoneError) refusals.tell(chunk.log, chunk, reason.message);
    else await refusals.setAside(chunk.log, rows, reason);
    commits.forget(part, [chunk]);
  }
}
