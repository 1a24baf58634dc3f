// Plans which bytes of an object to request. A request takes as long as hundreds of kilobytes of its response.
import { partitionPoint } from '@signaldb/query-kit';

/** The bytes from `start` up to `end`, which is Infinity for the rest of an object of unknown size. */
export interface Extent {
  readonly start: number;
  readonly end: number;
}

export interface WantedExtent extends Extent {
  /** So many unwanted bytes may be requested to join it with the extent before it. */
  readonly gapBytesMax: number;
}

/** Larger extents are divided, because several connections transfer more than one. */
const requestBytesMax = 2 << 20;

/** Returns the extents in `sorted` that overlap the given one. They must be sorted and disjoint. */
export function overlapping<T extends Extent>(sorted: readonly T[], { start, end }: Extent): T[] {
  const first = partitionPoint(sorted, (extent) => extent.end <= start);
  let last = first;
  while (last < sorted.length && sorted[last]!.start < end) last++;
  return sorted.slice(first, last);
}

/**
 * The requests for the wanted bytes that aren't present. They are disjoint, and include no present byte.
 * @param present sorted and disjoint
 */
export function planRequests(wanted: readonly WantedExtent[], present: readonly Extent[]): Extent[] {
  const missing = wanted.flatMap((extent) => without(extent, present)).sort((a, b) => a.start - b.start);
  const joined: { start: number; end: number }[] = [];
  for (const { start, end, gapBytesMax } of missing) {
    const last = joined.at(-1);
    if (last && start - last.end <= gapBytesMax && overlapping(present, { start: last.end, end: start }).length === 0)
      last.end = Math.max(last.end, end);
    else joined.push({ start, end });
  }
  return joined.flatMap(divided);
}

function without(extent: WantedExtent, present: readonly Extent[]): WantedExtent[] {
  const holes: WantedExtent[] = [];
  let { start } = extent;
  for (const next of overlapping(present, extent)) {
    if (next.start > start) holes.push({ ...extent, start, end: next.start });
    start = next.end;
  }
  return start < extent.end ? [...holes, { ...extent, start }] : holes;
}

function divided({ start, end }: Extent): Extent[] {
  const count = Math.ceil((end - start) / requestBytesMax);
  // Such a range asks for the rest of an object, or comes from a damaged file.
  if (count > 256) return [{ start, end }];
  const border = (i: number): number => start + Math.floor((i * (end - start)) / count);
  return Array.from({ length: count }, (_, i) => ({ start: border(i), end: border(i + 1) }));
}
