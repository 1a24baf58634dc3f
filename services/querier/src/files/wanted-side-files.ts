import type { Catalog } from '@signaldb/iceberg';
import { Cache } from '@signaldb/runtime/cache';
import { signalTables, wantedProperty } from '@signaldb/tables';

/** A kind of side file that a tenant's query would have used. */
export interface WantedSideFile {
  readonly tenant: string;
  readonly name: string;
}

const retryMs = 60_000;
const tenantsMax = 10_000;

/**
 * Returns a function that sets the table property with which maintenance builds a kind of side file. Queries don't wait
 * for it. After a failure, a later query tries again.
 */
export function askForSideFiles(
  catalog: Pick<Catalog, 'commitTable'>,
  onError: (error: unknown) => void,
): (wanted: WantedSideFile) => void {
  const asked = new Cache<true>({ entriesMax: tenantsMax, ageMsMax: retryMs });
  return ({ tenant, name }) => {
    const key = `${tenant}/${name}`;
    if (asked.has(key)) return;
    asked.set(key, true);
    const table = signalTables.find(({ sideFiles }) => name in sideFiles)!;
    const update = { action: 'set-properties', updates: { [wantedProperty(name)]: 'true' } } as const;
    catalog.commitTable(tenant, table.name, { requirements: [], updates: [update] }).catch(onError);
  };
}
