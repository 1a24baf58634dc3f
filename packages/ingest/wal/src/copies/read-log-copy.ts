import { basename, join } from 'node:path';
import { createLogIo, type LogFile, type LogIo, withFile } from '../disk/log-io.ts';
import { readTextAround } from '../disk/read-around.ts';
import { createSegment } from '../disk/segments.ts';
import { orIoError } from '../errors.ts';
import { decodeSegmentHeader, type SegmentHeader, segmentHeaderBytes, segmentName } from '../format/segment.ts';
import { decodeTrimMark, encodeTrimMark } from '../format/trim-mark.ts';
import { readPieces } from './copied-pieces.ts';
import type { FoundPiece } from './mend.ts';
import { type PackedPiece, unpackPiece } from './packed-piece.ts';
import type { MissingPieces } from './piece.ts';

/** The name of the file with the pieces of a segment. */
export const copyName = (firstLsn: number) => segmentName(firstLsn).replace('.wal', '.copy');

/** The first LSN of the segment whose pieces a file has. NaN if it is no such file. */
export const lsnOfCopy = (name: string) => Number(/^(\d{16})\.copy$/.exec(name)?.[1]);

/** The files of a copy, in the order of their LSNs. */
export async function copyNames(io: LogIo, dir: string): Promise<string[]> {
  return (await io.list(dir)).filter((name) => lsnOfCopy(name) > 0).sort();
}

interface CopyFolder {
  /** The folder of the copy. */
  readonly dir: string;
  readonly io?: LogIo;
}

export interface ExpandOptions extends CopyFolder {
  /** The folder to create. */
  readonly into: string;
  readonly logId: string;
}

/**
 * Writes the log's files as they were into a new folder. The copy must be closed, and stays as it is. If nothing was ever copied, the folder
 * has the log without records.
 */
export async function expandLogCopy({ dir, into, logId, io = createLogIo() }: ExpandOptions): Promise<void> {
  await orIoError(`write the copied log to ${into}`, async () => {
    await io.makeFolder(into);
    const names = await copyNames(io, dir);
    if (names.length === 0) {
      const header = { logId, salt: 0, firstLsn: 1, previousLsn: 0 };
      const [, file] = await createSegment(io, into, header, segmentHeaderBytes);
      await file.close();
    }
    for (const name of names) {
      const firstLsn = lsnOfCopy(name);
      const copy = await io.open(join(dir, name), 'read');
      const segment = await io.open(join(into, segmentName(firstLsn)), 'create');
      try {
        for await (const { piece } of readPieces(copy, firstLsn))
          await segment.write([await unpackPiece(piece)], piece.offset);
        await segment.sync();
      } finally {
        await copy.close();
        await segment.close();
      }
    }
    const trimmedLsn = await trimmedLsnOf(io, dir);
    if (trimmedLsn > 0) await io.replaceText(join(into, 'trimmed'), encodeTrimMark(trimmedLsn), true);
    await io.syncFolder(into);
  });
}

/**
 * Reads what a log lacks from a copy, which may be in use. If the log has a segment, only the pieces after its intact part are returned,
 * otherwise all of them.
 */
export async function* readLogCopy(
  { dir, io = createLogIo() }: CopyFolder,
  { afterLsn, intact }: MissingPieces,
): AsyncGenerator<FoundPiece> {
  const trimmedLsn = await trimmedLsnOf(io, dir);
  for (const name of await copyNames(io, dir)) {
    const firstLsn = lsnOfCopy(name);
    const known = intact.find(({ segmentLsn }) => segmentLsn === firstLsn);
    const file = await io.open(join(dir, name), 'read');
    try {
      if (!known && (await lastLsnIn(file, firstLsn)) <= afterLsn) continue; // the log has deleted it
      for await (const { piece } of readPieces(file, firstLsn))
        if (piece.offset + piece.length > (known?.offset ?? 0)) yield { ...piece, trimmedLsn };
    } finally {
      await file.close();
    }
  }
}

async function lastLsnIn(file: LogFile, firstLsn: number): Promise<number> {
  let lastLsn = 0;
  for await (const { piece } of readPieces(file, firstLsn)) lastLsn = piece.throughLsn;
  return lastLsn;
}

/** What a copy can give back. */
export interface CheckedCopy {
  /** The last LSN of its undamaged pieces. */
  readonly lastLsn: number;
  /** Whether all pieces that may still be needed are undamaged. */
  readonly isWhole: boolean;
}

/**
 * Reads a copy to find out whether it is damaged.
 * @param knownTrimmedLsn records up to this LSN aren't needed
 */
export async function checkCopy(io: LogIo, dir: string, knownTrimmedLsn: number): Promise<CheckedCopy> {
  const names = await copyNames(io, dir);
  const trimmedLsn = Math.max(knownTrimmedLsn, await trimmedLsnOf(io, dir));
  let checked: CheckedCopy = { lastLsn: trimmedLsn, isWhole: true };
  for (const [i, name] of names.entries()) {
    const next = names[i + 1];
    if (next && lsnOfCopy(next) - 1 <= trimmedLsn) continue;
    const unreadable = { lastLsn: checked.lastLsn, isWhole: false };
    checked = await checkSegment(io, join(dir, name), checked).catch(() => unreadable);
  }
  return checked;
}

/** @param before what was found in the files before this one */
async function checkSegment(io: LogIo, path: string, before: CheckedCopy): Promise<CheckedCopy> {
  let { lastLsn, isWhole } = before;
  let offset = 0;
  await withFile(io.open(path, 'read'), async (file) => {
    for await (const { piece } of readPieces(file, lsnOfCopy(basename(path)))) {
      const header = await headerIn(piece, path);
      if (piece.offset > offset || (header && header.previousLsn > before.lastLsn)) isWhole = false;
      offset = piece.offset + piece.length;
      lastLsn = Math.max(lastLsn, piece.throughLsn);
    }
  });
  return { lastLsn, isWhole: isWhole && offset > 0 };
}

/** The highest LSN that the log no longer needs. This includes everything before the copy's first segment. */
async function trimmedLsnOf(io: LogIo, dir: string): Promise<number> {
  const markedLsn = decodeTrimMark((await readTextAround(io, join(dir, 'trimmed'))) ?? '') ?? 0;
  const [first] = await copyNames(io, dir);
  if (first === undefined) return markedLsn;
  const path = join(dir, first);
  const { value } = await withFile(io.open(path, 'read'), (file) => readPieces(file, lsnOfCopy(first)).next());
  const header = value && (await headerIn(value.piece, path));
  return Math.max(markedLsn, header?.previousLsn ?? 0);
}

/** The header of a segment, if a piece has it. */
async function headerIn(piece: PackedPiece, path: string): Promise<SegmentHeader | undefined> {
  return piece.offset > 0 ? undefined : decodeSegmentHeader(Buffer.from(await unpackPiece(piece)), path);
}
