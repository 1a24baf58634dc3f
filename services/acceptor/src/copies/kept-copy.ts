import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { GrpcError, Status } from '@signaldb/grpc';
import type { LogCopyPiece } from '@signaldb/protocol';
import { Semaphore } from '@signaldb/runtime/async';
import { type CheckedCopy, createLogIo, expandLogCopy, type LogCopy, openLogCopy } from '@signaldb/wal';

export interface KeptCopyOptions {
  readonly dir: string;
  readonly logId: string;
  readonly fsync: boolean;
}

/**
 * A copy of another acceptor's WAL. One sender writes to it at a time. After the copy was offered for recovery, it
 * accepts nothing from senders that know only the epoch of that time, even after a restart.
 */
export class KeptCopy {
  readonly logId: string;
  readonly dir: string;
  readonly #fsync: boolean;
  readonly #io = createLogIo();
  #copy: LogCopy | undefined;
  #sender: AbortController | undefined;
  /** Operations on the files run one after another. */
  readonly #semaphore = new Semaphore();
  #isReleased = false;
  #checked: (CheckedCopy & { readonly state: string }) | undefined;
  /** When a sender last wrote, by `performance.now`. */
  usedMs = performance.now();
  /** The epoch of the last sender since this start. */
  copiesEpoch = 0;

  constructor({ dir, logId, fsync }: KeptCopyOptions) {
    this.logId = logId;
    this.dir = dir;
    this.#fsync = fsync;
  }

  get hasSender(): boolean {
    return this.#sender?.signal.aborted === false;
  }

  get bytes(): number {
    return this.#copy?.bytes ?? 0;
  }

  /** The copy has no record below this LSN. 0 until it is opened and has a piece. */
  get firstLsn(): number {
    return this.#copy?.firstLsn ?? 0;
  }

  get syncedLsn(): number {
    return this.#copy?.syncedLsn ?? 0;
  }

  /**
   * Accepts a sender and ends the previous one.
   * @throws GrpcError FAILED_PRECONDITION if the copy was offered in this epoch or later
   */
  async admit(copiesEpoch: number): Promise<{ readonly copy: LogCopy; readonly sender: AbortController }> {
    return this.#semaphore.run(async () => {
      this.#checkNotReleased();
      const offeredEpoch = await this.#offeredEpoch();
      if (copiesEpoch <= offeredEpoch) {
        const message = `the copy of log ${this.logId} was offered for recovery in epoch ${offeredEpoch}`;
        throw new GrpcError(Status.FAILED_PRECONDITION, message);
      }
      this.#endSender('another stream has taken the copy');
      const copy = await this.#open();
      const sender = new AbortController();
      this.#sender = sender;
      this.copiesEpoch = copiesEpoch;
      this.usedMs = performance.now();
      return { copy, sender };
    });
  }

  /** Writes a piece, unless another sender has taken over. */
  append(sender: AbortController, piece: LogCopyPiece): Promise<void> {
    return this.#semaphore.run(async () => {
      sender.signal.throwIfAborted();
      const copy = this.#copy!;
      if (piece.length > 0) await copy.append(piece);
      await copy.trim(piece.trimmedLsn);
      this.usedMs = performance.now();
    });
  }

  /** Accepts nothing more from senders that know only this epoch. Returns what the copy can give back. */
  offer(copiesEpoch: number): Promise<CheckedCopy> {
    return this.#semaphore.run(async () => {
      this.#checkNotReleased();
      this.#endSender('the acceptor of the log is gone');
      const copy = await this.#open();
      if (copiesEpoch > (await this.#offeredEpoch()))
        await this.#io.replaceText(this.#offeredPath, `${copiesEpoch}\n`, true);
      return this.#check(copy);
    });
  }

  /** Finds out what the copy can give back. */
  check(): Promise<CheckedCopy> {
    return this.#semaphore.run(async () => {
      this.#checkNotReleased();
      return this.#check(await this.#open());
    });
  }

  /** Continues a copy that was released for a recovery which failed. */
  reuse(): void {
    this.#isReleased = false;
  }

  /** Deletes what the WAL doesn't need any more. */
  trim(throughLsn: number): Promise<void> {
    return this.#semaphore.run(async () => {
      this.#checkNotReleased();
      await (await this.#open()).trim(throughLsn);
    });
  }

  /** Closes the copy. It can't be used any more, unless `reuse` is called. */
  release(): Promise<void> {
    return this.#semaphore.run(async () => {
      this.#isReleased = true;
      this.#endSender('the copy is not kept any more');
      await this.#copy?.close();
      this.#copy = undefined;
    });
  }

  /** Closes the copy like `release`, and converts it to a folder that can be opened as the WAL. */
  async takeOver(): Promise<string> {
    await this.release();
    const into = join(this.dir, 'log');
    await rm(into, { recursive: true, force: true }); // An earlier attempt may have been interrupted here.
    await expandLogCopy({ dir: this.dir, into, logId: this.logId });
    return into;
  }

  async delete(): Promise<void> {
    await this.release();
    await rm(this.dir, { recursive: true, force: true });
  }

  get #offeredPath(): string {
    return join(this.dir, 'offered');
  }

  /** The last epoch in which the copy was offered. -1 if it never was. */
  async #offeredEpoch(): Promise<number> {
    return Number((await this.#io.readText(this.#offeredPath)) ?? -1);
  }

  /** Reads the whole copy, but only once if nothing has changed: an offer is repeated while the control plane is away. */
  async #check(copy: LogCopy): Promise<CheckedCopy> {
    const state = `${await copy.sync()} ${copy.bytes}`;
    if (this.#checked?.state !== state) this.#checked = { state, ...(await copy.check()) };
    return this.#checked;
  }

  async #open(): Promise<LogCopy> {
    this.#copy ??= await openLogCopy({ dir: this.dir, fsync: this.#fsync });
    return this.#copy;
  }

  #checkNotReleased(): void {
    if (this.#isReleased)
      throw new GrpcError(Status.UNAVAILABLE, `the copy of log ${this.logId} is being recovered or deleted`);
  }

  #endSender(reason: string): void {
    this.#sender?.abort(new GrpcError(Status.ABORTED, reason));
  }
}
