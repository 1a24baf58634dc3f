import { crc32 } from 'node:zlib';

const uint16 = (...values: number[]) => Buffer.from(Uint16Array.from(values).buffer);
const uint32 = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);

/** A deletion vector with this content, with the right length and checksum. */
export function vectorOf(content: Uint8Array): Buffer {
  const checked = Buffer.concat([Buffer.from('d1d33964', 'hex'), content]);
  const ends = Buffer.alloc(8);
  ends.writeUInt32BE(checked.length);
  ends.writeUInt32BE(crc32(checked), 4);
  return Buffer.concat([ends.subarray(0, 4), checked, ends.subarray(4)]);
}

/** The content of a deletion vector: Roaring bitmaps, by the upper half of their positions. */
export const contentOf = (...bitmaps: [upper: number, bitmap: Buffer][]): Buffer =>
  Buffer.concat([uint32(bitmaps.length, 0), ...bitmaps.flatMap(([upper, bitmap]) => [uint32(upper), bitmap])]);

/** A bitmap of lists, by the upper half of their numbers. */
export const listsOf = (...containers: [upper: number, lower: number[]][]): Buffer =>
  Buffer.concat([
    uint32(12_346, containers.length),
    ...containers.map(([upper, lower]) => uint16(upper, lower.length - 1)),
    uint32(...containers.map(() => 0)),
    ...containers.map(([, lower]) => uint16(...lower)),
  ]);

/** A bitmap with a single container of runs: the first row of each, and how many follow it. */
export const runsOf = (...pairs: [first: number, more: number][]): Buffer =>
  Buffer.concat([uint32(12_347), Buffer.from([1]), uint16(0, 0), uint16(pairs.length), uint16(...pairs.flat())]);

/** A bitmap with a single container of bits. `ones` is the number of set bits in `bits`. */
export const bitsOf = (upper: number, ones: number, bits: Buffer): Buffer =>
  Buffer.concat([uint32(12_346, 1), uint16(upper, ones - 1), uint32(0), bits]);
