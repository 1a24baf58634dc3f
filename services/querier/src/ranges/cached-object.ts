import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { ObjectStoreError } from '@signaldb/object-store';
import type { Fetched } from './hedged-reads.ts';
import { type Extent, overlapping, planRequests, type WantedExtent } from './plan-requests.ts';
import type { Content, RangeFile, StoredRange } from './range-file.ts';

export interface CachedObjectOptions {
  readonly uri: string;
  readonly file: RangeFile;
  /** The ranges that the file has already. */
  readonly recovered: Promise<readonly StoredRange[]> | undefined;
  fetch(extent: Extent): Promise<Fetched>;
  /** Calls `write` if the cache takes so many bytes. Resolves when the reader may go on. */
  keep(bytes: number, write: () => Promise<void>): Promise<void>;
  /** The object has other content than its cached ranges. */
  onReplaced(): void;
}

/** A range that is requested, in memory, or on disk. A response is shorter than its piece at the end of the object. */
interface Piece extends Extent {
  source: Promise<Uint8Array> | StoredRange;
}

/** The ranges of one immutable object that are cached or in flight. Only the others are requested. */
export class CachedObject {
  readonly #options: CachedObjectOptions;
  /** Sorted and disjoint. */
  #pieces: Piece[] = [];
  #content: Content | undefined;
  readonly #ready: Promise<void> | undefined;
  #batch: { readonly wanted: WantedExtent[]; readonly pieces: Promise<Piece[][]> } | undefined;

  constructor(options: CachedObjectOptions) {
    this.#options = options;
    this.#ready = options.recovered?.then((ranges) => {
      this.#add(ranges.map((source) => ({ start: source.start, end: source.end, source })));
      this.#content = ranges[0];
    });
  }

  /**
   * The bytes of an extent that exist, in memory that belongs to the caller. The reads of one turn of the event loop are
   * planned together. Rejects with ObjectStoreError or RangeFileError.
   */
  async read(extent: WantedExtent): Promise<Uint8Array> {
    this.#batch ??= { wanted: [], pieces: Promise.all([this.#ready, setImmediate()]).then(() => this.#request()) };
    const index = this.#batch.wanted.push(extent) - 1;
    const pieces = (await this.#batch.pieces)[index]!;
    const isOnDisk = pieces.length === 1 && !(pieces[0]!.source instanceof Promise);
    const parts = await Promise.all(pieces.map((piece) => this.#partOf(piece, extent)));
    return isOnDisk ? parts[0]! : concatenated(parts);
  }

  /** Ends the batch, and returns the pieces of each of its reads. */
  #request(): Piece[][] {
    const size = this.#content?.size ?? Infinity;
    const wanted = this.#batch!.wanted.map((extent) => ({ ...extent, end: Math.min(extent.end, size) }));
    this.#batch = undefined;
    this.#add(planRequests(wanted, this.#pieces).map((extent) => this.#fetch(extent)));
    return wanted.map((extent) => overlapping(this.#pieces, extent));
  }

  #add(pieces: readonly Piece[]): void {
    if (pieces.length > 0) this.#pieces = [...this.#pieces, ...pieces].sort((a, b) => a.start - b.start);
  }

  #fetch(extent: Extent): Piece {
    const { file, fetch, keep } = this.#options;
    const source = fetch(extent).then(async ({ bytes, object }) => {
      if (bytes.length === 0) return bytes;
      const content = this.#checked({ size: object.size, etagHash: crc32(object.etag) });
      await keep(bytes.length, async () => {
        piece.source = await file.append(extent.start, bytes, content);
      });
      return bytes;
    });
    const piece: Piece = { ...extent, source };
    // The reads that wait for it fail, and the next one requests it again.
    source.catch(() => {
      this.#pieces = this.#pieces.filter((other) => other !== piece);
    });
    return piece;
  }

  /** A side file may be deleted and built again. Its old and new ranges must not be mixed. */
  #checked(content: Content): Content {
    this.#content ??= content;
    if (content.size === this.#content.size && content.etagHash === this.#content.etagHash) return content;
    this.#options.onReplaced();
    throw new ObjectStoreError('NOT_FOUND', `${this.#options.uri} was replaced after a part of it was read`);
  }

  async #partOf({ start: first, source }: Piece, extent: Extent): Promise<Uint8Array> {
    const start = Math.max(first, extent.start);
    if (source instanceof Promise) return (await source).subarray(start - first, extent.end - first);
    const end = Math.min(source.end, extent.end);
    return end > start ? this.#options.file.read(source, { start, end }) : new Uint8Array(0);
  }
}

function concatenated(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
