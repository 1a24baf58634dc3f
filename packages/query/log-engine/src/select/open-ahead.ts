import { type ReadAheadOptions, readAhead } from '@signaldb/query-kit';
import type { LogGroup } from './log-group.ts';

/** What is read ahead survives in memory until the next full garbage collection, so local files get little of it. */
const [aheadMin, remoteAheadMax] = [3, 255];
const aheadBytesMax = 64 << 20;

export interface AheadOptions<Item, Opened> extends Omit<ReadAheadOptions<Item, Opened>, 'aheadMax' | 'bytesOf'> {
  /** Whether an item's rows are in a remote store, and their stored size. */
  costOf(item: Item): Pick<LogGroup, 'isRemote' | 'bytes'>;
  /** How many further items the caller expects to need. */
  expected?(): number;
}

/** `readAhead` with the limits for lines. */
export function openAhead<Item, Opened>(
  items: readonly Item[],
  { costOf, expected = () => Infinity, ...options }: AheadOptions<Item, Opened>,
) {
  function aheadMax(item: Item, openBytes: number): number {
    const { isRemote, bytes } = costOf(item);
    return Math.min(expected(), isRemote && openBytes + bytes <= aheadBytesMax ? remoteAheadMax : aheadMin);
  }
  return readAhead(items, { ...options, aheadMax, bytesOf: (item) => costOf(item).bytes });
}
