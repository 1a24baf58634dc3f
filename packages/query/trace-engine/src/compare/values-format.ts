// The counts of the values in a file of spans. docs/formats/span-values.md describes them.
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { type SideFilePart, withHeader, withoutHeader } from '@signaldb/side-files';
import type { Keyword, Scalar, Value } from '@signaldb/traceql';

/** A span's category is the sum of these flags. */
export const errorFlag = 1;
export const rootFlag = 2;
export const categoryCount = 4;

export interface StoredAttribute {
  /** As `compare()` names it. */
  readonly label: string;
  readonly values: readonly StoredValue[];
  /** So many of the first values are counted in all categories. The others are counted in those whose `lacking` is 0. */
  readonly everywhere: number;
  /** For each category, how many spans have the most frequent value that is omitted. */
  readonly lacking: readonly number[];
  /**
   * Lists of numbers, see `numbersText`: one for the omitted values, then one for each value. A list has its number of
   * bins, and for each bin its distance from the one before and its count.
   */
  readonly counts: string;
}

/** The counts of a row group. A span's bin is its time interval × `categoryCount` + its category. */
export interface StoredCounts {
  /** For each attribute that has a column: its label, a space, and the column's field id if it has one. They are sorted. */
  readonly columns: readonly string[];
  /** The first and the last start of a span in each time interval, as Unix time in nanoseconds. */
  readonly slices: readonly (readonly [string, string])[];
  readonly attributes: readonly StoredAttribute[];
}

type StoredValue = string | readonly string[];

function textOf(value: Scalar): string {
  if (Object.is(value, -0)) return 'd-0';
  if (typeof value === 'object') return `${value.type === 'kind' ? 'k' : 's'}${value.code}`;
  return `${{ string: 't', bigint: 'i', number: 'd', boolean: 'b' }[typeof value as string]}${value}`;
}

function scalarOf(text: string): Scalar {
  const [type, rest] = [text[0], text.slice(1)];
  if (type === 't') return rest;
  if (type === 'i') return BigInt(rest);
  if (type === 'd') return Number(rest);
  if (type === 'b') return rest === 'true';
  return { type: type === 'k' ? 'kind' : 'status', code: Number(rest) } satisfies Keyword;
}

export const storedOf = (value: Value): StoredValue =>
  Array.isArray(value) ? value.map(textOf) : textOf(value as Scalar);

export const valueOfStored = (stored: StoredValue): Value =>
  typeof stored === 'string' ? scalarOf(stored) : stored.map(scalarOf);

export const packCounts = (counts: StoredCounts): Uint8Array => zstdCompressSync(JSON.stringify(counts));
export const unpackCounts = (packed: Uint8Array): StoredCounts => JSON.parse(zstdDecompressSync(packed).toString());

/** The packed counts of a file, by the numbers of its row groups. Some may have none. */
export type FileCounts = ReadonlyMap<number, Uint8Array>;

const format = { title: 'file of value counts', magic: 'SDBV', version: 1 };

export function writeValueCounts(groups: FileCounts): Uint8Array {
  const parts = [...groups].flatMap(([ordinal, packed]) => {
    const head = Buffer.alloc(8);
    head.writeUInt32LE(ordinal, 0);
    head.writeUInt32LE(packed.length, 4);
    return [head, packed];
  });
  return withHeader(format, Buffer.concat(parts));
}

/** Throws ParquetError if the bytes are damaged or of another version. */
export function openValueCounts(bytes: Uint8Array): FileCounts {
  const rest = withoutHeader(format, bytes);
  const view = new DataView(rest.buffer, rest.byteOffset, rest.length);
  const groups = new Map<number, Uint8Array>();
  for (let at = 0; at < rest.length; at += 8 + view.getUint32(at + 4, true))
    groups.set(view.getUint32(at, true), rest.subarray(at + 8, at + 8 + view.getUint32(at + 4, true)));
  return groups;
}

/** The side file for files whose row groups were joined. Throws ParquetError. */
export const mergeValueCounts = (parts: readonly SideFilePart[]): Uint8Array =>
  writeValueCounts(
    new Map(
      parts.flatMap(({ bytes, firstRowGroup }) =>
        [...openValueCounts(bytes)].map(([ordinal, packed]) => [firstRowGroup + ordinal, packed] as const),
      ),
    ),
  );

/** For the querier. */
export const valueCountsKind = { name: 'spanValues', open: openValueCounts };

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
