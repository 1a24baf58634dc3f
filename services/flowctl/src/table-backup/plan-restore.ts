import { isDeepStrictEqual } from 'node:util';
import {
  ancestors,
  type Catalog,
  currentSchema,
  currentVersion,
  isCatalogError,
  type TableMetadata,
  type ViewMetadata,
} from '@signaldb/iceberg';
import { isNotFound, type ObjectStore } from '@signaldb/object-store';
import { DamagedFileError } from '@signaldb/parquet';
import type { BackupTable, BackupTenant } from './backup-index.ts';
import { readMetadata } from './backup-layout.ts';
import type { RestoreProgress } from './restore-progress.ts';

/** The tables and views of a tenant that have to be restored. */
export interface RestorePlan {
  readonly tables: readonly BackupTable[];
  readonly views: BackupTenant['views'];
  /** Existing names with the same content as in the backup. */
  readonly kept: readonly string[];
  /** Existing names with other content. */
  readonly taken: readonly string[];
}

export interface PlanOptions {
  readonly catalog: Catalog;
  readonly backup: ObjectStore;
  /** The tenant that the tables are restored to. */
  readonly into: string;
  readonly progress: RestoreProgress;
}

/** Compares a tenant's tables and views with those of the backup. Throws CatalogError, ObjectStoreError. */
export async function planRestore(
  options: PlanOptions,
  tenant: Pick<BackupTenant, 'tables' | 'views'>,
): Promise<RestorePlan> {
  const { catalog, into } = options;
  const plan = { tables: [...tenant.tables], views: [...tenant.views], kept: [] as string[], taken: [] as string[] };
  if (!(await catalog.namespaceExists(into))) return plan;
  const [tables, views] = [new Set(await catalog.listTables(into)), new Set(await catalog.listViews(into))];
  const isTaken = ({ name }: { readonly name: string }) => tables.has(name) || views.has(name);
  for (const table of tenant.tables.filter(isTaken)) {
    const isSame = tables.has(table.name) && (await hasTable(options, table));
    (isSame ? plan.kept : plan.taken).push(table.name);
  }
  for (const { name, metadata } of tenant.views.filter(isTaken)) {
    const isSame = views.has(name) && (await hasView(catalog, into, name, metadata));
    (isSame ? plan.kept : plan.taken).push(name);
  }
  const isLeft = ({ name }: { readonly name: string }) => !plan.kept.includes(name);
  return { ...plan, tables: plan.tables.filter(isLeft), views: plan.views.filter(isLeft) };
}

/** Whether the table in the catalog is the same as in the backup, or was restored by an earlier, interrupted call. */
async function hasTable(
  { catalog, backup, into, progress }: PlanOptions,
  { name, metadataKey }: BackupTable,
): Promise<boolean> {
  try {
    const { metadata } = await catalog.loadTable(into, name);
    if (progress.isRestored(name, metadata['table-uuid'])) {
      await progress.registered(name); // That call may have ended before it could note this.
      return true;
    }
    return hasSameRows(metadata, await readMetadata(backup, metadataKey));
  } catch (error) {
    if (isCatalogError(error, 'TableDamagedException') || isCatalogError(error, 'NoSuchTableException')) return false;
    // The table's restore reports damage in the backup, after the other tables were restored.
    if (error instanceof DamagedFileError || isNotFound(error)) return false;
    throw error;
  }
}

/**
 * Whether a table still has the rows and columns of a backup. A snapshot has the same id there, and keeps it when it is
 * restored. Later ones may only have combined files.
 */
function hasSameRows(table: TableMetadata, backup: TableMetadata): boolean {
  if (!isDeepStrictEqual(currentSchema(table).fields, currentSchema(backup).fields)) return false;
  const [current, wanted] = [table['current-snapshot-id'], backup['current-snapshot-id']];
  if (current === wanted) return true;
  for (const { 'snapshot-id': id, summary } of ancestors(table, current)) {
    if (id === wanted) return true;
    if (summary?.operation !== 'replace') return false;
  }
  return false;
}

async function hasView(catalog: Catalog, into: string, name: string, metadata: ViewMetadata): Promise<boolean> {
  const { metadata: found } = await catalog.loadView(into, name);
  return isDeepStrictEqual(currentVersion(found).representations, currentVersion(metadata).representations);
}
