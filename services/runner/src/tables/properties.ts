import type { Catalog, TableMetadata } from '@signaldb/iceberg';
import { readerPropertyPrefix } from '@signaldb/protocol';

/** A table keeps the snapshots that a source has not read, as long as this property says so. */
export const holdProperty = (pipeline: string, step: string): string => `${readerPropertyPrefix}${pipeline}.${step}`;

/** Sets a property that users can't set. Undefined removes it. Returns the table as it is then. @throws CatalogError */
export async function setProperty(
  catalog: Catalog,
  { tenant, table, uuid }: { readonly tenant: string; readonly table: string; readonly uuid?: string },
  name: string,
  value: string | undefined,
): Promise<TableMetadata> {
  const { metadata } = await catalog.commitTable(tenant, table, {
    requirements: uuid === undefined ? [] : [{ type: 'assert-table-uuid', uuid }],
    updates: [
      value === undefined
        ? { action: 'remove-properties', removals: [name] }
        : { action: 'set-properties', updates: { [name]: value } },
    ],
  });
  return metadata;
}
