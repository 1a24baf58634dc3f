import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlPlane } from '@signaldb/cluster';
import { type Catalog, checkName, isCatalogError, isKeyOf } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { checkClusterStore, clusterCommandConfig, confirmLoss, flag, withCluster } from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { SetAsideFiles } from '@signaldb/tables/set-aside';
import { signaldbConfig } from './config.ts';
import { openOwnStore } from './own-store.ts';

/** `signaldb tenant delete <tenant>`: deletes all data of a tenant that isn't needed any more. */
export const deleteTenant = defineCommand({
  name: 'tenant delete',
  parameters: ['<tenant>'],
  description: 'deletes a tenant’s tables with all of their files, and says when nothing is left',
  config: defineConfig({
    ...signaldbConfig.shape,
    ...clusterCommandConfig,
    quietMs: z
      .number()
      .int()
      .min(0)
      .default(30_000)
      .describe('How long nothing may appear before the tenant counts as deleted, in milliseconds'),
    yes: flag('Do not ask'),
  }),
  async run({ config, parameters: [tenant = ''] }) {
    checkName(tenant, 'namespace'); // The other folders of the object store don't belong to tenants.
    await using store = openOwnStore(config);
    await withCluster(config, async (plane, catalog) => {
      await checkClusterStore(store, catalog);
      const found = (await catalog.namespaceExists(tenant)) ? await catalog.listTables(tenant) : [];
      const loss = `This deletes the tenant "${tenant}" for good: ${found.length} tables and everything in the directory ${store.uri(tenant)}.`;
      await confirmLoss(config, loss, 'Delete it?');
      await deletePipelines(plane, tenant);
      await deleteRules(plane, tenant);
      for (const { kind, id } of await plane.documents.list({ tenant }))
        await plane.documents.change({ tenant, kind, id });
      await plane.dashboards.remove({ tenant });
      const { tables, files, bytes } = await eraseTenant({ catalog, store, tenant, quietMs: config.quietMs });
      await deletePipelines(plane, tenant); // `runner.spanMetrics` may have added one meanwhile.
      process.stdout.write(
        `Deleted the tenant "${tenant}": ${tables} tables, ${files} files, ${bytes} bytes. Nothing of it is left in the object store.\n`,
      );
    });
  },
});

/** They would create their tables again. */
async function deletePipelines({ pipelines }: ControlPlane, tenant: string): Promise<void> {
  const all = await pipelines.list();
  for (const { name, epoch } of all.filter((one) => one.tenant === tenant))
    await pipelines.change({ tenant, name, epoch, change: null });
}

/** Their results would create the tables of metrics again. */
async function deleteRules({ rules }: ControlPlane, tenant: string): Promise<void> {
  const remove = await rules.list(tenant);
  if (remove.length > 0) await rules.change({ tenant, remove, put: [] });
}

const deletedAtOnce = 500;
const pauseMs = 1000;
/** How many rounds may find new tables, which rows on their way can create. */
const revivalsMax = 20;

/**
 * Drops the tenant's tables and deletes its files, until no new ones have appeared for a while: writers may still have
 * been uploading. Rows that were accepted before are discarded with their tables.
 * @throws Error if clients continue to write
 */
async function eraseTenant(o: {
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  readonly tenant: string;
  readonly quietMs: number;
}): Promise<{ tables: number; files: number; bytes: number }> {
  const { catalog, store, tenant, quietMs } = o;
  const setAside = new SetAsideFiles(store);
  const total = { tables: 0, files: 0, bytes: 0 };
  let revivals = -1; // The tables of the first round existed before.
  for (let quietSince = performance.now(); ; await sleep(Math.min(pauseMs, quietMs))) {
    const before = total.tables + total.files;
    const tables = await dropTables(catalog, tenant);
    total.tables += tables;
    await deleteFolder(store, tenant, total);
    await setAside.refresh();
    await setAside.delete(setAside.all().flatMap((file) => (file.tenant === tenant ? [file.key] : [])));
    if (total.tables + total.files > before) quietSince = performance.now();
    if (performance.now() - quietSince >= quietMs) return total;
    if (tables > 0 && ++revivals > revivalsMax)
      throw new Error(
        `clients still write for the tenant "${tenant}": remove its accounts, or stop the clients, and delete it again`,
      );
  }
}

/** Deletes everything in the tenant's folder, and counts the files. There may be many millions of them. */
async function deleteFolder(
  store: ObjectStore,
  tenant: string,
  total: { files: number; bytes: number },
): Promise<void> {
  const keys: string[] = [];
  const flush = async () => {
    await store.delete(keys);
    // Folder markers are no files. A store may list them for a while after they were deleted.
    total.files += keys.filter((key) => !key.endsWith('/')).length;
    keys.length = 0;
  };
  for await (const { key, size } of store.list(`${tenant}/`, { includeForeign: true })) {
    if (!isKeyOf(tenant, key)) continue;
    keys.push(key);
    total.bytes += size;
    if (keys.length === deletedAtOnce) await flush();
  }
  if (keys.length > 0) await flush();
}

async function dropTables(catalog: Catalog, tenant: string): Promise<number> {
  if (!(await catalog.namespaceExists(tenant))) return 0;
  const tables = await catalog.listTables(tenant);
  for (const view of await catalog.listViews(tenant)) await unlessGone(() => catalog.dropView(tenant, view));
  // Drops the table without purging it. Its files are deleted here, however long that takes.
  for (const table of tables) await unlessGone(() => catalog.dropTable(tenant, table));
  await unlessGone(() => catalog.dropNamespace(tenant));
  return tables.length;
}

/** A writer may create a table between two steps. The next round drops it. */
async function unlessGone(drop: () => Promise<void>): Promise<void> {
  try {
    await drop();
  } catch (error) {
    const isTransient = [
      'NoSuchTableException',
      'NoSuchViewException',
      'NoSuchNamespaceException',
      'NamespaceNotEmptyException',
    ] as const;
    if (!isTransient.some((code) => isCatalogError(error, code))) throw error;
  }
}
