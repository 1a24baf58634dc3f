import { join } from 'node:path';
import type { LogFile, LogIo } from '../disk/log-io.ts';
import { readAround, writeOver } from '../disk/read-around.ts';
import { scanSegment } from '../disk/scan.ts';
import type { Segment } from '../disk/segments.ts';
import { decodeSegmentHeader, segmentHeaderBytes, segmentName } from '../format/segment.ts';
import type { RecoveryReport } from '../recovery/recover.ts';
import { type PackedPiece, unpackPiece } from './packed-piece.ts';
import type { LogPosition, MissingPieces } from './piece.ts';

/** A piece of a copy, and what its holder knows of the log. */
export interface FoundPiece extends PackedPiece {
  /** No record up to this LSN is needed any more, so the copy may lack them. */
  readonly trimmedLsn: number;
}

/**
 * Finds bytes of a log in its copies. Pieces may come twice, and in any order. If a copy that may have more can't be read now, it throws an
 * error after the last piece.
 */
export type FindPieces = (missing: MissingPieces) => AsyncIterable<FoundPiece>;

/** The result of an attempt to repair a log from its copies. */
export interface Mending {
  /** Whether the log's files have changed. */
  readonly isFound: boolean;
  /** According to the copies, the records up to this LSN are no longer needed. */
  readonly trimmedLsn: number;
  /** Why another attempt may find more. Absent if all copies have been read. */
  readonly problem?: Error;
}

/** What a log lacks: everything behind the first damaged place of a segment, and all segments that it doesn't have. */
export function missingPieces(
  segments: readonly Segment[],
  broken: readonly Pick<RecoveryReport['broken'][number], 'segment' | 'offset'>[],
  afterLsn: number,
): MissingPieces {
  const intact = segments.map(({ path, header, bytes }) => {
    const offsets = broken.filter(({ segment }) => segment === path).map(({ offset }) => offset);
    return { segmentLsn: header.firstLsn, offset: Math.min(bytes, ...offsets) };
  });
  return { afterLsn, intact };
}

/** A part of a segment's file, in bytes. */
interface Range {
  readonly from: number;
  readonly to: number;
}

/** A segment that pieces of copies are written to. */
interface SegmentToMend {
  readonly file: LogFile;
  readonly path: string;
  /** Before this offset, everything is readable. */
  readonly intact: number;
  damaged: readonly Range[];
  /** The end of the last piece. A piece that begins before it comes from another copy. */
  reached: number;
}

export interface LogToMend {
  readonly io: LogIo;
  readonly dir: string;
  readonly salt: number;
  readonly intact: readonly LogPosition[];
}

/**
 * Writes pieces of copies into the log's files. A copy has the same bytes at the same places, but it may be damaged too. So only bytes that
 * can't be read as records are replaced. If they still can't be read afterwards, those of the next copy replace them.
 */
export async function writePieces(log: LogToMend, pieces: AsyncIterable<FoundPiece>): Promise<Mending> {
  const { io, dir } = log;
  const segments = new Map<number, SegmentToMend>();
  let isFound = false;
  let trimmedLsn = 0;
  let problem: Error | undefined;
  try {
    const names = await io.list(dir);
    for await (const piece of pieces) {
      const { segmentLsn, offset } = piece;
      trimmedLsn = Math.max(trimmedLsn, piece.trimmedLsn);
      const segment = segments.get(segmentLsn) ?? (await openToMend(log, segmentLsn, names));
      segments.set(segmentLsn, segment);
      if (offset < segment.reached) segment.damaged = await damagedParts(segment, log.salt);
      segment.reached = offset + piece.length;
      const parts = segment.damaged
        .map(({ from, to }) => ({ from: Math.max(from, offset), to: Math.min(to, segment.reached) }))
        .filter(({ from, to }) => from < to);
      if (parts.length === 0) continue;
      const bytes = await unpackPiece(piece);
      for (const { from, to } of parts) await writeOver(segment.file, bytes.subarray(from - offset, to - offset), from);
      isFound = true;
    }
  } catch (error) {
    problem = error as Error;
  } finally {
    await Promise.all([...segments.values()].map(({ file }) => file.sync().finally(() => file.close())));
  }
  if (isFound) await io.syncFolder(dir);
  return { isFound, trimmedLsn, ...(problem && { problem }) };
}

async function openToMend(log: LogToMend, segmentLsn: number, names: readonly string[]): Promise<SegmentToMend> {
  const name = segmentName(segmentLsn);
  const path = join(log.dir, name);
  const file = await log.io.open(path, names.includes(name) ? 'write' : 'create');
  const intact = log.intact.find((position) => position.segmentLsn === segmentLsn)?.offset ?? 0;
  const segment = { file, path, intact, damaged: [], reached: 0 };
  return { ...segment, damaged: await damagedParts(segment, log.salt) };
}

/** The parts of a segment's file that can't be read as records. The last one is the space behind them. */
async function damagedParts({ file, path, intact }: SegmentToMend, salt: number): Promise<Range[]> {
  const header = Buffer.alloc(segmentHeaderBytes);
  const parts: Range[] = [];
  const size = await file.size();
  const read = intact < segmentHeaderBytes ? await readAround(file, header.subarray(0, size), 0) : 0;
  if (intact < segmentHeaderBytes && !decodeSegmentHeader(header.subarray(0, read), path))
    parts.push({ from: 0, to: segmentHeaderBytes });
  const from = Math.max(intact, segmentHeaderBytes);
  for await (const found of scanSegment(file, { salt, from, to: size })) {
    if (found.type === 'broken') parts.push({ from: found.offset, to: found.offset + found.bytes });
    else if (found.type === 'end') parts.push({ from: found.offset, to: Number.POSITIVE_INFINITY });
  }
  return parts;
}
