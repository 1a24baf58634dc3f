import { openConfiguredStore, type StoreConfig, storeConfig } from '@signaldb/object-store';
import {
  checkClusterStore,
  clusterCommandConfig,
  flag,
  onInterruption,
  print,
  withCluster,
} from '@signaldb/operations';
import { type Command, defineCommand, defineConfig, z } from '@signaldb/runtime';
import { disposable } from '@signaldb/runtime/async';
import { backupTables } from './backup-tables.ts';
import { restoreTables } from './restore-tables.ts';

const settings = {
  ...clusterCommandConfig,
  store: storeConfig,
  backup: storeConfig.describe('Where the backup is: the same settings as those of the object store.'),
  tenant: z.string().optional().describe('Only this tenant’s tables'),
  table: z.string().optional().describe('Only tables with this name'),
};

const restoreSettings = {
  into: z.string().optional().describe('The tenant that gets the tables; default: the one that had them'),
  asOf: z
    .string()
    .optional()
    .describe('Restores the newest backup up to this time, such as 2026-01-31T12:00:00Z; default: the newest'),
  replace: flag('Restored tables take the place of those that have their names, which get other names'),
};
const backupSettings = {
  keep: z
    .number()
    .int()
    .min(1)
    .optional()
    .describe('After a complete backup, deletes all but this many of the directory’s backups; default: keeps all'),
  waitMs: z
    .number()
    .int()
    .min(0)
    .default(120_000)
    .describe(
      'How long to wait until rows that were accepted before are committed, in milliseconds. 0 accepts a backup without them',
    ),
};

/**
 * The commands `tables backup` and `tables restore`, for one tenant or for all.
 * @param warehouseOf the folder of the tables if none is configured
 */
export function tableBackupCommands(warehouseOf: (dataDir: string) => string): readonly Command[] {
  const backup = defineCommand({
    name: 'tables backup',
    description: 'copies tables with their rows to another store or directory, while everybody goes on writing',
    config: defineConfig({ ...settings, ...backupSettings }),
    run: ({ config }) =>
      withStores(config, warehouseOf, (stores) => backupTables({ ...config, ...stores, waitMsMax: config.waitMs })),
  });
  const restore = defineCommand({
    name: 'tables restore',
    description: 'adds tables of a backup to the catalog, with their rows',
    config: defineConfig({ ...settings, ...restoreSettings }),
    run: ({ config }) => withStores(config, warehouseOf, (stores) => restoreTables({ ...config, ...stores })),
  });
  return [backup, restore];
}

type Stores = Pick<Parameters<typeof backupTables>[0], 'plane' | 'catalog' | 'store' | 'backup' | 'signal' | 'print'>;

async function withStores(
  config: Parameters<typeof withCluster>[0] & {
    readonly dataDir: string;
    readonly store: StoreConfig;
    readonly backup: StoreConfig;
  },
  warehouseOf: (dataDir: string) => string,
  use: (stores: Stores) => Promise<unknown>,
): Promise<void> {
  if (config.backup.url === undefined)
    throw new Error('say where the backup is: --backup-url, such as /srv/backup/monday or s3://bucket/monday');
  await using store = disposable(
    openConfiguredStore({ config: config.store, defaultDir: warehouseOf(config.dataDir) }).store,
  );
  await using backup = disposable(openConfiguredStore({ config: config.backup, defaultDir: config.backup.url }).store);
  using stop = onInterruption('Interrupted. Not everything was copied; the same command goes on with it.');
  await withCluster(config, async (plane, catalog) => {
    await checkClusterStore(store, catalog);
    await use({ plane, catalog, store, backup, signal: stop.signal, print });
  });
}
