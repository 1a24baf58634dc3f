// Rejects writes before the disk is full, because committing the WAL and deleting old data need space themselves.

import { diskSpace, type Logger } from '@signaldb/runtime';
import { everyTick } from '@signaldb/runtime/async';
import type { Log } from '@signaldb/wal';
import { Refusal } from '../refusal.ts';

/** What a reserve needs of its acceptor. */
export interface DiskReserveOptions {
  readonly dataDir: string;
  readonly log: Pick<Log, 'bytes' | 'durableLsn' | 'trimmedLsn' | 'endSegment' | 'dropRetained'>;
  readonly sender: { commit(lsn: number, waitMsMax: number): Promise<boolean> };
  /** Resolves when the WAL is mended and has its next LSN. */
  readonly registered: Promise<void>;
  /** Whether the writer uses the same disk. */
  readonly hasWriter: boolean;
  readonly logger: Pick<Logger, 'warn' | 'error'>;
}

/** Keeps a part of the acceptor's disk free. */
export interface DiskReserve {
  /** Counts a record that is about to be appended. @throws Refusal if it would take space of the reserve */
  take(bytes: number): void;
  /** Why writes are rejected. Undefined if there is room. */
  problem(): string | undefined;
  close(): void;
}

const measureMs = 1000;
/** Writes that use up the room cause further measurements. */
const measureMsMin = 50;
const warningIntervalMs = 600_000;
/** Rows that don't compress are copied to a hot file, a merged file and the store before their record is deleted. */
const copiesByWriter = 3;
/** A long WAL is committed and deleted in parts. */
const copiedBytesMax = 2 ** 30;

const full = 'the disk of the acceptor is full; free some space or enlarge it';

/** Measures the disk every second. While it is short of space, the WAL is committed and trimmed early. */
export async function openDiskReserve(options: DiskReserveOptions): Promise<DiskReserve> {
  const { dataDir, log, sender, registered, hasWriter, logger } = options;
  const copies = hasWriter ? copiesByWriter : 0;
  let roomBytes = 0;
  /** The last record may exceed the room by this much, so that small writes aren't accepted long after large ones. */
  let excessBytesMax = 0;
  let takenBytes = 0;
  let isFreeing = false;
  let checkedMs = -Infinity;
  let warnedMs = -Infinity;

  /** Returns whether the WAL is so large that it should make room. */
  async function measure(): Promise<boolean> {
    const takenBefore = takenBytes;
    const { freeBytes, reserveBytes } = await diskSpace(dataDir);
    excessBytesMax = reserveBytes / 8;
    const isCommitted = log.trimmedLsn >= log.durableLsn;
    const copiedBytes = isCommitted ? 0 : Math.min(copies * log.bytes, copiedBytesMax);
    roomBytes = freeBytes - reserveBytes - copiedBytes - (takenBytes - takenBefore);
    return roomBytes < (1 + copies) * Math.min(log.bytes, reserveBytes);
  }

  async function free(): Promise<void> {
    if (isFreeing) return;
    isFreeing = true;
    try {
      await registered;
      const lsn = log.durableLsn;
      await log.endSegment(lsn);
      if (lsn > log.trimmedLsn) await sender.commit(lsn, 10 * measureMs);
      log.dropRetained();
    } catch (err) {
      logger.error({ err }, 'could not delete old parts of the log');
    } finally {
      isFreeing = false;
    }
  }

  async function check(): Promise<void> {
    if (performance.now() - checkedMs < measureMsMin) return;
    checkedMs = performance.now();
    if (await measure()) await free();
  }

  await measure();
  const timer = everyTick(measureMs, check);
  return {
    take(bytes) {
      if (roomBytes < (1 + copies) * (log.bytes + bytes)) void check();
      if (roomBytes <= 0 || bytes > roomBytes + excessBytesMax) {
        if (performance.now() - warnedMs >= warningIntervalMs) {
          warnedMs = performance.now();
          logger.warn(
            { dataDir },
            'writes are rejected until the disk has room: enlarge it, or set writer.retentionBytesMax for local tables',
          );
        }
        throw new Refusal('no_space', full);
      }
      takenBytes += (1 + copies) * bytes;
      roomBytes -= (1 + copies) * bytes;
    },
    problem: () => (roomBytes <= 0 ? full : undefined),
    close: () => timer.close(),
  };
}
