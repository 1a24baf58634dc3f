import type { ControlPlane } from '@signaldb/cluster';
import { openConfiguredStore, type StoreConfig, storeConfig } from '@signaldb/object-store';
import {
  checkClusterStore,
  clusterCommandConfig,
  clusterTime,
  confirmLoss,
  flag,
  onInterruption,
  print,
  withCluster,
} from '@signaldb/operations';
import { type Command, defineCommand, defineConfig, z } from '@signaldb/runtime';
import { disposable } from '@signaldb/runtime/async';
import { backupTables } from './backup-tables.ts';
import type { RestoreStores } from './restore-table.ts';
import { restoreTables } from './restore-tables.ts';
import { repairTables, verifyBackup, verifyTables } from './verify-tables.ts';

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
  repair: flag('Only puts back the damaged or missing files of existing tables, which keep their newer rows'),
};
const verifySettings = {
  asOf: z.string().optional().describe('Verifies the newest backup up to this time; default: the newest'),
  discard: flag('Removes damaged data files from their tables, with their rows'),
  yes: flag('Do not ask'),
};
const backupSettings = {
  quick: flag('Checks only the sizes of the files that earlier backups have copied, instead of reading them'),
  keep: z
    .number()
    .int()
    .min(1)
    .optional()
    .describe(
      'After a complete backup, deletes all but this many of the directory’s complete backups; default: keeps all',
    ),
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
 * The commands `tables backup`, `tables restore` and `tables verify`, for one tenant or for all.
 * @param warehouseOf the folder of the tables if none is configured
 */
export function tableBackupCommands(warehouseOf: (dataDir: string) => string): readonly Command[] {
  const backup = defineCommand({
    name: 'tables backup',
    description: 'copies tables with their rows to another store or directory, while everybody goes on writing',
    config: defineConfig({ ...settings, ...backupSettings }),
    async run({ config }) {
      await using backup = openBackup(config.backup);
      await withTables(config, warehouseOf, (tables) =>
        backupTables({ ...config, ...tables, backup, waitMsMax: config.waitMs }),
      );
    },
  });
  const restore = defineCommand({
    name: 'tables restore',
    description: 'adds tables of a backup to the catalog, with their rows',
    config: defineConfig({ ...settings, ...restoreSettings }),
    async run({ config }) {
      await using backup = openBackup(config.backup);
      const run = config.repair ? repairTables : restoreTables;
      await withTables(config, warehouseOf, (tables) => run({ ...config, ...tables, backup }));
    },
  });
  const verify = defineCommand({
    name: 'tables verify',
    description: 'reads all files of tables, or of the backup at --backup-url, and names the damaged ones',
    config: defineConfig({ ...settings, ...verifySettings }),
    async run({ config }) {
      if (config.backup.url === undefined && config.asOf === undefined) {
        const confirmDiscard = config.discard
          ? (loss: string) => confirmLoss(config, loss, 'Discard them?')
          : undefined;
        return withTables(config, warehouseOf, (tables) => verifyTables({ ...config, ...tables, confirmDiscard }));
      }
      if (config.discard) throw new Error('--discard changes tables, not backups: leave out --backup-url and --as-of');
      await using backup = openBackup(config.backup);
      using stop = onInterruption('Interrupted.');
      await verifyBackup({ ...config, backup, signal: stop.signal, print });
    },
  });
  return [backup, restore, verify];
}

function openBackup(config: StoreConfig) {
  if (config.url === undefined)
    throw new Error('say where the backup is: --backup-url, such as /srv/backup/monday or s3://bucket/monday');
  return disposable(openConfiguredStore({ config, defaultDir: config.url }).store);
}

async function withTables(
  config: Parameters<typeof withCluster>[0] & { readonly dataDir: string; readonly store: StoreConfig },
  warehouseOf: (dataDir: string) => string,
  use: (tables: Omit<RestoreStores, 'backup'> & { readonly plane: ControlPlane }) => Promise<unknown>,
): Promise<void> {
  await using store = disposable(
    openConfiguredStore({ config: config.store, defaultDir: warehouseOf(config.dataDir) }).store,
  );
  using stop = onInterruption('Interrupted. Not everything was done; the same command goes on with it.');
  await withCluster(config, async (plane, catalog) => {
    await checkClusterStore(store, catalog);
    // A control plane without any service can't tell its time, and tables may be restored to such a one.
    const now = await clusterTime(plane).catch(() => Date.now);
    await use({ plane, catalog, store, now, signal: stop.signal, print });
  });
}
