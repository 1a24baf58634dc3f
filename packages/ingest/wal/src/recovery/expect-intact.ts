import { basename, join } from 'node:path';
import { type LogFile, type LogIo, withFile } from '../disk/log-io.ts';
import { isReadable, readAround } from '../disk/read-around.ts';
import { scanSegment } from '../disk/scan.ts';
import { isWrittenWhole } from '../disk/written-whole.ts';
import { WalError } from '../errors.ts';
import { decodeHeader, decodeRecord, type LogRecord, recordHeaderBytes } from '../format/record.ts';
import { decodeSegmentHeader, lsnOfName, type SegmentHeader, segmentHeaderBytes } from '../format/segment.ts';
import type { LogIdentity } from './recover.ts';

/** Options for a log whose records depend on each other, such as the journal of a state machine. */
export interface IntactOptions {
  /**
   * The highest LSN whose record was certainly on disk, or a function that reads it from a later record. Without a
   * number, it isn't known whether the last record was acknowledged. It then counts as acknowledged unless it looks like
   * an unfinished write.
   */
  readonly acknowledgedLsn?: number | ((later: LogRecord) => number) | undefined;
}

/**
 * Checks that every acknowledged record exists, before recovery changes anything. Records that were never acknowledged
 * are cut off after a gap, because they are meaningless without the missing ones.
 * @throws WalError DAMAGED, which names the file, the position and the LSNs
 */
export async function expectIntact(
  io: LogIo,
  dir: string,
  identity: LogIdentity | undefined,
  options: IntactOptions,
): Promise<void> {
  const names = (await io.list(dir)).filter((name) => lsnOfName(name) !== undefined).sort();
  const { acknowledgedLsn: noted } = options;
  const isNotedLater = typeof noted === 'function';
  const acknowledgedLsn = isNotedLater ? await readNoted(io, dir, names, noted) : noted;
  let lastLsn: number | undefined;
  for (const [i, name] of names.entries()) {
    const path = join(dir, name);
    const segment = { path, isLast: i === names.length - 1, identity, acknowledgedLsn, isNotedLater, lastLsn };
    lastLsn = await withFile(io.open(path, 'write'), (file) => checkSegment({ ...segment, file }));
  }
  if (acknowledgedLsn !== undefined && (lastLsn ?? 0) < acknowledgedLsn) {
    const from = (lastLsn ?? 0) + 1;
    throw damaged(names.length > 0 ? join(dir, names.at(-1)!) : dir, undefined, from, acknowledgedLsn, 'missing');
  }
}

/**
 * The highest LSN that a record of the last segment notes. Records of earlier segments were on disk before this one was
 * created.
 */
async function readNoted(
  io: LogIo,
  dir: string,
  names: readonly string[],
  noted: (later: LogRecord) => number,
): Promise<number> {
  let lsn = 0;
  const path = names.length > 0 ? join(dir, names.at(-1)!) : undefined;
  if (path === undefined) return lsn;
  await withFile(io.open(path, 'read'), async (file) => {
    const header = await readSegmentHeader(file, path);
    if (header === undefined) return;
    const segment = { salt: header.salt, from: segmentHeaderBytes, to: await file.size() };
    for await (const found of scanSegment(file, segment)) {
      if (found.type === 'record') lsn = Math.max(lsn, noted(decodeRecord(found.buffer, found.at, found.header)));
    }
  });
  return lsn;
}

async function readSegmentHeader(file: LogFile, path: string): Promise<SegmentHeader | undefined> {
  const bytes = Buffer.alloc(segmentHeaderBytes);
  return decodeSegmentHeader(bytes.subarray(0, await readAround(file, bytes, 0)), path);
}

interface SegmentToCheck {
  readonly file: LogFile;
  readonly path: string;
  readonly isLast: boolean;
  readonly identity: LogIdentity | undefined;
  readonly acknowledgedLsn: number | undefined;
  /** Whether later records say which ones were acknowledged, so that nothing is known of the last one. */
  readonly isNotedLater: boolean;
  /** The last LSN of the previous segment; undefined for the first segment. */
  readonly lastLsn: number | undefined;
}

/** @returns the log's last LSN up to the end of this segment */
async function checkSegment(segment: SegmentToCheck): Promise<number | undefined> {
  const { file, path, isLast, acknowledgedLsn, isNotedLater } = segment;
  const header = await readHeader(segment);
  if (header === undefined) return segment.lastLsn;
  if (segment.lastLsn !== undefined && header.previousLsn !== segment.lastLsn) {
    throw damaged(path, 0, segment.lastLsn + 1, header.previousLsn, 'missing before this segment');
  }
  let lastLsn = header.previousLsn;
  let brokenAt: number | undefined;
  const isNeeded = (lsn: number) => !isLast || acknowledgedLsn === undefined || lsn <= acknowledgedLsn;
  const size = await file.size();
  for await (const found of scanSegment(file, { salt: header.salt, from: segmentHeaderBytes, to: size })) {
    if (found.type === 'broken') {
      brokenAt = found.offset;
    } else if (found.type === 'record') {
      const { lsn, gap } = found.header;
      if (brokenAt !== undefined || lsn - gap - 1 !== lastLsn) {
        const offset = brokenAt ?? found.offset;
        const reason = brokenAt === undefined ? 'missing' : 'unreadable';
        if (isNeeded(lastLsn + 1)) throw damaged(path, offset, lastLsn + 1, lsn - gap - 1, reason);
        await file.truncate(offset);
        await file.sync();
        return lastLsn;
      }
      lastLsn = lsn;
    } else if (found.torn > 0 && !(await isReadable(file, found.offset, found.torn))) {
      const isNext = isNeeded(lastLsn + 1);
      if (isNext || isNotedLater)
        throw damaged(path, found.offset, lastLsn + 1, isNext ? acknowledgedLsn : lastLsn + 1, 'unreadable');
      // Recovery would keep these bytes and continue in another segment. At the next start, they would seem to be needed.
      await file.truncate(found.offset);
      await file.sync();
    } else if (found.torn > 0 && isNeeded(lastLsn + 1)) {
      // A log that was closed properly ends with its last record. Otherwise, zeros follow the unfinished write.
      const wasClosed = found.offset + found.torn === size;
      const isComplete = await hasCompleteRecord(file, header.salt, found.offset, found.torn);
      if (!isLast || acknowledgedLsn !== undefined || wasClosed || isComplete)
        throw damaged(path, found.offset, lastLsn + 1, acknowledgedLsn, 'unreadable');
    } else if (found.torn > 0 && isNotedLater && (await isWrittenWhole(file, header.salt, found.offset))) {
      throw damaged(path, found.offset, lastLsn + 1, lastLsn + 1, 'unreadable');
    }
  }
  return lastLsn;
}

/** Returns undefined if the file was never used, or couldn't be deleted. If it had records, the next segment shows that they are missing. */
async function readHeader({ file, path, isLast, identity, acknowledgedLsn, lastLsn }: SegmentToCheck) {
  const bytes = Buffer.alloc(segmentHeaderBytes);
  const read = await readAround(file, bytes, 0);
  const header: SegmentHeader | undefined = decodeSegmentHeader(bytes.subarray(0, read), path);
  if (header === undefined) {
    const isUnused = isLast && (read < segmentHeaderBytes || bytes.every((byte) => byte === 0));
    const isUnneeded = isLast && acknowledgedLsn !== undefined && (lastLsn ?? 0) >= acknowledgedLsn;
    const isEmpty = read === 0; // Deleting a file may need more space than emptying it.
    if (isUnused || isUnneeded || isEmpty) return undefined;
    throw damaged(path, 0, lsnOfName(basename(path)), undefined, 'unreadable, because the header of the segment is');
  }
  if (identity !== undefined && (identity.id !== header.logId || identity.salt !== header.salt)) {
    throw new WalError('DAMAGED', `log.json and ${path} don't belong together: one of them is damaged`);
  }
  return header;
}

/**
 * Whether the end of the file has as many bytes as the record's header says. A damaged record is then more likely than
 * an unfinished write.
 */
async function hasCompleteRecord(file: LogFile, salt: number, offset: number, bytes: number): Promise<boolean> {
  if (bytes < recordHeaderBytes) return false;
  const head = Buffer.alloc(recordHeaderBytes);
  await file.read(head, offset);
  const header = decodeHeader(head, 0, salt);
  return header !== undefined && header.bytes <= bytes;
}

function damaged(
  path: string,
  offset: number | undefined,
  from: number | undefined,
  to: number | undefined,
  what: string,
): WalError {
  const records =
    to === undefined ? `record ${from} and later ones` : from === to ? `record ${from}` : `records ${from} to ${to}`;
  const place = offset === undefined ? path : `${path} at byte ${offset}`;
  return new WalError('DAMAGED', `${place}: ${records} ${from === to ? 'is' : 'are'} ${what}`);
}
