import { type Catalog, isCatalogError, type TableMetadata } from '@signaldb/iceberg';

/** Undefined if the table doesn't exist. @throws CatalogError */
export async function loadTable(catalog: Catalog, tenant: string, name: string): Promise<TableMetadata | undefined> {
  try {
    return (await catalog.loadTable(tenant, name)).metadata;
  } catch (error) {
    if (isCatalogError(error, 'NoSuchTableException') || isCatalogError(error, 'NoSuchNamespaceException'))
      return undefined;
    throw error;
  }
}
