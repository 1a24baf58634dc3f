import { SomeRows } from '@signaldb/columns';
import type { SpanGroup } from './span-group.ts';

/** Reading the rows of more traces, or a greater share of the rows, takes longer than reading all. */
const [tracesMax, rowShareMax] = [200, 1 / 8];

/** A part of a group that has all its rows of the traces with these fingerprints. Undefined if these aren't known, or aren't few. */
export async function partWithTraces(
  group: SpanGroup,
  fingerprints: readonly number[],
): Promise<SpanGroup | undefined> {
  const ranges = fingerprints.length > tracesMax ? undefined : await group.rowsOfTraces?.(fingerprints);
  const rows = ranges && new SomeRows(group.rows, ranges);
  if (rows === undefined || rows.rows > rowShareMax * group.rows.rows) return undefined;
  const { key, bytes, times, fingerprints: all, onRead } = group;
  return { key, bytes, times, fingerprints: all, onRead, rows };
}
