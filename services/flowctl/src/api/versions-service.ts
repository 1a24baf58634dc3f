import { type Catalog, isCatalogError } from '@signaldb/iceberg';
import { actionHandler, actionService, currentVersions, type Versions } from '@signaldb/protocol';
import type { Machine } from '../state/machine.ts';

/** The control plane's Flight service, which has the one action `currentVersions`. */
export function versionsService(machine: Machine, catalog: Catalog): ReturnType<typeof actionService> {
  async function versionOf(tenant: string, name: string): Promise<Versions['tables']> {
    try {
      const { 'metadata-location': location } = await catalog.loadTable(tenant, name);
      return location ? [{ name, location }] : [];
    } catch (error) {
      // The querier gets any other error when it loads the table.
      return isCatalogError(error, 'NoSuchTableException') ? [{ name, location: null }] : [];
    }
  }
  return actionService([
    actionHandler(currentVersions, async ({ tenant, tables }) => {
      const [state, ...found] = await Promise.all([machine.read(), ...tables.map((name) => versionOf(tenant, name))]);
      return { revision: state.revision, tables: found.flat() };
    }),
  ]);
}
