import { setImmediate } from 'node:timers/promises';
import type { LogFile } from './disk/log-io.ts';
import { noteRecord, type Segment } from './disk/segments.ts';
import { isNoSpace, unlessFull, WalError } from './errors.ts';
import { type EncodedRecord, setGap } from './format/record.ts';

/** A record that is waiting for the disk. */
export interface Pending {
  readonly lsn: number;
  readonly timeMs: number;
  readonly record: EncodedRecord;
  settle(error?: WalError): void;
}

/** The segment to write to, and a way to start the next one. */
export interface CommitTarget {
  readonly segment: Segment;
  readonly file: LogFile;
  readonly salt: number;
  readonly segmentBytesMax: number;
  /** Ends the segment and creates one that begins with the given LSN. */
  roll(firstLsn: number): Promise<void>;
  /** Makes sure that no further record gets this LSN. */
  leaveUnused(lsn: number): void;
}

export interface GroupCommitOptions {
  readonly target: CommitTarget;
  /** The LSN of the last record on disk. */
  readonly lastLsn: number;
  readonly fsync: boolean;
  /** The greatest size of one write in bytes. */
  readonly writeBytesMax: number;
  /** How long a record that nobody waits for may wait for others, to share their write. */
  readonly deferMsMax: number;
  /** Called when records are refused for lack of space. */
  onNoSpace(): void;
  onCommitted(lastLsn: number, bytes: number, syncSeconds: number): void;
  /** Called when a write or an fsync has failed. Nothing is written afterwards. */
  onFailed(error: WalError): void;
}

/**
 * Writes records in order. All records that arrive during a write share the next write and fsync. Records are settled
 * in the same order, when they are on disk or can no longer get there.
 */
export interface GroupCommit {
  /** Adds a record. It is written at once if somebody waits for it, otherwise within `deferMsMax`. */
  add(pending: Pending, isAwaited: boolean): void;
  /** Writes the records up to this LSN at once, because somebody waits for them now. */
  flushUpTo(lsn: number): void;
  /** Leaves the LSNs up to this one unused. Must not be called while records are waiting. */
  skipThrough(lsn: number): void;
  /** Begins the next segment between two writes, if the open one has a record up to this LSN. Never rejects. */
  endSegment(throughLsn: number): Promise<void>;
  /** The number of bytes that are waiting or being written. */
  readonly waitingBytes: number;
  /** Writes what is waiting. Resolves when nothing is waiting any more. */
  idle(): Promise<void>;
}

/** The system writes more parts in several steps, each of which would be forced to disk. */
const syncedPartsMax = 1024;

/** If more is waiting, the write doesn't wait for more: it takes so long that the disk would fall behind. */
const deferBytesMax = 256 << 10;

export function createGroupCommit(options: GroupCommitOptions): GroupCommit {
  const { target } = options;
  let queue: Pending[] = [];
  let waitingBytes = 0;
  let running: Promise<void> | undefined;
  /** Records up to this LSN don't wait for others. */
  let dueLsn = 0;
  let timer: NodeJS.Timeout | undefined;
  let lastLsn = options.lastLsn;
  let failed: WalError | undefined;
  /** The last LSN with which a record was to begin a segment. If that failed, a file with this name may be left. */
  let attemptedLsn = 0;
  const changes: (() => Promise<void>)[] = [];

  async function run(): Promise<void> {
    while (changes.length > 0 || (queue[0] && queue[0].lsn <= dueLsn)) {
      if (changes.length > 0) {
        await changes.shift()!();
        continue;
      }
      if (failed) {
        settleAll(queue.splice(0), failed);
        continue;
      }
      const batch = await nextBatch();
      if (batch.length > 0) await commit(batch);
    }
    running = undefined;
  }

  /** The records of the next write to the current segment. Starts a new segment if not even one record fits. */
  async function nextBatch(): Promise<Pending[]> {
    const isSealed = target.segment.sealedAtLsn !== undefined;
    const room = isSealed ? 0 : target.segmentBytesMax - target.segment.bytes;
    let count = 0;
    let bytes = 0;
    for (const { record } of queue) {
      if (bytes + record.bytes > room || (count > 0 && bytes + record.bytes > options.writeBytesMax)) break;
      bytes += record.bytes;
      count++;
    }
    if (count > 0) return take(count);
    if (target.segment.index.length === 0 && !isSealed) return take(1); // The record is larger than any segment, so it gets its own.
    try {
      if (target.segment.isUncut) await takeBack();
      attemptedLsn = queue[0]!.lsn;
      await target.roll(attemptedLsn);
    } catch (error) {
      if (isNoSpace(error)) refuse(error);
      else fail(error, 'begin a segment');
    }
    return [];
  }

  async function endSegment(throughLsn: number): Promise<void> {
    const { segment } = target;
    const isWritable = !failed && !segment.isUncut && segment.sealedAtLsn === undefined;
    if (!isWritable || segment.lastLsn < attemptedLsn) return;
    if (segment.records === 0 || segment.index[0]!.lsn > throughLsn) return;
    try {
      await target.roll(segment.lastLsn + 1);
    } catch (error) {
      if (!isNoSpace(error)) return fail(error, 'begin a segment');
      // The attempt may have left a file that is named by this LSN. So it stays unused, as that of a refused record.
      segment.sealedAtLsn = segment.lastLsn;
      target.leaveUnused(segment.lastLsn + 1);
      refuse(error);
    }
  }

  function take(count: number): Pending[] {
    if (count === queue.length) {
      const all = queue;
      queue = [];
      return all;
    }
    return queue.splice(0, count);
  }

  async function commit(batch: Pending[]): Promise<void> {
    const { segment, file } = target;
    const start = segment.bytes;
    const first = batch[0]!;
    if (first.lsn !== lastLsn + 1) setGap(first.record, first.lsn - lastLsn - 1, target.salt);
    const parts = batch.length === 1 ? first.record.parts : batch.flatMap((pending) => pending.record.parts);
    const isOneStep = options.fsync && file.writeSynced !== undefined && parts.length <= syncedPartsMax;
    let step = 'take back a write';
    let began = 0;
    try {
      if (segment.isUncut) await takeBack();
      step = 'write';
      began = performance.now();
      await (isOneStep ? file.writeSynced!(parts, start) : file.write(parts, start));
      if (!isOneStep) began = performance.now();
      step = 'fsync';
      if (options.fsync && !isOneStep) await file.sync();
    } catch (error) {
      if (!isNoSpace(error)) return fail(error, step, batch);
      segment.isUncut = true;
      try {
        await unlessFull(takeBack());
      } catch (failure) {
        return fail(failure, 'take back a write', batch);
      }
      return refuse(error, batch);
    }
    const seconds = (performance.now() - began) / 1000;
    let offset = start;
    for (const pending of batch) {
      noteRecord(segment, pending.lsn, offset, pending.record.bytes, pending.timeMs);
      offset += pending.record.bytes;
    }
    lastLsn = batch.at(-1)!.lsn;
    options.onCommitted(lastLsn, offset - start, seconds);
    settleAll(batch);
  }

  /**
   * Cuts off what a refused write has left. Complete records may be there, which must not come back after a power loss. If there is no space for
   * that either, the next write tries it again.
   */
  async function takeBack(): Promise<void> {
    const { segment, file } = target;
    await file.truncate(segment.bytes);
    if (options.fsync) await file.sync();
    segment.isUncut = false;
  }

  /**
   * Refuses the records of a failed write, and all that wait behind them. A client takes the acknowledgement of a record
   * for that of its earlier ones too, so a later record must not succeed before the caller knows of the failure.
   */
  function refuse(error: unknown, batch: readonly Pending[] = []): void {
    settleAll([...batch, ...queue.splice(0)], noSpace(error));
    options.onNoSpace();
  }

  function fail(error: unknown, what: string, batch: readonly Pending[] = []): void {
    failed = new WalError('FAILED', `the log failed to ${what}: ${(error as Error).message}`, error);
    options.onFailed(failed);
    settleAll(batch, failed);
  }

  function settleAll(batch: readonly Pending[], error?: WalError): void {
    for (const pending of batch) {
      waitingBytes -= pending.record.bytes;
      pending.settle(error);
    }
  }

  function flushUpTo(lsn: number): void {
    dueLsn = Math.max(dueLsn, lsn);
    // Records of the same turn of the event loop share the write. It starts at the end of the turn, because that takes
    // time, and callers that don't wait for the disk can be answered before.
    running ??= setImmediate().then(run);
  }

  function flushAll(): void {
    timer = undefined;
    const last = queue.at(-1);
    if (last) flushUpTo(last.lsn);
  }

  return {
    add(pending, isAwaited) {
      queue.push(pending);
      waitingBytes += pending.record.bytes;
      if (isAwaited || waitingBytes > deferBytesMax) flushUpTo(pending.lsn);
      else timer ??= setTimeout(flushAll, options.deferMsMax);
    },
    flushUpTo,
    endSegment: (throughLsn) =>
      new Promise((resolve) => {
        changes.push(() => endSegment(throughLsn).then(resolve));
        flushUpTo(0);
      }),
    skipThrough(lsn) {
      lastLsn = lsn;
    },
    get waitingBytes() {
      return waitingBytes;
    },
    idle: async () => {
      clearTimeout(timer);
      flushAll();
      while (running) await running;
    },
  };
}

function noSpace(error: unknown): WalError {
  return new WalError('NO_SPACE', `no space for the log: ${(error as Error).message}`, error);
}
