import type { LogFile, LogIo } from '../disk/log-io.ts';
import { readAround } from '../disk/read-around.ts';
import type { Segment } from '../disk/segments.ts';

/** A place in a log's files. */
export interface LogPosition {
  /** The first LSN of the segment, which names its file. */
  readonly segmentLsn: number;
  /** In the segment's file, in bytes. */
  readonly offset: number;
}

/** Bytes of a log's files. A copy of the log is made of all of them, in order. */
export interface LogPiece extends LogPosition {
  readonly bytes: Uint8Array;
  /** All records up to this LSN are complete with these bytes. */
  readonly throughLsn: number;
}

/** What a log lacks of its own files, because they are damaged, too short or missing. */
export interface MissingPieces {
  /** Records up to this LSN aren't needed. */
  readonly afterLsn: number;
  /** The log's segments, each with an offset before which everything is readable. */
  readonly intact: readonly LogPosition[];
  /** Whether a reader has met a damaged record and waits for it. */
  readonly isAwaited?: boolean;
}

/** Reads what a copy of the log still lacks. */
export interface PieceReader {
  /**
   * Returns the bytes that follow a position, or the first ones that are still needed if there is none. Only bytes that are on disk are
   * returned. `undefined` means that there are no more for now.
   */
  next(after: LogPosition | undefined): Promise<LogPiece | undefined>;
  close(): Promise<void>;
}

export interface PieceReaderOptions {
  readonly io: LogIo;
  /** The log's segments, as they are at any time. */
  readonly segments: readonly Segment[];
  readonly trimmedLsn: () => number;
  readonly pieceBytesMax: number;
  /** Repairs a segment from other copies, from an offset on. Returns an error if a later attempt may find more. */
  readonly mend: (segment: Segment, offset: number) => Promise<Error | undefined>;
}

export function createPieceReader({ io, segments, trimmedLsn, pieceBytesMax, mend }: PieceReaderOptions): PieceReader {
  let open: { readonly path: string; readonly file: LogFile } | undefined;

  async function fileOf({ path }: Segment): Promise<LogFile> {
    if (open?.path === path) return open.file;
    await open?.file.close();
    open = undefined;
    open = { path, file: await io.open(path, 'read') };
    return open.file;
  }

  return {
    async next(after) {
      const place = placeAfter(segments, after, trimmedLsn());
      if (!place) return undefined;
      const { segment, offset } = place;
      const end = Math.min(segment.bytes, offset + pieceBytesMax);
      const throughLsn = completeAt(segment, end);
      const bytes = Buffer.allocUnsafeSlow(end - offset);
      const file = await fileOf(segment);
      let isWhole = true;
      const readBytes = () => {
        isWhole = true;
        return readAround(file, bytes, offset, () => {
          isWhole = false;
        });
      };
      let read = await readBytes();
      if (!isWhole && lastLsnBefore(segment, end) > trimmedLsn()) {
        const problem = await mend(segment, offset);
        read = await readBytes();
        // If all copies could be read, none has these bytes. The new copy then gets everything else.
        if (!isWhole && problem) throw problem;
      }
      if (read < bytes.length)
        throw new Error(`${segment.path} ends at ${offset + read}, but has records up to ${end}`);
      return { segmentLsn: segment.header.firstLsn, offset, bytes, throughLsn };
    },
    async close() {
      await open?.file.close();
      open = undefined;
    },
  };
}

function placeAfter(segments: readonly Segment[], after: LogPosition | undefined, trimmedLsn: number) {
  if (after === undefined) {
    const segment = segments.find(({ lastLsn }) => lastLsn > trimmedLsn) ?? segments.at(-1)!;
    return { segment, offset: 0 };
  }
  const { segmentLsn, offset } = after;
  const same = segments.find(({ header }) => header.firstLsn === segmentLsn);
  if (same && offset < same.bytes) return { segment: same, offset };
  const segment = segments.find(({ header }) => header.firstLsn > segmentLsn);
  return segment && { segment, offset: 0 };
}

/** The highest LSN whose record may begin before an offset. */
function lastLsnBefore({ lastLsn, index }: Segment, offset: number): number {
  const next = index.find((entry) => entry.offset >= offset);
  return next ? next.lsn - 1 : lastLsn;
}

/** All records up to this LSN certainly end before an offset. LSNs between two segments were never used. */
function completeAt({ bytes, lastLsn, index, header }: Segment, offset: number): number {
  const next = index.findLast((entry) => entry.offset <= offset);
  return Math.max(header.firstLsn - 1, offset === bytes ? lastLsn : (next?.lsn ?? 0) - 1);
}
