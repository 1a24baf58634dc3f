import type { Catalog } from '@signaldb/iceberg';
import { actionHandler, actionService, currentVersions, type Versions } from '@signaldb/protocol';
import type { Machine } from '../state/machine.ts';

/** The control plane's Flight service, which has the one action `currentVersions`. */
export function versionsService(machine: Machine, catalog: Catalog): ReturnType<typeof actionService> {
  async function versionOf(tenant: string, name: string): Promise<Versions['tables']> {
    // The querier gets the error when it loads the table.
    const table = await catalog.loadTable(tenant, name).catch(() => undefined);
    const location = table?.['metadata-location'];
    return location ? [{ name, location }] : [];
  }
  return actionService([
    actionHandler(currentVersions, async ({ tenant, tables }) => {
      const { revision, namespaces } = await machine.read();
      const existing = namespaces.get(tenant)?.tables;
      const found = tables.map((name) => (existing?.has(name) ? versionOf(tenant, name) : [{ name, location: null }]));
      return { revision, tables: (await Promise.all(found)).flat() };
    }),
  ]);
}
