import { type ColumnChunk, chunkStart, offsetIndexRange } from '@signaldb/parquet/scan';
import type { ByteRange } from './read-ranges.ts';

/** Numbers of a chunk, by their places in the array. */
const [codecAt, startAt, endAt, indexStartAt, indexEndAt, presentAt, width] = [0, 1, 2, 3, 4, 5, 6];

/**
 * The facts about the column chunks of a row group that readers need, as numbers in arrays. An object for each chunk would
 * take twenty times the memory, and the footers of tens of thousands of files stay in memory.
 */
export class ColumnChunks {
  readonly #numbers: Float64Array;
  /** The lower and the upper bound of each integer column. If there are none, the lower one is greater. */
  readonly #bounds: BigInt64Array;

  constructor(chunks: readonly ColumnChunk[]) {
    this.#numbers = new Float64Array(width * chunks.length);
    this.#bounds = new BigInt64Array(2 * chunks.length);
    const words = new Int32Array(this.#bounds.buffer);
    chunks.forEach((chunk, i) => {
      const { codec, total_compressed_size: bytes, num_values: values, statistics } = chunk.meta_data;
      const start = chunkStart(chunk.meta_data);
      const index = offsetIndexRange(chunk);
      const isPresent = values > 0 && statistics?.null_count !== values;
      const at = width * i;
      this.#numbers[at + codecAt] = codec;
      this.#numbers[at + startAt] = start;
      this.#numbers[at + endAt] = start + bytes;
      this.#numbers[at + indexStartAt] = index?.start ?? 0;
      this.#numbers[at + indexEndAt] = index?.end ?? 0;
      this.#numbers[at + presentAt] = Number(isPresent);
      const min = statistics?.min_value ?? statistics?.min;
      const max = statistics?.max_value ?? statistics?.max;
      if (isInteger(min) && isInteger(max)) {
        putInteger(min, words, 4 * i);
        putInteger(max, words, 4 * i + 2);
      } else words[4 * i] = 1;
    });
  }

  hasValue(i: number): boolean {
    return this.#numbers[width * i + presentAt] === 1;
  }

  codec(i: number): number {
    return this.#numbers[width * i + codecAt]!;
  }

  /** Where the footer says that the chunk is. */
  range(i: number): ByteRange {
    return { start: this.#numbers[width * i + startAt]!, end: this.#numbers[width * i + endAt]! };
  }

  /** The position of the chunk's offset index, if it has one. */
  indexRange(i: number): ByteRange | undefined {
    const [start, end] = [this.#numbers[width * i + indexStartAt]!, this.#numbers[width * i + indexEndAt]!];
    return end > 0 ? { start, end } : undefined;
  }

  /** The bounds of an integer column, if the file has them. */
  bounds(i: number): { readonly min: bigint; readonly max: bigint } | undefined {
    const [min, max] = [this.#bounds[2 * i]!, this.#bounds[2 * i + 1]!];
    return min > max ? undefined : { min, max };
  }
}

/** The bound of an integer column, which is stored as 4 or 8 little-endian bytes. */
const isInteger = (bytes: Uint8Array | undefined): bytes is Uint8Array => bytes?.length === 4 || bytes?.length === 8;

const wordAt = (bytes: Uint8Array, at: number): number =>
  bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);

function putInteger(bytes: Uint8Array, words: Int32Array, at: number): void {
  words[at] = wordAt(bytes, 0);
  words[at + 1] = bytes.length === 8 ? wordAt(bytes, 4) : words[at] >> 31;
}
