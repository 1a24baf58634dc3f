// The bytes of a word index: for each row group its number of rows, and three filters for each of its blocks.
// docs/formats/word-index.md has the details.
import { ParquetError } from '@signaldb/parquet/thread';
import { withHeader, withoutHeader } from '../header.ts';
import type { SideFilePart } from '../kind.ts';
import type { BloomFilter } from './bloom-filter.ts';

/** The rows of a block. Data pages end where blocks end. */
export const blockRows = 4096;

export interface Block {
  readonly words: BloomFilter;
  readonly ids: BloomFilter;
  readonly traces: BloomFilter;
}

export interface IndexedGroup {
  readonly rows: number;
  readonly blocks: readonly Block[];
}

const format = { title: 'word index', magic: 'SDBW', version: 1 };

/** The result owns its buffer, so that it can be transferred to another thread. */
export function writeIndex(groups: readonly IndexedGroup[]): Uint8Array {
  const parts: Uint8Array[] = [];
  for (const { rows, blocks } of groups) {
    parts.push(uint32(rows));
    const filters = blocks.flatMap(({ words, ids, traces }) => [words, ids, traces]);
    for (const { probes, bits } of filters) parts.push(Uint8Array.of(probes), uint32(bits.length), bits);
  }
  return withHeader(format, Buffer.concat(parts));
}

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

/** The filters refer to `bytes`. Throws ParquetError if they are damaged or have an unknown version. */
export function parseIndex(bytes: Uint8Array): IndexedGroup[] {
  const content = withoutHeader(format, bytes);
  const view = new DataView(content.buffer, content.byteOffset, content.length);
  let at = 0;
  /** Advances by some bytes, and returns where they begin. */
  const skip = (count: number): number => {
    if (at + count > content.length) throw new ParquetError('a word index is incomplete');
    at += count;
    return at - count;
  };
  const readUint32 = () => view.getUint32(skip(4), true);
  const readFilter = (): BloomFilter => {
    const probes = view.getUint8(skip(1));
    const size = readUint32();
    return { probes, bits: new Uint8Array(content.buffer, content.byteOffset + skip(size), size) };
  };
  const groups: IndexedGroup[] = [];
  while (at < content.length) {
    const rows = readUint32();
    const blocks: Block[] = [];
    for (let row = 0; row < rows; row += blockRows)
      blocks.push({ words: readFilter(), ids: readFilter(), traces: readFilter() });
    groups.push({ rows, blocks });
  }
  return groups;
}

/** The word index of a file that `concatFiles` created, from those of its parts. Throws ParquetError. */
export function mergeWordIndexes(parts: readonly SideFilePart[]): Uint8Array {
  const groups: IndexedGroup[] = [];
  for (const { bytes, firstRowGroup } of parts) {
    if (groups.length !== firstRowGroup) throw new ParquetError('a word index has other row groups than its data file');
    for (const group of parseIndex(bytes)) groups.push(group);
  }
  return writeIndex(groups);
}
