import { FilesChangedError, overwriteFiles, type ReplaceFilesOptions, replaceFiles } from '@signaldb/iceberg';
import { type ColdFile, discardColdFiles } from '../../commit/cold-files.ts';
import { commitTo, type MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';

interface Replacement extends Pick<ReplaceFilesOptions, 'remove' | 'applied' | 'deletes' | 'summary'> {
  /** Whether the new files lack rows that the table had. */
  readonly hasErased?: boolean;
}

/**
 * Replaces files of a table with uploaded ones. Throws FilesChangedError if others have replaced one of the old files,
 * or deleted rows of it.
 */
export async function commitReplacement(
  context: MaintenanceContext,
  table: MaintainedTable,
  cold: readonly ColdFile[],
  { hasErased, ...change }: Replacement,
): Promise<void> {
  const replace = hasErased ? overwriteFiles : replaceFiles;
  const add = cold.map(({ dataFile }) => dataFile);
  try {
    await commitTo(context, table, (target) => replace({ ...target, ...change, add }));
  } catch (error) {
    // Only a definite rejection allows this. After any other error, the new files may be in the table.
    if (error instanceof FilesChangedError) await discardColdFiles(context, cold);
    throw error;
  }
}
