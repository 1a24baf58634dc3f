import type { ByteReader } from '@signaldb/parquet/scan';

export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Reads ranges of a file. Ranges with at most `gapBytesMax` bytes between them are read together. */
export async function readRanges(
  file: ByteReader,
  ranges: readonly ByteRange[],
  gapBytesMax: number,
): Promise<Uint8Array[]> {
  const order = [...ranges.keys()].filter((i) => ranges[i]!.end > ranges[i]!.start);
  order.sort((a, b) => ranges[a]!.start - ranges[b]!.start);
  const reads: { start: number; end: number; members: number[] }[] = [];
  for (const i of order) {
    const { start, end } = ranges[i]!;
    const last = reads.at(-1);
    if (last && start - last.end <= gapBytesMax) {
      last.end = Math.max(last.end, end);
      last.members.push(i);
    } else reads.push({ start, end, members: [i] });
  }
  const results = ranges.map((): Uint8Array => new Uint8Array(0));
  await Promise.all(
    reads.map(async ({ start, end, members }) => {
      const bytes = await file.read(start, end);
      for (const i of members) {
        const own = bytes.subarray(ranges[i]!.start - start, ranges[i]!.end - start);
        // Copied, so that one column doesn't keep the memory of all of them. The method `slice` of a Buffer doesn't copy.
        results[i] = members.length === 1 ? own : new Uint8Array(own);
      }
    }),
  );
  return results;
}
