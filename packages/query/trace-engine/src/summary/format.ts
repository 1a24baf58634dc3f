// The summary of a file of spans. docs/formats/span-summary.md describes it.
import { crc32 } from 'node:zlib';
import type { RowGroup } from '@signaldb/columns';
import { ParquetError } from '@signaldb/parquet/thread';

/** The column that says how many spans an example stands for, second by second. */
export const countsPath = 'counts';
/** The column with the number of the data file's row group. */
export const rowGroupPath = 'row_group';

/** The column with the number of the division. */
export const divisionPath = 'division';

/** What the spans of a class have in common besides service, kind, status and having a parent. */
export const divisions = ['name', 'duration'] as const;
export type Division = (typeof divisions)[number];

/** The examples of a row group. A division with too many classes is missing. */
export type Examples = Partial<Record<Division, RowGroup>>;

/** Smaller files are scanned as fast as their summary is fetched, so they have none. */
export const summarizedRowsMin = 20_000;

export const nsPerSecond = 1_000_000_000n;

/** The first whole second that isn't before a time. Steps include their end, so all spans of a second share their step. */
export const secondOf = (ns: bigint): bigint => ns / nsPerSecond + (ns % nsPerSecond > 0n ? 1n : 0n);

const headerBytes = 12;
/** The letters of a kind of side file, and its version. */
const beginningOf = (magic: string): Buffer => Buffer.from(`${magic}\x01\0\0\0`, 'latin1');

export function withHeader(content: Uint8Array, magic = 'SDBS'): Uint8Array {
  const bytes = Buffer.concat([beginningOf(magic), Buffer.alloc(4), content]);
  bytes.writeUInt32LE(crc32(content), 8);
  return bytes;
}

/** What follows the header. Throws ParquetError if it is damaged or of another version. */
export function withoutHeader(bytes: Uint8Array, magic = 'SDBS'): Uint8Array {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const content = bytes.subarray(headerBytes);
  const isKnown = bytes.length >= headerBytes && beginningOf(magic).equals(buffer.subarray(0, 8));
  if (!isKnown || buffer.readUInt32LE(8) !== crc32(content))
    throw new ParquetError('a summary of spans is damaged, or has an unknown version');
  return content;
}

/** Writes whole numbers from 0 as text: five bits in each character, lowest first. Characters from @ on continue a number. */
export function numbersText(numbers: readonly number[]): string {
  let text = '';
  for (let number of numbers) {
    for (; number >= 32; number = Math.floor(number / 32)) text += String.fromCharCode(0x40 + (number % 32));
    text += String.fromCharCode(0x20 + number);
  }
  return text;
}

/** Reads the numbers of a text to `numbers`, from `at` on. There are at most as many as characters. Returns their end. */
export function readNumbers(text: Uint8Array, numbers: Float64Array | Int32Array, at: number): number {
  let number = 0;
  let unit = 1;
  for (let i = 0; i < text.length; i++) {
    number += (text[i]! & 31) * unit;
    unit *= 32;
    if (text[i]! >= 0x40) continue;
    numbers[at++] = number;
    number = 0;
    unit = 1;
  }
  return at;
}
