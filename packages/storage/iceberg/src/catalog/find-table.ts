import { isCatalogError } from '../catalog-error.ts';
import type { Catalog, LoadTableResult } from './catalog.ts';

export interface FoundTable {
  readonly name: string;
  readonly table: LoadTableResult;
}

/** Whether an error of the catalog says that a table or its namespace doesn't exist. */
const isMissingTable = (error: unknown): boolean =>
  isCatalogError(error, 'NoSuchTableException') || isCatalogError(error, 'NoSuchNamespaceException');

/** The metadata of a table. Undefined if it doesn't exist. @throws CatalogError */
export const loadTable = (catalog: Pick<Catalog, 'loadTable'>, namespace: string, name: string) =>
  catalog.loadTable(namespace, name).then(
    ({ metadata }) => metadata,
    (error: unknown) => (isMissingTable(error) ? undefined : Promise.reject(error)),
  );

const roundsMax = 5;
const loadsAtOnce = 8;

/**
 * Finds a table by its UUID, which doesn't change if the table is renamed. This loads the tables of the namespace one
 * by one, so use it only if a table isn't where it was. Returns undefined if there is no such table. Throws
 * CatalogError if that can't be determined, because a table can't be loaded or names kept changing.
 */
export async function findTable(catalog: Catalog, namespace: string, uuid: string): Promise<FoundTable | undefined> {
  let failure: unknown;
  for (let round = 1; round <= roundsMax; round++) {
    failure = undefined;
    const names = await tablesOf(catalog, namespace);
    for (let i = 0; i < names.length; i += loadsAtOnce) {
      const some = names.slice(i, i + loadsAtOnce);
      const loaded = await Promise.allSettled(some.map((name) => catalog.loadTable(namespace, name)));
      for (const [at, result] of loaded.entries()) {
        if (result.status === 'rejected') failure = result.reason;
        else if (result.value.metadata['table-uuid'] === uuid) return { name: some[at]!, table: result.value };
      }
    }
    // A table that was renamed during the search may have been missed.
    const isSteady = names.join('\n') === (await tablesOf(catalog, namespace)).join('\n');
    if (isSteady && failure === undefined) return undefined;
    if (isSteady && !isCatalogError(failure, 'NoSuchTableException')) throw failure;
  }
  throw failure ?? new Error(`the tables of ${namespace} kept changing while one was looked for`);
}

async function tablesOf(catalog: Catalog, namespace: string): Promise<string[]> {
  try {
    return await catalog.listTables(namespace);
  } catch (error) {
    if (isCatalogError(error, 'NoSuchNamespaceException')) return [];
    throw error;
  }
}
