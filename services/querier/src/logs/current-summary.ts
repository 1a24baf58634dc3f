import type { RowGroup } from '@signaldb/columns';
import { columnsSignature, type LogSummary } from '@signaldb/log-engine/log-summary';
import { showsAllLabels } from '@signaldb/parquet';
import { signalTableOf } from '@signaldb/tables';

/** Row groups with the same columns share their map of leaves. */
const plainLeaves = new WeakMap<RowGroup['leaves'], boolean>();

function hasPlainLabels({ leaves }: RowGroup): boolean {
  if (!plainLeaves.has(leaves)) {
    const names = new Set(Array.from(leaves.keys(), (path) => path.split('\0')[0]!));
    plainLeaves.set(leaves, showsAllLabels([...names], signalTableOf('logs')!.rowIdentity!));
  }
  return plainLeaves.get(leaves)!;
}

/**
 * The summary of a row group, unless its columns have changed since it was built.
 * @param mayHaveChanged decides for a summary of an earlier release, which doesn't state its columns
 */
export function currentSummary(summary: LogSummary, rows: RowGroup, mayHaveChanged: boolean): LogSummary | undefined {
  const { info } = summary;
  if (info.columns !== undefined) return info.columns === columnsSignature(rows) ? summary : undefined;
  if (mayHaveChanged) return undefined;
  // Its `isDistinct` counts only with a signature. Without that, each count would search all rows for duplicates.
  return hasPlainLabels(rows) ? { ...summary, info: { ...info, columns: columnsSignature(rows) } } : summary;
}
