// The bytes of a word index. docs/formats/word-index.md describes them.
import { crc32 } from 'node:zlib';
import { ParquetError } from '@signaldb/parquet/thread';
import type { Filter } from './filter.ts';

/** The rows of a block. Data pages end where blocks end. */
export const blockRows = 4096;

export interface Block {
  readonly words: Filter;
  readonly ids: Filter;
  readonly traces: Filter;
}

export interface IndexedGroup {
  readonly rows: number;
  readonly blocks: readonly Block[];
}

/** `SDBW`, as a little-endian number. */
const magic = 0x57424453;
const version = 1;
const headerBytes = 12;
const filterHeaderBytes = 5;

const filtersOf = ({ blocks }: IndexedGroup): Filter[] =>
  blocks.flatMap(({ words, ids, traces }) => [words, ids, traces]);

/** The result owns its buffer, so that it can be transferred to another thread. */
export function writeIndex(groups: readonly IndexedGroup[]): Uint8Array {
  const filterBytes = groups.flatMap(filtersOf).reduce((sum, { bits }) => sum + filterHeaderBytes + bits.length, 0);
  const bytes = new Uint8Array(headerBytes + 4 * groups.length + filterBytes);
  const view = new DataView(bytes.buffer);
  let at = headerBytes;
  for (const group of groups) {
    view.setUint32(at, group.rows, true);
    at += 4;
    for (const { probes, bits } of filtersOf(group)) {
      view.setUint8(at, probes);
      view.setUint32(at + 1, bits.length, true);
      bytes.set(bits, at + filterHeaderBytes);
      at += filterHeaderBytes + bits.length;
    }
  }
  view.setUint32(0, magic, true);
  view.setUint32(4, version, true);
  view.setUint32(8, crc32(bytes.subarray(headerBytes)), true);
  return bytes;
}

/** The filters refer to `bytes`. Throws ParquetError if they are damaged or have an unknown version. */
export function parseIndex(bytes: Uint8Array): IndexedGroup[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes.length < headerBytes || view.getUint32(0, true) !== magic) throw new ParquetError('not a word index');
  if (view.getUint32(4, true) !== version)
    throw new ParquetError(`a word index has the unknown version ${view.getUint32(4, true)}`);
  if (view.getUint32(8, true) !== crc32(bytes.subarray(headerBytes)))
    throw new ParquetError('a word index is damaged: its checksum is wrong');
  let at = headerBytes;
  const take = (count: number): number => {
    if (at + count > bytes.length) throw new ParquetError('a word index is incomplete');
    at += count;
    return at - count;
  };
  const filter = (): Filter => {
    const header = take(filterHeaderBytes);
    const start = take(view.getUint32(header + 1, true));
    return { probes: bytes[header]!, bits: new Uint8Array(bytes.buffer, bytes.byteOffset + start, at - start) };
  };
  const groups: IndexedGroup[] = [];
  while (at < bytes.length) {
    const rows = view.getUint32(take(4), true);
    const blocks: Block[] = [];
    for (let row = 0; row < rows; row += blockRows) blocks.push({ words: filter(), ids: filter(), traces: filter() });
    groups.push({ rows, blocks });
  }
  return groups;
}

/** The word index of a file that `concatFiles` created, from those of its parts. Throws ParquetError. */
export function mergeWordIndexes(
  parts: readonly { readonly bytes: Uint8Array; readonly firstRowGroup: number }[],
): Uint8Array {
  const groups: IndexedGroup[] = [];
  for (const { bytes, firstRowGroup } of parts) {
    if (groups.length !== firstRowGroup) throw new ParquetError('a word index has other row groups than its data file');
    for (const group of parseIndex(bytes)) groups.push(group);
  }
  return writeIndex(groups);
}
