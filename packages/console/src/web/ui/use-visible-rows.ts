import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { visit } from '../client/view.ts';

const extraRows = 10;

/**
 * Chooses the rows to draw in a scrolling element, and restores its position after the back button. A row counts as
 * `rowHeight` pixels until it has been drawn with the attribute `data-index`, which has it measured.
 */
export function useVisibleRows<T>(label: string, items: readonly T[], rowHeight: number) {
  const ref = useRef<HTMLDivElement>(null);
  const [heights, setHeights] = useState(() => ({ of: new Map<T, number>() }));
  /** The top of each row, and the bottom of the last. */
  const tops = useMemo(() => {
    const all = new Float64Array(items.length + 1);
    for (const [i, item] of items.entries()) all[i + 1] = all[i]! + (heights.of.get(item) ?? rowHeight);
    return all;
  }, [items, heights]);
  /** The first row in sight, with the share of it that is hidden. It stays in place when rows above it are measured. */
  const position = useRef(0);
  const [, setDrawnRow] = useState(0);
  const first = Math.max(0, Math.min(Math.floor(position.current), items.length - 1) - extraRows);
  const end = Math.min(items.length, first + Math.ceil(innerHeight / rowHeight) + 2 * extraRows);
  const heightOf = (row: number) => tops[row + 1]! - tops[row]! || rowHeight;

  const moveTo = (row: number) => {
    position.current = row;
    visit.set(label, row);
    setDrawnRow(Math.floor(row));
  };
  const onScroll = () => {
    const { scrollTop } = ref.current!;
    const row = Math.max(
      0,
      tops.findLastIndex((top) => top <= scrollTop),
    );
    moveTo(row + (scrollTop - tops[row]!) / heightOf(row));
  };
  const restored = useMemo(() => visit.get(label), [visit]);
  useLayoutEffect(() => moveTo(restored ?? position.current), [visit]);
  useLayoutEffect(() => {
    const row = Math.min(Math.floor(position.current), items.length);
    const top = tops[row]! + (position.current % 1) * heightOf(row);
    if (Math.abs(ref.current!.scrollTop - top) > 1) ref.current!.scrollTop = top;
  }, [tops, visit]);

  const measure = useRef(() => {});
  measure.current = () => {
    const drawn = [...(ref.current?.querySelectorAll<HTMLElement>('[data-index]') ?? [])];
    const changed = drawn
      .map((row) => [items[Number(row.dataset.index)]!, row.offsetHeight] as const)
      .filter(([item, height]) => height > 0 && height !== (heights.of.get(item) ?? rowHeight));
    if (changed.length === 0) return;
    // Rows that have left the list, as in a live tail, are forgotten.
    const present = heights.of.size > 2 * items.length ? new Set(items) : undefined;
    const kept = [...heights.of].filter(([item]) => present?.has(item) ?? true);
    setHeights({ of: new Map([...kept, ...changed]) });
  };
  useLayoutEffect(() => measure.current());
  useLayoutEffect(() => {
    const resized = new ResizeObserver(() => requestAnimationFrame(() => measure.current()));
    resized.observe(ref.current!);
    return () => resized.disconnect();
  }, []);

  /** Scrolls as little as is needed to show a row. A distant row is put near the top. */
  const reveal = (row: number) => {
    const list = ref.current!;
    const [top, bottom] = [tops[row]!, tops[row + 1]!];
    const isNear = bottom >= list.scrollTop && top <= list.scrollTop + list.clientHeight;
    list.scrollTop = isNear
      ? Math.min(top, Math.max(list.scrollTop, bottom - list.clientHeight))
      : tops[Math.max(0, row - 2)]!;
    onScroll();
  };
  const [above, below] = [tops[first]!, tops[items.length]! - tops[end]!];
  return { ref, onScroll, reveal, isRestored: restored !== undefined, first, end, above, below };
}
