import { openSummary } from '@signaldb/side-files/summary';
import { type BlockInfo, type SpanSummary, summarizedRowsMin } from '@signaldb/trace-engine';
import type { TableColumn } from '../columns/table-columns.ts';
import { fileId, type TableFile } from '../files/table-file.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';

/** The summary of a file of spans. Undefined if it has none, or if rows were deleted, which the summary still counts. */
export async function summaryOf(
  { sideFiles, rowGroups: { cache } }: Pick<ScanContext, 'sideFiles' | 'rowGroups'>,
  tenant: string,
  file: TableFile,
  columns: readonly TableColumn[],
): Promise<SpanSummary | undefined> {
  if (file.rows < summarizedRowsMin || file.deletes?.length) return undefined;
  const key = fileId(file.source);
  const summary = await sideFiles.getInParts(file, { name: 'spanSummary', key }, (read, onDamaged) =>
    openSummary<BlockInfo>(read, { cache, key }, onDamaged),
  );
  if (summary === undefined) sideFiles.noteMissing(file, { tenant, name: 'spanSummary' });
  // The columns of other engines' files may have no ids, so they can't be compared one by one.
  const isForeign = file.source.kind === 'object' && file.source.stamp !== undefined;
  const permitted = summary && { ...summary, policy: file.policy, onLeftOut: reportLeftOut(sideFiles, tenant) };
  if (permitted === undefined || (isForeign && !file.projection?.revision)) return permitted;
  return { ...permitted, isUnchanged: (path, stored) => isUnchanged(path, stored, columns) };
}

/** Returns the `onLeftOut` of a tenant's summaries. */
export const reportLeftOut =
  (sideFiles: ScanContext['sideFiles'], tenant: string): SpanSummary['onLeftOut'] =>
  (column, service) =>
    sideFiles.noteLeftOut(`the column ${column} of the service ${JSON.stringify(service)} in the tenant ${tenant}`);

/** A summary has the names of the time at which it was built. Columns may have been renamed, dropped or added since. */
export function isUnchanged(path: string, stored: BlockInfo['columns'], columns: readonly TableColumn[]): boolean {
  const column = columns.find(({ name }) => name === path);
  if (Object.hasOwn(stored, path)) return stored[path] === column?.fieldId;
  if (column === undefined) return true;
  const mayBeRenamed = Object.values(stored).some((id) => id === null || id === column.fieldId);
  return !mayBeRenamed && column.field?.['initial-default'] == null;
}
