// A table keeps the snapshots that a pipeline has not read, as long as a table property says so.
import type { Catalog } from '@signaldb/iceberg';
import { readerPropertyPrefix } from '@signaldb/protocol';
import { loadTable } from './load-table.ts';

export const holdProperty = (pipeline: string, step: string): string => `${readerPropertyPrefix}${pipeline}.${step}`;

/** Removes the hold of a source from its table. @throws CatalogError */
export async function releaseHold(
  catalog: Catalog,
  tenant: string,
  table: string,
  pipeline: string,
  step: string,
): Promise<void> {
  const name = holdProperty(pipeline, step);
  if ((await loadTable(catalog, tenant, table))?.properties[name] === undefined) return;
  await catalog.commitTable(tenant, table, {
    requirements: [],
    updates: [{ action: 'remove-properties', removals: [name] }],
  });
}
