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
    chunks.forEach((chunk, i) => {
      const { codec, total_compressed_size: bytes, num_values: values, statistics } = chunk.meta_data;
      const start = chunkStart(chunk.meta_data);
      const index = offsetIndexRange(chunk);
      const isPresent = values > 0 && statistics?.null_count !== values;
      this.#numbers.set(
        [codec, start, start + bytes, index?.start ?? 0, index?.end ?? 0, Number(isPresent)],
        width * i,
      );
      const min = longOf(statistics?.min_value ?? statistics?.min);
      const max = longOf(statistics?.max_value ?? statistics?.max);
      this.#bounds.set(min === undefined || max === undefined ? [1n, 0n] : [min, max], 2 * i);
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
function longOf(bytes: Uint8Array | undefined): bigint | undefined {
  if (bytes?.length !== 4 && bytes?.length !== 8) return undefined;
  const buffer = Buffer.from(bytes);
  return bytes.length === 8 ? buffer.readBigInt64LE() : BigInt(buffer.readInt32LE());
}
