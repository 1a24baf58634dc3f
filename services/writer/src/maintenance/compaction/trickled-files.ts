import type { DataFile } from '@signaldb/iceberg';
import { isRemote } from '@signaldb/object-store';
import { timeColumnOf } from '@signaldb/tables';
import { tinyFileBytesMax } from '../../commit/cold-files.ts';
import { rationsCommits } from '../../config.ts';
import { endOfRows } from '../../files/row-times.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';

const hourOf = (ms: number): number => Math.floor(ms / 3_600_000);
/** With `compactFilesMin` alone, compaction would cause a fifth of a trickle's requests. */
const filesFactor = 3;

/**
 * Finds the tiny files of a signal's current hour, which aren't worth side files. In a bucket, they are `waiting` for further
 * ones before they are combined.
 */
export function findTrickledFiles(
  { config, store, now }: MaintenanceContext,
  { state: { metadata, signal } }: MaintainedTable,
  files: readonly DataFile[],
): { readonly tiny: readonly DataFile[]; readonly waiting: readonly DataFile[] } {
  const column = signal && rationsCommits(config) ? timeColumnOf(metadata, true) : undefined;
  if (!column) return { tiny: [], waiting: [] };
  const hour = hourOf(now());
  const tiny = files.filter(
    (file) => file['file-size-in-bytes'] <= tinyFileBytesMax && hourOf(endOfRows(file, metadata, column) ?? 0) === hour,
  );
  const mayWait = isRemote(store) && tiny.length < filesFactor * config.compactFilesMin;
  return { tiny, waiting: mayWait ? tiny : [] };
}
