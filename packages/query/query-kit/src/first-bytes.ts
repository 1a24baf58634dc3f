/** The first items, up to and including the one with which their texts reach `bytesMax` in UTF-8. */
export function firstBytes<T>(items: readonly T[], textOf: (item: T) => string, bytesMax: number): T[] {
  let count = 0;
  for (let bytes = 0; count < items.length && bytes < bytesMax; count++)
    bytes += Buffer.byteLength(textOf(items[count]!));
  return items.slice(0, count);
}
