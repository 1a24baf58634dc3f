import { type Cut, notesBytes } from '../rows/cut.ts';
import { readHotRows } from '../rows/hot-rows.ts';
import type { LogTable } from '../rows/log-table.ts';
import type { WriterContext } from '../writer-context.ts';
import type { Refusals } from './refusals.ts';

/** The part of one WAL that a commit contains. */
export interface Share {
  readonly part: LogTable;
  readonly cuts: readonly Cut[];
}

/**
 * The cuts of one table that aren't in it yet. Each of them is committed, set aside or dropped in the end, and then
 * frees its files and memory.
 */
export class CommitQueue {
  readonly #context: WriterContext;
  readonly #refusals: Refusals;
  readonly #onChange: () => void;
  /** The commits whose outcome isn't known yet. */
  readonly #uncertain = new Set<readonly Share[]>();
  /** The rows that are being committed, from the addition of their columns on. */
  readonly storing = new Set<readonly Share[]>();

  /** @param onChange called when cuts were committed, set aside or discarded, and when the outcome of a commit is known */
  constructor(context: WriterContext, refusals: Refusals, onChange: () => void) {
    this.#context = context;
    this.#refusals = refusals;
    this.#onChange = onChange;
  }

  /** Whether a commit is running. */
  get isBusy(): boolean {
    return this.#uncertain.size > 0;
  }

  /** The cuts that can be committed now: the oldest ones of each WAL, up to a size limit. */
  committable(parts: readonly LogTable[], bytesMax: number): Share[] {
    let bytes = 0;
    return parts.flatMap((part) => {
      const cuts: Cut[] = [];
      for (const cut of part.cuts) {
        if (cut.state !== 'hot' || cut.spareOf || (bytes > 0 && bytes >= bytesMax)) break;
        cuts.push(cut);
        bytes += cut.files.reduce((sum, file) => sum + file.bytes, 0);
      }
      return cuts.length > 0 ? [{ part, cuts }] : [];
    });
  }

  /**
   * Runs a commit of these rows. Until it has ended, it isn't known whether they are in the table. Their stream may end
   * before that, and then they are sent again.
   */
  async during<T>(shares: readonly Share[], commit: () => Promise<T>): Promise<T> {
    this.#uncertain.add(shares);
    try {
      return await commit();
    } finally {
      this.#uncertain.delete(shares);
      this.#onChange();
    }
  }

  /** The part of a WAL whose row with this LSN is being committed. */
  partBeingCommitted(logId: string, lsn: number): LogTable | undefined {
    const shares = [...this.#uncertain].flat();
    const isIn = ({ part, cuts }: Share) =>
      part.log.logId === logId && cuts[0]!.firstLsn <= lsn && lsn <= cuts.at(-1)!.lastLsn;
    return shares.find(isIn)?.part;
  }

  /** Call this when the rows are in the table. */
  settle({ part, cuts }: Share): void {
    for (const cut of cuts) if (cut.state === 'hot') this.#end(cut, 'committed');
    this.forget(part, cuts);
  }

  /**
   * Sets rows aside that can't be committed, in the form of their hot files. `isUncertain` means that an earlier commit
   * may have succeeded.
   */
  async giveUp({ part, cuts }: Share, reason: Error, isUncertain: boolean): Promise<void> {
    for (const cut of cuts) {
      const { log, firstLsn, lastLsn } = cut;
      if (cut.state === 'hot' && cut.points) await this.#refusals.setAside(log, cut.received!, reason, isUncertain);
      else if (cut.state === 'hot' && cut.hasSeries && cut.files.length > 0)
        throw new Error(`${reason.message}; the points are no longer in memory, so they have to be sent again`);
      const batches = cut.state === 'hot' && !cut.hasSeries ? await readHotRows(cut) : [];
      if (batches.length > 0) await this.#refusals.keep(log, { batches, firstLsn, lastLsn, isUncertain }, reason);
      if (cut.state === 'hot') this.#end(cut, 'dropped'); // Unless its stream has ended in the meantime.
    }
    this.forget(part, cuts);
  }

  /** Discards rows and tells their senders the reason. */
  discard(part: LogTable, cuts: readonly Cut[], reason: string): void {
    for (const cut of cuts) {
      this.#end(cut, 'dropped');
      this.#refusals.tell(cut.log, cut, reason);
    }
    this.forget(part, cuts);
  }

  /** Drops all cuts of a WAL whose stream has ended, because their rows will be sent again. */
  drop(part: LogTable): void {
    for (const cut of part.cuts) this.#end(cut, 'dropped');
    this.#remove(part, part.cuts);
  }

  /** A spare cut isn't needed if its rows are in the table. */
  release(part: LogTable, cut: Cut): void {
    this.#end(cut, 'dropped');
    this.forget(part, [cut]);
  }

  /** Frees the generation of a cut. Queries then read its hot files. */
  releasePoints(cut: Cut): void {
    if (!cut.points) return;
    cut.points.release();
    cut.points = cut.received = undefined;
  }

  /** These cuts no longer delay the acknowledgements of the WAL. */
  forget(part: LogTable, cuts: readonly Cut[]): void {
    this.#remove(part, cuts);
    part.log.progress();
    this.#onChange();
  }

  #remove(part: LogTable, cuts: readonly Cut[]): void {
    const gone = new Set(cuts);
    for (const cut of part.cuts) if (gone.has(cut)) this.#context.memory.give(notesBytes(cut));
    part.cuts = part.cuts.filter((cut) => !gone.has(cut));
  }

  #end(cut: Cut, state: 'committed' | 'dropped'): void {
    cut.state = state;
    this.#context.hotFiles.retire(cut.files, state === 'committed');
    if (cut.batches) this.#context.mergeMemory.give(cut.batchBytes);
    cut.batches = undefined;
    this.releasePoints(cut);
  }
}
