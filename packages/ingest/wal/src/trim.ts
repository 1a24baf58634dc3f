import { join } from 'node:path';
import { type LogIo, withFile } from './disk/log-io.ts';
import { readTextAround } from './disk/read-around.ts';
import type { Segment } from './disk/segments.ts';
import { unlessFull } from './errors.ts';
import { decodeTrimMark, encodeTrimMark } from './format/trim-mark.ts';
import type { KeyIndex } from './recovery/idempotency.ts';

export interface TrimmerOptions {
  readonly io: LogIo;
  readonly dir: string;
  readonly now: () => number;
  readonly retainMs: number;
  readonly keys: KeyIndex;
  /** The last LSN before the first segment. Undefined if the log is new; a trim mark in its folder is then ignored. */
  readonly previousLsn: number | undefined;
}

/** Deletes segments that nobody needs, oldest first, and remembers the highest trimmed LSN. */
export interface Trimmer {
  readonly trimmedLsn: number;
  trim(segments: Segment[], throughLsn: number): Promise<void>;
  /**
   * Removes trimmed segments that were only kept for the retention time from `segments`, until `bytes` are free.
   * Returns whether they are.
   */
  makeRoom(segments: Segment[], bytes: number): boolean;
  close(): Promise<void>;
}

const markEveryMs = 1000;

export async function createTrimmer(options: TrimmerOptions): Promise<Trimmer> {
  const { io, dir, now, retainMs, keys } = options;
  const markPath = join(dir, 'trimmed');
  const text = options.previousLsn === undefined ? undefined : await readTextAround(io, markPath);
  let trimmedLsn = text === undefined ? 0 : (decodeTrimMark(text) ?? options.previousLsn!);
  /** The LSN in the file `trimmed`, and the one that certainly survives a power failure. */
  let markedLsn = trimmedLsn;
  let syncedLsn = trimmedLsn;
  let markedMs = 0;
  let marking: Promise<void> = Promise.resolve();
  let tail: Promise<void> = Promise.resolve();
  let overdue: Segment[] = [];

  /** Deletes segments in order, so that no gap remains after a crash. */
  function removeInOrder(removed: readonly Segment[]): Promise<void> {
    const left = [...removed];
    const task = tail.then(async () => {
      // The mark shows at the next start that these segments were deleted and not lost.
      const isMarked = left.length === 0 || (await unlessFull(writeMark({ sync: true })));
      for (let segment = left[0]; segment; segment = left[0]) {
        await removeOne(segment);
        left.shift();
      }
      if (!isMarked) await unlessFull(writeMark({ sync: true }));
      if (removed.length > 0) {
        await io.syncFolder(dir);
        await keys.removeForgotten();
      }
    });
    tail = task.catch(() => {
      overdue.push(...left); // The next trim tries again.
    });
    return task;
  }

  /**
   * Deletes a segment after its keys were written to disk. If the disk is full, the segment's own space is used for the
   * keys.
   */
  async function removeOne(segment: Segment): Promise<void> {
    const keepKeys = () => keys.keep(segment.header.firstLsn, segment.lastLsn);
    const areKept = await unlessFull(keepKeys());
    if (!(await unlessFull(io.remove(segment.path)))) {
      // ZFS can free the blocks of a file when it can't delete its name yet.
      await withFile(io.open(segment.path, 'write'), (file) => file.truncate(0));
      await io.remove(segment.path);
    }
    if (!areKept) await keepKeys();
  }

  function writeMark({ sync }: { readonly sync: boolean }): Promise<void> {
    const task = marking.then(async () => {
      if ((sync ? syncedLsn : markedLsn) === trimmedLsn) return;
      const lsn = trimmedLsn;
      markedMs = now();
      await io.replaceText(markPath, encodeTrimMark(lsn), sync);
      markedLsn = lsn;
      if (sync) syncedLsn = lsn;
    });
    marking = task.catch(() => {});
    return task;
  }

  function takeOut(segments: Segment[], wanted: (segment: Segment) => boolean): Segment[] {
    let count = 0;
    while (count < segments.length - 1 && segments[count]!.lastLsn <= trimmedLsn && wanted(segments[count]!)) count++;
    const taken = [...overdue, ...segments.splice(0, count)];
    overdue = [];
    return taken;
  }

  return {
    get trimmedLsn() {
      return trimmedLsn;
    },
    trim: async (segments, throughLsn) => {
      trimmedLsn = Math.max(trimmedLsn, throughLsn);
      const before = now() - retainMs;
      await unlessFull(removeInOrder(takeOut(segments, (segment) => segment.lastTimeMs <= before)));
      if (now() - markedMs >= markEveryMs) await unlessFull(writeMark({ sync: false })); // spares the next start some reading
    },
    makeRoom: (segments, bytes) => {
      const removed = takeOut(segments, (segment) => {
        if (bytes <= 0) return false;
        bytes -= segment.bytes;
        return true;
      });
      void removeInOrder(removed).catch(() => {});
      return bytes <= 0;
    },
    close: async () => {
      await tail;
      await writeMark({ sync: false }).catch(() => {});
    },
  };
}
