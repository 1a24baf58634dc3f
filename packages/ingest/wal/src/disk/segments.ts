import { join } from 'node:path';
import { encodeSegmentHeader, type SegmentHeader, segmentHeaderBytes, segmentName } from '../format/segment.ts';
import type { LogFile, LogIo } from './log-io.ts';

/** A segment of an open log, with an index of some of its records. */
export interface Segment {
  readonly path: string;
  readonly header: SegmentHeader;
  /** The last LSN in the segment. At most `firstLsn - 1` if it is empty. */
  lastLsn: number;
  records: number;
  /** The end of its last record. */
  bytes: number;
  /** When its last record was appended, in milliseconds since 1970. */
  lastTimeMs: number;
  /** Whether an unfinished write has to be cut off before the next one. There was no space for that. */
  isUncut?: boolean;
  /** Set if nothing can be appended, so that the next record begins another segment. LSNs up to this one count as used. */
  sealedAtLsn?: number;
  /** The positions of some records in order, about one per million bytes. */
  readonly index: { readonly lsn: number; readonly offset: number }[];
}

const indexStepBytes = 1 << 20;

export function newSegment(path: string, header: SegmentHeader): Segment {
  return { path, header, lastLsn: header.previousLsn, records: 0, bytes: segmentHeaderBytes, lastTimeMs: 0, index: [] };
}

/** Adds a record at `offset`. It becomes part of the index if the last indexed one is far enough away. */
export function noteRecord(segment: Segment, lsn: number, offset: number, bytes: number, timeMs: number): void {
  const last = segment.index.at(-1);
  if (last === undefined || offset - last.offset >= indexStepBytes) segment.index.push({ lsn, offset });
  segment.lastLsn = lsn;
  segment.records++;
  segment.bytes = offset + bytes;
  segment.lastTimeMs = timeMs;
}

/** The position of the last indexed record whose LSN isn't above `lsn`. */
export function offsetBefore(segment: Segment, lsn: number): number {
  let offset = segmentHeaderBytes;
  for (const entry of segment.index) {
    if (entry.lsn > lsn) break;
    offset = entry.offset;
  }
  return offset;
}

/**
 * Creates a segment's file with its header. File and name are on disk before the promise resolves. The file gets its
 * full length at once (as a hole). `fdatasync` then needn't record a new length, which saves a fifth to a half of its
 * time.
 */
export async function createSegment(
  io: LogIo,
  dir: string,
  header: SegmentHeader,
  length: number,
): Promise<[Segment, LogFile]> {
  const path = join(dir, segmentName(header.firstLsn));
  const file = await io.open(path, 'create');
  try {
    await file.write([encodeSegmentHeader(header)], 0);
    await file.truncate(length);
    await file.sync();
    await io.syncFolder(dir);
  } catch (error) {
    await file.close().catch(() => {});
    await io.remove(path).catch(() => {});
    throw error;
  }
  return [newSegment(path, header), file];
}
