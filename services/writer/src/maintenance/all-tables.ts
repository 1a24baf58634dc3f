import { isCatalogError } from '@signaldb/iceberg';
import type { Logger } from '@signaldb/runtime';
import { type MaintainedTable, maintainedTable } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';

export interface AllTablesOptions {
  /** Called with each tenant before its tables are listed. */
  readonly isTenantLeftOut?: (tenant: string) => boolean;
  /** Tables to leave out. */
  readonly isLeftOut?: (tenant: string, table: string) => boolean;
  readonly onFailure?: (error: unknown, tenant: string, table: string) => void;
}

/** Loads the tables of the catalog, one after another. Throws CatalogError if they can't be listed. */
export async function* allTables(
  context: Pick<MaintenanceContext, 'catalog' | 'store' | 'reader' | 'config' | 'stopping'> & {
    readonly logger: Logger;
  },
  { isTenantLeftOut, isLeftOut = () => false, onFailure }: AllTablesOptions = {},
): AsyncGenerator<MaintainedTable> {
  const { catalog, stopping } = context;
  for (const tenant of await catalog.listNamespaces()) {
    if (isTenantLeftOut?.(tenant)) continue;
    const names = await catalog.listTables(tenant).catch((error) => {
      if (!isCatalogError(error, 'NoSuchNamespaceException')) throw error;
      return []; // The tenant was deleted in the meantime.
    });
    for (const name of names) {
      stopping.throwIfAborted();
      if (isLeftOut(tenant, name)) continue;
      try {
        yield maintainedTable(context, tenant, name, await catalog.loadTable(tenant, name));
      } catch (error) {
        onFailure?.(error, tenant, name);
      }
    }
  }
}
