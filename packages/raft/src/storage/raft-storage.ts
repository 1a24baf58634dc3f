import { setTimeout as sleep } from 'node:timers/promises';
import { StoredRecord, StoredWrite } from '@signaldb/proto/raft/raft';
import { type Log, type LogIo, openLog, WalError } from '@signaldb/wal';
import type { Member } from '../core/messages.ts';
import { RaftError } from '../core/raft-error.ts';
import type { InitialState, Write } from '../core/ready.ts';
import { addEntries, encodeSnapshot, toNumber } from '../wire/entry-codec.ts';
import { Parts } from '../wire/parts.ts';
import { readState } from './read-state.ts';
import { RecordPositions } from './record-positions.ts';

export interface RaftStorageOptions {
  readonly dir: string;
  /**
   * The members with which a new log begins. Ignored if there is already a log. Empty for a member that will be added
   * later.
   */
  readonly membership: readonly Member[];
  /** The size of a segment of the write-ahead log in bytes. Default 16 MiB. */
  readonly segmentBytesMax?: number;
  /**
   * If false, acknowledged data may be lost in a power failure, but not if only the process is killed. Default true.
   */
  readonly fsync?: boolean;
  /** File operations. Default: those of the file system. */
  readonly io?: LogIo;
  /** Milliseconds since 1970. Default: a steady clock. */
  readonly now?: () => number;
  /** Waits before a write to a full disk is repeated. Default: one second. */
  readonly pause?: () => Promise<void>;
}

/** A member's data on disk: its log, vote and newest snapshot. */
export interface RaftStorage {
  /** The state on disk when it was opened. */
  readonly initial: InitialState;
  /** Why writes wait for space on the disk. Undefined if they don't. */
  readonly full: Error | undefined;
  /**
   * Writes in the order of the calls. Resolves when this write and all earlier ones are on disk. @throws WalError,
   * after which the member has to stop
   */
  write(write: Write): Promise<void>;
  /** Waits for pending writes, then releases the folder. */
  close(): Promise<void>;
}

const recordKind = 1;
/** Below this size, one copy is cheaper than writing many parts. */
const joinedBytesMax = 2 ** 18;
const isFull = (error: unknown): boolean =>
  error instanceof WalError && ['NO_SPACE', 'LOG_FULL', 'QUEUE_FULL'].includes(error.code);

/**
 * Opens the folder of a member, which is one write-ahead log. Each write is one record and therefore atomic. The log
 * also contains the snapshots.
 * @throws WalError LOCKED, IO, FORMAT; DAMAGED or RaftError DAMAGED if data is missing or unreadable
 */
export async function openRaftStorage(options: RaftStorageOptions): Promise<RaftStorage> {
  const { dir, membership, segmentBytesMax = 16 * 2 ** 20, fsync = true, io, now } = options;
  const log = await openLog({
    dir,
    segmentBytesMax,
    recordBytesMax: 2 ** 31, // A snapshot is one record.
    fsync,
    ...(io && { io }),
    ...(now && { now }),
    intact: { acknowledgedLsn: ({ payload }) => toNumber(StoredRecord.decode(payload).durableLsn) },
    onBroken: ({ segment, offset }) => {
      throw new RaftError('DAMAGED', `${segment} became unreadable at byte ${offset}`);
    },
  });
  try {
    const positions = new RecordPositions();
    const found = await readState(log, positions);
    const writer = createWriter(log, positions, options.pause ?? pauseOneSecond);
    const initial = found ?? (await begin(writer.write, membership));
    return Object.assign(writer, { initial });
  } catch (error) {
    await log.close();
    throw error;
  }
}

/** Begins a new log with a snapshot that contains only the members. */
async function begin(write: RaftStorage['write'], membership: readonly Member[]): Promise<InitialState> {
  const snapshot = { index: 0, term: 0, membership, data: Buffer.alloc(0) };
  const hardState = { term: 0, vote: undefined, commit: 0 };
  await write({ number: 0, hardState, entries: [], snapshot: { ...snapshot, isReceived: false }, firstIndex: 1 });
  return { hardState, snapshot, previous: { index: 0, term: 0 }, entries: [], commit: 0 };
}

const pauseOneSecond = () => sleep(1000);

function createWriter(log: Log, positions: RecordPositions, pause: () => Promise<void>): Omit<RaftStorage, 'initial'> {
  let waiting: Write[] = [];
  let writing: Promise<void> | undefined;
  let isClosing = false;
  let full: Error | undefined;

  /** Writes everything that was requested during the last write as one record. */
  async function writeNext(): Promise<void> {
    await Promise.resolve(); // Includes other requests of the same turn of the event loop.
    const writes = waiting;
    waiting = [];
    writing = undefined;
    const payload = encode(writes, log.durableLsn);
    for (;;) {
      try {
        const { lsn, durable } = log.append({ kind: recordKind, tenant: '', payload });
        await durable;
        full = undefined;
        for (const write of writes) positions.note(lsn, write);
        return;
      } catch (error) {
        if (!isFull(error) || isClosing) throw error;
        full ??= error as Error;
        await pause();
      }
    }
  }

  let tail: Promise<void> = Promise.resolve();
  return {
    get full() {
      return full;
    },
    async write(write) {
      // The leader's snapshot replaces all that waits. So a full disk doesn't fill the memory too.
      if (write.snapshot?.isReceived) waiting = [];
      waiting.push(write);
      writing ??= tail.then(writeNext);
      const written = writing;
      tail = written;
      tail.catch(() => {}); // Every caller gets the error.
      await written;
      if (write.snapshot) await log.trim(positions.unneededThrough(write.firstIndex));
    },
    async close() {
      isClosing = true;
      await tail.catch(() => {});
      await log.close();
    },
  };
}

/** Large commands and snapshots are written from where they are. */
function encode(writes: readonly Write[], durableLsn: number): readonly Uint8Array[] {
  const record = new Parts().add(StoredRecord.encode({ writes: [], durableLsn: BigInt(durableLsn) }).finish());
  for (const { hardState, entries, snapshot } of writes) {
    const small = {
      term: BigInt(hardState.term),
      vote: hardState.vote ?? '',
      commit: BigInt(hardState.commit),
      firstEntryIndex: BigInt(entries[0]?.index ?? 0),
      isSnapshotReceived: snapshot?.isReceived ?? false,
    };
    const write = new Parts().add(StoredWrite.encode({ ...small, entries: [], snapshot: undefined }).finish());
    addEntries(write, 5, entries);
    if (snapshot) write.field(6, encodeSnapshot(snapshot));
    record.field(1, write);
  }
  return record.length < joinedBytesMax ? [record.join()] : record.all;
}
