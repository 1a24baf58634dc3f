import { join } from 'node:path';
import { createLogIo, type LogFile, type LogIo, orClosed, withFile } from '../disk/log-io.ts';
import { writeAgain } from '../disk/write-again.ts';
import { orIoError, WalError } from '../errors.ts';
import { encodeTrimMark } from '../format/trim-mark.ts';
import { readPieces } from './copied-pieces.ts';
import { encodePieceHeader, type PackedPiece } from './packed-piece.ts';
import type { LogPosition } from './piece.ts';
import { type CheckedCopy, checkCopy, copyName, copyNames, lsnOfCopy } from './read-log-copy.ts';

export interface LogCopyOptions {
  /** The folder of the copy. It is created if it is missing. */
  readonly dir: string;
  /** If false, the copy may lose its end in a power failure. Default: true. */
  readonly fsync?: boolean;
  readonly io?: LogIo;
}

/**
 * A copy of a log: the bytes of its files in compressed pieces. When the log itself is lost, `expandLogCopy` makes them into a folder that
 * `openLog` opens as the log. The caller makes sure that nobody else uses the copy's folder, and doesn't call a method before the last call
 * has ended, except for `sync`.
 */
export interface LogCopy {
  /** Where the next piece has to begin, unless it begins a later segment. `undefined` if the copy is empty. */
  readonly position: LogPosition | undefined;
  /** All records up to this LSN are on disk. */
  readonly syncedLsn: number;
  /** The copy has no record below this LSN. `undefined` if it is empty. */
  readonly firstLsn: number | undefined;
  /** The size of all files. */
  readonly bytes: number;
  /** Writes a piece. @throws WalError INVALID_RECORD if it doesn't follow the last one, IO if it can't be written */
  append(piece: PackedPiece): Promise<void>;
  /** Forces to disk what was appended before the call. Returns `syncedLsn`. */
  sync(): Promise<number>;
  /** Reads the copy to find out whether it is damaged. */
  check(): Promise<CheckedCopy>;
  /** Deletes segments that have only records up to this LSN. */
  trim(throughLsn: number): Promise<void>;
  /** Forces everything to disk and closes the files. May be called twice. */
  close(): Promise<void>;
}

interface CopiedSegment {
  readonly firstLsn: number;
  /** The end of the file's pieces. */
  bytes: number;
}

/** A file gets this length at once, as a hole: `fdatasync` is faster if the length doesn't change. */
const fileBytes = 16 * 2 ** 20;

/**
 * Opens a copy in a folder, or begins one. An unfinished or damaged piece in its last segment, and everything after it, has to be sent again.
 * These bytes stay on disk until then. If the log is lost, they may still be needed to recover it.
 */
export async function openLogCopy(options: LogCopyOptions): Promise<LogCopy> {
  const { dir, fsync = true, io = createLogIo() } = options;
  const pathOf = (firstLsn: number) => join(dir, copyName(firstLsn));
  const sizeOf = (name: string) => withFile(io.open(join(dir, name), 'read'), (opened) => opened.size());
  await orIoError(`create the directory ${dir}`, () => io.makeFolder(dir));
  const segments: CopiedSegment[] = [];
  let file: LogFile | undefined;
  /** Where the last segment ends, in the log's own file. */
  let offset = 0;
  let appendedLsn = 0;
  let syncedLsn = 0;
  let trimmedLsn = 0;
  /** How much of the last segment is certainly on disk. */
  let synced = { bytes: 0, offset: 0 };
  let failedSyncs = 0;
  /** A failed fsync has lost bytes of the last segment. They have to be sent again before a later segment can begin. */
  let isRewound = false;
  let forcing: Promise<void> = Promise.resolve();
  /** Whether an earlier run may have left further bytes after the end of the last segment. */
  let hasRest = false;
  /** Files that have to be sent again from their beginning. */
  let unused: string[] = [];
  let closing: Promise<void> | undefined;
  await orIoError(`open the copy in ${dir}`, openLast);

  async function openLast(): Promise<void> {
    const names = await copyNames(io, dir);
    while (names.length > 0 && !file) {
      const name = names.pop()!;
      const opened = await io.open(join(dir, name), 'write');
      await orClosed(opened, () => resume(opened, name, names));
    }
  }

  /** Continues after the last usable piece of a file, or closes it if it has none. */
  async function resume(opened: LogFile, name: string, earlierNames: readonly string[]): Promise<void> {
    const firstLsn = lsnOfCopy(name);
    let end = 0;
    for await (const { piece, at, next } of readPieces(opened, firstLsn)) {
      if (at > end) break; // a damaged piece is before this one
      end = next;
      offset = piece.offset + piece.length;
      appendedLsn = syncedLsn = Math.max(appendedLsn, piece.throughLsn);
    }
    if (end === 0) {
      unused.push(join(dir, name));
      return opened.close();
    }
    if (fsync) {
      await writeAgain(opened, 0, end); // the fsync of an earlier run may have failed
      await opened.sync();
    }
    file = opened;
    hasRest = true;
    for (const earlier of earlierNames) segments.push({ firstLsn: lsnOfCopy(earlier), bytes: await sizeOf(earlier) });
    segments.push({ firstLsn, bytes: end });
    synced = { bytes: end, offset };
  }

  /** Runs one fsync at a time. If two ran at the same time, only one of them would report a failure. */
  function force(target: LogFile): Promise<void> {
    const forced = forcing.then(() => forceNow(target));
    forcing = forced.catch(() => {});
    return forced;
  }

  /** After a failed fsync, the next one can succeed without the bytes being on disk. So they have to be sent and written again. */
  async function forceNow(target: LogFile): Promise<void> {
    const last = segments.at(-1)!;
    const reached = { bytes: last.bytes, offset };
    try {
      if (fsync) await target.sync();
      if (target === file) synced = reached;
    } catch (error) {
      if (target === file) {
        isRewound ||= last.bytes > synced.bytes;
        last.bytes = synced.bytes;
        offset = synced.offset;
        appendedLsn = syncedLsn;
        failedSyncs++;
      }
      throw error;
    }
  }

  async function endSegment(): Promise<void> {
    if (!file) return;
    const ended = file;
    if (!hasRest) await ended.truncate(segments.at(-1)!.bytes);
    await force(ended);
    file = undefined;
    await ended.close();
  }

  async function begin(segmentLsn: number): Promise<LogFile> {
    if (file) await force(file);
    if (lacksBytesBefore(segmentLsn)) throw new Error('earlier bytes could not be forced to disk');
    if (file) await removeRest(file);
    await endSegment();
    for (const path of [...unused, pathOf(segmentLsn)]) await io.remove(path);
    unused = [];
    const created = await io.open(pathOf(segmentLsn), 'create');
    await orClosed(created, async () => {
      await created.truncate(fileBytes);
      if (fsync) await io.syncFolder(dir);
    });
    segments.push({ firstLsn: segmentLsn, bytes: 0 });
    offset = 0;
    synced = { bytes: 0, offset: 0 };
    file = created;
    return created;
  }

  async function sync(): Promise<number> {
    const lsn = appendedLsn;
    const current = file;
    await orIoError(`sync ${dir}`, async () => {
      try {
        if (current) await force(current);
      } catch (error) {
        if (current === file) throw error; // Otherwise the segment has ended meanwhile, and that forced it to disk.
      }
    });
    syncedLsn = Math.max(syncedLsn, lsn);
    return syncedLsn;
  }

  /** Removes what an earlier run has left after the last usable piece, before new pieces are written there. */
  async function removeRest(target: LogFile): Promise<void> {
    if (!hasRest) return;
    const { bytes } = segments.at(-1)!;
    await target.truncate(bytes);
    await target.truncate(Math.max(bytes, fileBytes));
    hasRest = false;
  }

  const lacksBytesBefore = (segmentLsn: number) => isRewound && segmentLsn - 1 > trimmedLsn;

  return {
    get position() {
      const last = segments.at(-1);
      return last && { segmentLsn: last.firstLsn, offset };
    },
    get firstLsn() {
      return segments[0]?.firstLsn;
    },
    get syncedLsn() {
      return syncedLsn;
    },
    get bytes() {
      return segments.reduce((sum, { bytes }) => sum + bytes, 0);
    },
    async append(piece) {
      if (closing) throw new WalError('CLOSED', 'the copy is closed');
      const lastLsn = segments.at(-1)?.firstLsn ?? 0;
      const continues = lastLsn === piece.segmentLsn && piece.offset === offset;
      if (!continues && (piece.offset > 0 || piece.segmentLsn <= lastLsn || lacksBytesBefore(piece.segmentLsn))) {
        const message = `byte ${piece.offset} of segment ${piece.segmentLsn} doesn't follow byte ${offset} of segment ${lastLsn}`;
        throw new WalError('INVALID_RECORD', message);
      }
      const head = encodePieceHeader(piece);
      await orIoError(`write to ${dir}`, async () => {
        const target = continues ? file! : await begin(piece.segmentLsn);
        await removeRest(target);
        const before = failedSyncs;
        await target.write([head, piece.packed], segments.at(-1)!.bytes);
        if (failedSyncs > before) throw new Error('earlier bytes could not be forced to disk');
      });
      segments.at(-1)!.bytes += head.length + piece.packed.length;
      offset = piece.offset + piece.length;
      appendedLsn = Math.max(appendedLsn, piece.throughLsn);
      isRewound = false;
    },
    sync,
    async check() {
      await sync();
      return orIoError(`read ${dir}`, () => checkCopy(io, dir, trimmedLsn));
    },
    async trim(throughLsn) {
      // The segment that makes an earlier one dispensable may arrive after the LSN.
      trimmedLsn = Math.max(trimmedLsn, throughLsn);
      let removed = 0;
      while (segments.length > 1 && segments[1]!.firstLsn - 1 <= trimmedLsn) {
        if (segments.length === 2 && synced.bytes === 0) await sync(); // A power failure must not leave an empty copy.
        await orIoError(`trim ${dir}`, () => io.remove(pathOf(segments[0]!.firstLsn)));
        segments.shift();
        removed++;
      }
      if (removed > 0) await writeMark();
    },
    close() {
      closing ??= orIoError(`close ${dir}`, async () => {
        if (file) await orClosed(file, endSegment);
        await writeMark();
      });
      return closing;
    },
  };

  /** Notes which records are no longer needed, so that a log that is made from this copy needn't read them. */
  async function writeMark(): Promise<void> {
    if (trimmedLsn > 0) await io.replaceText(join(dir, 'trimmed'), encodeTrimMark(trimmedLsn), false);
  }
}
