// Read-ahead, so that requests to the object store overlap with each other and with the work on earlier rows.
import type { LogGroup } from './log-group.ts';

/** What is read ahead survives in memory until the next full garbage collection, so local files get little of it. */
const [aheadMin, remoteAheadMax] = [3, 48];
const aheadBytesMax = 64 << 20;

export interface AheadOptions<Item, Opened> {
  open(item: Item): Promise<Opened>;
  /** Whether an item's rows are in a remote store, and their stored size. */
  costOf(item: Item): Pick<LogGroup, 'isRemote' | 'bytes'>;
  /** An item that has nothing to read makes room for the next one at once. */
  isEmpty?(opened: Opened): boolean;
  /** Asked before an item is opened, and again before it is yielded. Default: all are. */
  isNeeded?(item: Item): boolean;
  /** Many searches end in the first item. With this, the number of items that are opened ahead grows from 0. */
  readonly startsSlowly?: boolean;
}

/** Yields the items in their order, each with the result of `open`. A failure is thrown when its item has its turn. */
export async function* openAhead<Item, Opened>(
  items: readonly Item[],
  { open, costOf, isEmpty, isNeeded = () => true, startsSlowly = false }: AheadOptions<Item, Opened>,
): AsyncGenerator<[Item, Opened]> {
  const queue: { readonly item: Item; readonly opened: Promise<Opened> }[] = [];
  const held = new Set<Item>();
  let [next, heldBytes, aheadMax] = [0, 0, startsSlowly ? 0 : Infinity];

  function fill(): void {
    for (; next < items.length && held.size <= aheadMax; next++) {
      const item = items[next]!;
      if (!isNeeded(item)) continue;
      const { isRemote, bytes } = costOf(item);
      if (held.size > (isRemote && heldBytes + bytes <= aheadBytesMax ? remoteAheadMax : aheadMin)) return;
      const opened = open(item);
      held.add(item);
      heldBytes += bytes;
      queue.push({ item, opened });
      // A failure is thrown when the item's turn comes.
      opened.then((result) => isEmpty?.(result) && release(item)).catch(() => {});
    }
  }

  function release(item: Item): void {
    if (!held.delete(item)) return;
    heldBytes -= costOf(item).bytes;
    aheadMax++;
    fill();
  }

  try {
    fill();
    for (let first = queue.shift(); first; first = queue.shift()) {
      if (isNeeded(first.item)) yield [first.item, await first.opened];
      release(first.item);
    }
  } finally {
    next = items.length;
  }
}
