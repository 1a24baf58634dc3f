import { closeSync, fstatSync, ftruncateSync, openSync, read, readSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { BytePacer, GrpcError, Status, youngGarbageCollector } from '@signaldb/grpc';
import type { FirstRuns } from './process-messages.ts';
import { layout, slotOffset, slotsPerLane, writeSlot } from './row-slots.ts';

/** The messages in a slot of a lane, as reported by the process. */
export interface SlotContent {
  readonly slot: number;
  readonly lengths: readonly number[];
}

/** The unit of `stat`, whatever the block size of the file system is. */
const blockBytes = 512;

/** More than passes through this process at once. Buffers that survive two young collections become old. */
const collectEveryBytes = 16 << 20;

const readAt = promisify(read);
/** Copying so few bytes from the page cache takes less time than a turn through the thread pool. */
const syncBytesMax = 256 << 10;

let filesMade = 0;

/**
 * The querier's side of the file to which an SQL process writes its rows. The process isn't trusted, so its messages
 * and the content of the file are checked.
 */
export class RowFile {
  readonly fd: number;
  readonly #bytesMax: number;
  readonly #pacer = new BytePacer(collectEveryBytes, youngGarbageCollector());
  readonly #lanes: boolean[] = [];
  readonly #waiting: (() => void)[] = [];
  #reading = 0;
  #isClosed = false;

  /**
   * Creates the file in a folder and removes its name at once. @param bytesMax the limit for the content of one slot
   */
  constructor(folder: string | undefined, bytesMax: number) {
    this.#bytesMax = bytesMax;
    const path = join(folder ?? tmpdir(), `rows-${process.pid}-${filesMade++}`);
    this.fd = openSync(path, 'wx+', 0o600);
    unlinkSync(path);
  }

  /** The number of lanes in use. */
  get lanes(): number {
    return this.#lanes.filter(Boolean).length;
  }

  /** The disk space of the file. */
  get bytes(): number {
    return this.#isClosed ? 0 : fstatSync(this.fd).blocks * blockBytes;
  }

  /** Resolves when a lane is released. */
  released(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Reserves a lane for a query. Release it with `give`. */
  take(): number {
    const free = this.#lanes.indexOf(false);
    const lane = free < 0 ? this.#lanes.length : free;
    this.#lanes[lane] = true;
    return lane;
  }

  /** Releases the lane of a finished query. When no lane is in use, the file's disk space is freed. */
  give(lane: number): void {
    this.#lanes[lane] = false;
    if (this.lanes === 0 && !this.#isClosed) ftruncateSync(this.fd, 0);
    for (const wake of this.#waiting.splice(0)) wake();
  }

  /** Puts a query's own tables into the first slot of its lane, and returns their sizes. If that fails, the lane is released. */
  writeTables(lane: number, tables: NonNullable<FirstRuns['tables']>): { name: string; bytes: number }[] {
    try {
      const sizes = writeSlot(
        this.fd,
        tables.map(({ rows }) => rows),
        slotOffset(lane, 0),
      );
      return tables.map(({ name }, i) => ({ name, bytes: sizes[i]! }));
    } catch (error) {
      this.give(lane);
      throw error;
    }
  }

  /** Copies the messages of a slot. @throws GrpcError INTERNAL if they are missing */
  async read(lane: number, { slot, lengths }: SlotContent): Promise<Buffer[]> {
    if (!Number.isInteger(slot) || slot < 0 || slot >= slotsPerLane) throw broken(`unknown slot ${slot}`);
    if (!lengths.every((length) => Number.isInteger(length) && length >= 0)) throw broken('invalid message length');
    const { starts, bytes } = layout(lengths);
    if (bytes > this.#bytesMax) throw broken(`${bytes} bytes at once are more than the ${this.#bytesMax} allowed`);
    this.#pacer.count(bytes);
    const all = Buffer.allocUnsafeSlow(bytes);
    await this.#fill(all, slotOffset(lane, slot));
    return starts.map((start, i) => all.subarray(start, start + lengths[i]!));
  }

  async #fill(target: Buffer, position: number): Promise<void> {
    if (this.#isClosed) throw broken('its file is closed');
    this.#reading++;
    try {
      for (let filled = 0; filled < target.length;) {
        const range = [this.fd, target, filled, target.length - filled, position + filled] as const;
        const got = target.length <= syncBytesMax ? readSync(...range) : (await readAt(...range)).bytesRead;
        if (got === 0) throw broken(`${target.length - filled} bytes are missing`);
        filled += got;
      }
    } finally {
      this.#reading--;
      this.#closeWhenIdle();
    }
  }

  /** May be called twice. Reads in progress are completed. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#closeWhenIdle();
  }

  #closeWhenIdle(): void {
    if (this.#isClosed && this.#reading === 0) closeSync(this.fd);
  }
}

function broken(what: string): GrpcError {
  return new GrpcError(Status.INTERNAL, `the tenant’s SQL process sent invalid rows: ${what}`);
}
