// Deletion vectors of format version 3: which rows of a data file are deleted, as a bitmap in a Puffin file.
import { Buffer } from 'node:buffer';
import { crc32 } from 'node:zlib';
import { ByteCursor } from '@signaldb/codecs';
import { CatalogError } from '../catalog-error.ts';
import type { DataFile } from '../metadata/data-file.ts';

/** Limits for the deletion vector of one data file, which is read into memory as a whole. */
const rowsMax = 1 << 24;
const bytesMax = 64 << 20;

export const isLargeVector = (file: DataFile): boolean =>
  file['record-count'] > rowsMax || (file['content-size-in-bytes'] ?? 0) > bytesMax;

/** Whether a delete file is a deletion vector, which applies to one data file and replaces older files of position deletes. */
export const isDeletionVector = (file: DataFile): boolean =>
  file.content === 'position-deletes' && file['file-format'] === 'PUFFIN';

const magic = 0xd1d3_3964;

/**
 * Reads the positions of the deleted rows, in ascending order. Throws CatalogError TableDamagedException.
 * https://iceberg.apache.org/puffin-spec/#deletion-vector-v1-blob-type
 * @param blob the part of the Puffin file that the manifest names
 * @param rows the number of deleted rows, according to the manifest
 */
export function readDeletionVector(blob: Uint8Array, rows: number): BigInt64Array {
  const bytes = Buffer.from(blob.buffer, blob.byteOffset, blob.byteLength);
  if (bytes.length < 20 || bytes.readUInt32BE(0) !== bytes.length - 8) throw damaged('its length is wrong');
  if (bytes.readUInt32BE(4) !== magic) throw damaged('it does not begin like one');
  if (crc32(bytes.subarray(4, -4)) !== bytes.readUInt32BE(bytes.length - 4)) throw damaged('its checksum is wrong');
  const cursor = new ByteCursor(bytes.subarray(8, -4), damaged);
  const positions = new Positions(rows);
  const bitmaps = Number(cursor.take(8).readBigUInt64LE());
  for (let i = 0; i < bitmaps; i++) readBitmap(cursor, uint32(cursor) * 2 ** 32, positions);
  if (cursor.remaining > 0) throw damaged('it has additional bytes');
  return positions.all();
}

/** Limits of Roaring bitmaps. https://github.com/RoaringBitmap/RoaringFormatSpec */
const containerRows = 2 ** 16;
const listRowsMax = 4096;
const withRuns = 12_347;
const withoutRuns = 12_346;
/** Bitmaps with fewer containers and with runs don't say where each container begins. */
const offsetsMin = 4;

/** Reads a Roaring bitmap of 32-bit numbers, each of which is added to `base`. */
function readBitmap(cursor: Cursor, base: number, positions: Positions): void {
  const cookie = uint32(cursor);
  const hasRuns = (cookie & 0xffff) === withRuns;
  if (!hasRuns && cookie !== withoutRuns) throw damaged('it has no Roaring bitmap');
  const containers = hasRuns ? (cookie >>> 16) + 1 : uint32(cursor);
  const areRuns = cursor.take(hasRuns ? Math.ceil(containers / 8) : 0);
  const headers = cursor.take(containers * 4);
  if (!hasRuns || containers >= offsetsMin) cursor.take(containers * 4);
  for (let i = 0; i < containers; i++) {
    const first = base + headers.readUInt16LE(i * 4) * containerRows;
    const rows = headers.readUInt16LE(i * 4 + 2) + 1;
    if (hasRuns && (areRuns[i >> 3]! >> (i & 7)) & 1) readRuns(cursor, first, positions);
    else if (rows <= listRowsMax) readList(cursor, first, rows, positions);
    else readBits(cursor, first, positions);
  }
}

function readRuns(cursor: Cursor, first: number, positions: Positions): void {
  const count = cursor.take(2).readUInt16LE();
  const runs = cursor.take(count * 4);
  for (let at = 0; at < runs.length; at += 4) {
    const [start, more] = [runs.readUInt16LE(at), runs.readUInt16LE(at + 2)];
    if (start + more >= containerRows) throw damaged('a run is too long');
    for (let row = start; row <= start + more; row++) positions.add(first + row);
  }
}

function readList(cursor: Cursor, first: number, rows: number, positions: Positions): void {
  const list = cursor.take(rows * 2);
  for (let at = 0; at < list.length; at += 2) positions.add(first + list.readUInt16LE(at));
}

function readBits(cursor: Cursor, first: number, positions: Positions): void {
  const bits = cursor.take(containerRows / 8);
  for (let row = 0; row < containerRows; row++) if ((bits[row >> 3]! >> (row & 7)) & 1) positions.add(first + row);
}

/** Collects ascending positions, and no more than expected, whatever the bitmap says. */
class Positions {
  readonly #expected: number;
  /** Two for each position, the lower half first. This is much faster than writing bigints. */
  readonly #halves: Uint32Array;
  #count = 0;
  #last = -1;

  constructor(expected: number) {
    if (!(expected >= 0 && expected <= rowsMax))
      throw damaged(`it should have ${expected} rows, and at most ${rowsMax} can be read`);
    this.#expected = expected;
    this.#halves = new Uint32Array(expected * 2);
  }

  add(position: number): void {
    if (position <= this.#last || position > Number.MAX_SAFE_INTEGER) throw damaged('its rows are not in order');
    if (this.#count === this.#expected)
      throw damaged(`it has more than the ${this.#expected} rows that it should have`);
    this.#last = position;
    this.#halves[this.#count * 2] = position;
    this.#halves[this.#count * 2 + 1] = position / 2 ** 32;
    this.#count++;
  }

  all(): BigInt64Array {
    if (this.#count < this.#expected) throw damaged(`it has ${this.#count} of ${this.#expected} rows`);
    return new BigInt64Array(this.#halves.buffer);
  }
}

type Cursor = ByteCursor<Buffer>;

const uint32 = (cursor: Cursor): number => cursor.take(4).readUInt32LE();

const damaged = (reason: string): CatalogError =>
  new CatalogError('TableDamagedException', `A deletion vector can't be read: ${reason}`);
