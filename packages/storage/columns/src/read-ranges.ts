// Coalesces reads of a file. A request to an object store takes as long as hundreds of kilobytes of its response.
import type { ByteReader } from '@signaldb/parquet/scan';
import type { Cache } from '@signaldb/runtime/cache';

export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Ranges aren't joined beyond this size, because several connections transfer more than one. */
const joinedBytesMax = 4 << 20;
/** A range that is at least this fraction of a joined read is returned as a view into it. Smaller ones are copied. */
const sharedMin = 0.8;
const blockBytes = 4096;

/** Reads ranges of a file. Ranges with at most `gapBytesMax` bytes between them are read together. */
export function readRanges(file: ByteReader, ranges: readonly ByteRange[], gapBytesMax: number): Promise<Uint8Array[]> {
  return Promise.all(startReads(file, ranges, gapBytesMax));
}

/** Reads small ranges by way of the aligned blocks around them. The cache keeps the blocks for reads of their neighbours. */
export function readInBlocks(
  file: ByteReader,
  ranges: readonly ByteRange[],
  { cache, key }: { readonly cache: Cache; readonly key: string },
): Promise<Uint8Array[]> {
  const readBlocks = (start: number, end: number) =>
    cache.load(
      `${key} ${start} ${end}`,
      async () => file.read(start, end),
      ({ length }) => length,
    );
  return Promise.all(
    ranges.map(async ({ start, end }) => {
      const from = start - (start % blockBytes);
      const bytes = await readBlocks(from, Math.min(file.size, Math.ceil(end / blockBytes) * blockBytes));
      return bytes.subarray(start - from, end - from);
    }),
  );
}

/** A reader that coalesces the reads that begin together, such as those of neighbouring row groups. */
export function coalescingReader(file: ByteReader, gapBytesMax: number): ByteReader {
  let batch: { readonly ranges: ByteRange[]; readonly reads: Promise<Promise<Uint8Array>[]> } | undefined;
  function beginBatch() {
    const ranges: ByteRange[] = [];
    // The next tick follows the pending promise reactions, and precedes any I/O.
    const reads = new Promise((resolve) => process.nextTick(resolve)).then(() => {
      batch = undefined;
      return startReads(file, ranges, gapBytesMax);
    });
    return { ranges, reads };
  }
  return {
    size: file.size,
    read(start, end) {
      batch ??= beginBatch();
      const i = batch.ranges.push({ start, end }) - 1;
      return batch.reads.then((reads) => reads[i]!);
    },
  };
}

function startReads(file: ByteReader, ranges: readonly ByteRange[], gapBytesMax: number): Promise<Uint8Array>[] {
  const order = [...ranges.keys()].filter((i) => ranges[i]!.end > ranges[i]!.start);
  order.sort((a, b) => ranges[a]!.start - ranges[b]!.start);
  const reads: { start: number; end: number; members: number[] }[] = [];
  for (const i of order) {
    const { start, end } = ranges[i]!;
    const last = reads.at(-1);
    if (last && start - last.end <= gapBytesMax && (end <= last.end || end - last.start <= joinedBytesMax)) {
      last.end = Math.max(last.end, end);
      last.members.push(i);
    } else reads.push({ start, end, members: [i] });
  }
  const results: Promise<Uint8Array>[] = [];
  for (const { start, end, members } of reads) {
    // A reader that throws must fail only its own ranges.
    const read = (async () => file.read(start, end))();
    // Copied, so that a small column doesn't keep the memory of all of them. The method `slice` of a Buffer doesn't copy.
    const partOf = (own: ByteRange) =>
      read.then((all) => {
        const part = all.subarray(own.start - start, own.end - start);
        return part.length >= sharedMin * (end - start) ? part : new Uint8Array(part);
      });
    for (const i of members) results[i] = members.length === 1 ? read : partOf(ranges[i]!);
  }
  return ranges.map((_, i) => results[i] ?? Promise.resolve(new Uint8Array(0)));
}
