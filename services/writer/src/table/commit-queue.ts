import { type Chunk, notesBytes } from '../rows/chunk.ts';
import { readHotRows } from '../rows/hot-rows.ts';
import type { LogTable } from '../rows/log-table.ts';
import type { WriterContext } from '../writer-context.ts';
import type { Refusals } from './refusals.ts';

/** The part of one WAL that a commit contains. */
export interface Contribution {
  readonly part: LogTable;
  readonly chunks: readonly Chunk[];
}

/**
 * The chunks of one table that aren't in it yet. Each of them is committed, set aside or dropped in the end, and then
 * frees its files and memory.
 */
export class CommitQueue {
  readonly #context: WriterContext;
  readonly #refusals: Refusals;
  readonly #onChange: () => void;
  /** The commits whose outcome isn't known yet. */
  readonly #uncertain = new Set<readonly Contribution[]>();
  /** The rows that are being committed, from the addition of their columns on. */
  readonly storing = new Set<readonly Contribution[]>();

  /** @param onChange called when chunks were committed, set aside or discarded, and when the outcome of a commit is known */
  constructor(context: WriterContext, refusals: Refusals, onChange: () => void) {
    this.#context = context;
    this.#refusals = refusals;
    this.#onChange = onChange;
  }

  /** Whether a commit is running. */
  get isBusy(): boolean {
    return this.#uncertain.size > 0;
  }

  /** The chunks that can be committed now: the oldest ones of each WAL, up to a size limit. */
  committable(parts: readonly LogTable[], bytesMax: number): Contribution[] {
    let bytes = 0;
    return parts.flatMap((part) => {
      const chunks: Chunk[] = [];
      for (const chunk of part.chunks) {
        if (chunk.state !== 'hot' || chunk.spareOf || (bytes > 0 && bytes >= bytesMax)) break;
        chunks.push(chunk);
        bytes += chunk.files.reduce((sum, file) => sum + file.bytes, 0);
      }
      return chunks.length > 0 ? [{ part, chunks }] : [];
    });
  }

  /**
   * Runs a commit of these rows. Until it has ended, it isn't known whether they are in the table. Their stream may end
   * before that, and then they are sent again.
   */
  async during<T>(contributions: readonly Contribution[], commit: () => Promise<T>): Promise<T> {
    this.#uncertain.add(contributions);
    try {
      return await commit();
    } finally {
      this.#uncertain.delete(contributions);
      this.#onChange();
    }
  }

  /** The part of a WAL whose row with this LSN is being committed. */
  partBeingCommitted(logId: string, lsn: number): LogTable | undefined {
    const contributions = [...this.#uncertain].flat();
    const isIn = ({ part, chunks }: Contribution) =>
      part.log.logId === logId && chunks[0]!.firstLsn <= lsn && lsn <= chunks.at(-1)!.lastLsn;
    return contributions.find(isIn)?.part;
  }

  /** Call this when the rows are in the table. */
  settle({ part, chunks }: Contribution): void {
    for (const chunk of chunks) if (chunk.state === 'hot') this.#end(chunk, 'committed');
    this.forget(part, chunks);
  }

  /**
   * Sets rows aside that can't be committed, in the form of their hot files. `isUncertain` means that an earlier commit
   * may have succeeded.
   */
  async giveUp({ part, chunks }: Contribution, reason: Error, isUncertain: boolean): Promise<void> {
    for (const chunk of chunks) {
      const { log, firstLsn, lastLsn } = chunk;
      if (chunk.state === 'hot' && chunk.points)
        await this.#refusals.setAside(log, chunk.received!, reason, isUncertain);
      else if (chunk.state === 'hot' && chunk.hasSeries && chunk.files.length > 0)
        throw new Error(`${reason.message}; the points are no longer in memory, so they have to be sent again`);
      const batches = chunk.state === 'hot' && !chunk.hasSeries ? await readHotRows(chunk) : [];
      if (batches.length > 0) await this.#refusals.keep(log, { batches, firstLsn, lastLsn, isUncertain }, reason);
      if (chunk.state === 'hot') this.#end(chunk, 'dropped'); // Unless its stream has ended in the meantime.
    }
    this.forget(part, chunks);
  }

  /** Discards rows and tells their senders the reason. */
  discard(part: LogTable, chunks: readonly Chunk[], reason: string): void {
    for (const chunk of chunks) {
      this.#end(chunk, 'dropped');
      this.#refusals.tell(chunk.log, chunk, reason);
    }
    this.forget(part, chunks);
  }

  /** Drops all chunks of a WAL whose stream has ended, because their rows will be sent again. */
  drop(part: LogTable): void {
    for (const chunk of part.chunks) this.#end(chunk, 'dropped');
    this.#remove(part, part.chunks);
  }

  /** A spare chunk isn't needed if its rows are in the table. */
  release(part: LogTable, chunk: Chunk): void {
    this.#end(chunk, 'dropped');
    this.forget(part, [chunk]);
  }

  /** Frees the generation of a chunk. Queries then read its hot files. */
  releasePoints(chunk: Chunk): void {
    if (!chunk.points) return;
    chunk.points.release();
    chunk.points = chunk.received = undefined;
  }

  /** These chunks no longer delay the acknowledgements of the WAL. */
  forget(part: LogTable, chunks: readonly Chunk[]): void {
    this.#remove(part, chunks);
    part.log.progress();
    this.#onChange();
  }

  #remove(part: LogTable, chunks: readonly Chunk[]): void {
    const gone = new Set(chunks);
    for (const chunk of part.chunks) if (gone.has(chunk)) this.#context.memory.give(notesBytes(chunk));
    part.chunks = part.chunks.filter((chunk) => !gone.has(chunk));
  }

  #end(chunk: Chunk, state: 'committed' | 'dropped'): void {
    chunk.state = state;
    this.#context.hotFiles.retire(chunk.files, state === 'committed');
    if (chunk.batches) this.#context.mergeMemory.give(chunk.batchBytes);
    chunk.batches = undefined;
    this.releasePoints(chunk);
  }
}
