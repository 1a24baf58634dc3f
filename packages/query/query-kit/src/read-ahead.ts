// Read-ahead, so that requests to the object store overlap with each other and with the work on earlier rows.

export interface ReadAheadOptions<Item, Opened> {
  open(item: Item): Promise<Opened>;
  /** How many items may be open before this one. `openBytes` is their size. */
  aheadMax(item: Item, openBytes: number): number;
  bytesOf?(item: Item): number;
  /** An item that has nothing to read makes room for the next one at once. */
  isEmpty?(opened: Opened): boolean;
  /** Asked before an item is opened, and again before it is yielded. Default: all are. */
  isNeeded?(item: Item): boolean;
  /** Many searches end in the first item. With this, the number of items that are opened ahead grows from 0. */
  readonly startsSlowly?: boolean;
}

/** Yields the items in their order, each with the result of `open`. A failure is thrown when its item has its turn. */
export async function* readAhead<Item, Opened>(
  items: Iterable<Item>,
  { open, aheadMax, bytesOf, isEmpty, isNeeded = () => true, startsSlowly = false }: ReadAheadOptions<Item, Opened>,
): AsyncGenerator<[Item, Opened]> {
  type Entry = { readonly item: Item; readonly opened: Promise<Opened> };
  const queue: Entry[] = [];
  const held = new Set<Entry>();
  const iterator = items[Symbol.iterator]();
  let next = iterator.next();
  let heldBytes = 0;
  let rampMax = startsSlowly ? 0 : Infinity;

  function fill(): void {
    for (; !next.done && held.size <= rampMax; next = iterator.next()) {
      const item = next.value;
      if (!isNeeded(item)) continue;
      if (held.size > aheadMax(item, heldBytes)) return;
      const entry = { item, opened: open(item) };
      held.add(entry);
      heldBytes += bytesOf?.(item) ?? 0;
      queue.push(entry);
      entry.opened.then((result) => isEmpty?.(result) && release(entry)).catch(() => {});
    }
  }

  function release(entry: Entry): void {
    if (!held.delete(entry)) return;
    heldBytes -= bytesOf?.(entry.item) ?? 0;
    rampMax++;
    fill();
  }

  try {
    fill();
    for (let first = queue.shift(); first; first = queue.shift()) {
      if (isNeeded(first.item)) yield [first.item, await first.opened];
      release(first);
    }
  } finally {
    next = { done: true, value: undefined };
  }
}
