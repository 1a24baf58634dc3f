// The parts of a stored series index that its writer and its reader share. packages/query/metric-engine/docs/series-index-format.md describes them.
import { crc32 } from 'node:zlib';
import type { RowGroup } from '@signaldb/columns';
import type { FooterPlaces } from '@signaldb/parquet/scan';
import type { Metric } from '../rows/metric.ts';
import { indexedPaths } from './build-index.ts';
import { compress, decompress, withLength } from './frames.ts';
import { arrayNames, type IndexData } from './group-index.ts';

export const magic = Buffer.from('SDBSER\x00', 'latin1');
export const version = 3;
/** The oldest version. It translates OTLP differently, and is equal for remote write. */
export const verbatimVersion = 1;
export const headerBytes = magic.length + 1 + 4;

export interface Directory {
  readonly metrics: readonly Metric[];
  /** From version 3 on: the names of all labels, and the bytes of their postings, which are 0 if these are left out. */
  readonly postings?: readonly (readonly [name: string, length: number])[];
  readonly footer?: FooterPlaces | undefined;
  /** Only some files before version 3 have it. */
  readonly labels?: readonly (readonly [name: string, values: readonly string[] | null])[];
  readonly groups: readonly DirectoryGroup[];
}

export interface DirectoryGroup {
  readonly metrics: readonly number[];
  /** From version 3 on: the names of its labels, as positions in `postings`. */
  readonly names?: readonly number[];
  readonly minTimeMs: number;
  readonly maxTimeMs: number;
  /** Before version 3, in base64. */
  readonly labelFilter?: string | undefined;
  /** See `signatureOf`. */
  readonly signature: number;
  readonly length: number;
}

/** Differs if rows of the group were deleted, or indexed columns were renamed, dropped or added with a default. */
export const signatureOf = (table: string, group: RowGroup): number =>
  crc32([group.rows, ...indexedPaths(table, group).sort()].join('\n'));

export function encodeSection(data: IndexData): Uint8Array {
  const { names, values, targetTimesMs, isAscending } = data;
  const arrays = arrayNames.flatMap((name) => data[name] ?? []);
  const shapes = arrays.map((array) => [array.BYTES_PER_ELEMENT, array.length]);
  const head = withLength(Buffer.from(JSON.stringify({ names, values, targetTimesMs, isAscending, shapes })));
  return compress(Buffer.concat([...head, ...arrays.map((a) => new Uint8Array(a.buffer, a.byteOffset, a.byteLength))]));
}

/** @throws Error if the bytes are damaged */
export function decodeSection(compressed: Uint8Array): IndexData {
  const bytes = decompress(compressed);
  let at = 4 + bytes.readUInt32LE(0);
  const { shapes, ...data } = JSON.parse(bytes.toString('utf8', 4, at));
  for (const [i, name] of arrayNames.entries()) {
    // Version 1 lacks `startKeys`, and the lists of times are optional.
    if (!shapes[i] && name !== 'startKeys') break;
    const [width, length] = (shapes[i] ?? [1, 0]) as [number, number];
    if (!(at + width * length <= bytes.length)) throw new RangeError('a section of a series index is too short');
    const array = new (width === 4 ? Uint32Array : width === 2 ? Uint16Array : Uint8Array)(length);
    at += bytes.copy(new Uint8Array(array.buffer), 0, at, at + array.byteLength);
    data[name] = array;
  }
  return data;
}
