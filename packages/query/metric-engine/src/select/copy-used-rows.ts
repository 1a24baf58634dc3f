// Copies single rows of a run from its pages, for thinning.
import { countBelow, type NumberReader } from '@signaldb/columns';
import { firstOutputSection, type StreamSamples } from './stream-samples.ts';

/** Some rows of a run, and where their samples go. */
export interface UsedRows {
  /** The run's first row, to which the ascending `positions` are added. */
  readonly firstRow: number;
  readonly positions: Int32Array;
  readonly stream: StreamSamples;
  readonly into: Float64Array;
}

/** Copies a column of numbers. A gauge or sum without a value is a stale marker. */
export function copyUsedNumbers(
  page: NumberReader,
  { firstRow, positions, stream, into }: UsedRows,
  section: number,
): void {
  const at = stream.next(section);
  const isNullStale = stream.selected.metric.kind === 'float';
  for (let from = 0, to = 0; from < positions.length; from = to) {
    page.seek(firstRow + positions[from]!);
    to = countBelow(positions, page.to - firstRow);
    const shift = firstRow - page.from;
    page.gather(positions.subarray(from, to), shift, into, at + from);
    const { nulls } = page;
    for (let i = from; isNullStale && nulls.length > 0 && i < to; i++)
      if (nulls[countBelow(nulls, positions[i]! + shift)] === positions[i]! + shift) stream.markStale(i);
  }
}

/** Writes the prefix sums of each row's buckets. Those above the last selected one aren't unpacked. */
export function copyUsedBuckets(page: NumberReader, { firstRow, positions, stream, into }: UsedRows): void {
  const { capacity } = stream;
  const { listPositions } = stream.selected;
  const at = stream.next(firstOutputSection);
  const counts = new Float64Array(listPositions.at(-1)! + 1);
  for (let i = 0; i < positions.length; i++) {
    page.seek(firstRow + positions[i]!);
    const row = firstRow + positions[i]! - page.from;
    const start = page.offsets[row]!;
    const length = Math.min(counts.length, page.offsets[row + 1]! - start);
    page.copy(start, start + length, counts, 0);
    for (let output = 0, bucket = 0, total = 0; output < listPositions.length; output++) {
      while (bucket <= listPositions[output]! && bucket < length) total += counts[bucket++]!;
      into[at + output * capacity + i] = total;
    }
  }
}
