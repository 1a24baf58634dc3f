import { storeConfig } from '@signaldb/object-store';
import { type Command, defineCommand, defineConfig, type z } from '@signaldb/runtime';
import { flowctlConfig } from '../config.ts';
import { runBackup } from './run-backup.ts';
import { restoreSettings, runRestore } from './run-restore.ts';

/**
 * The commands `backup` and `restore`, for a program with this setting `dataDir`.
 * @param warehouseOf the folder of the tables if none is configured
 */
export function stateCommands(
  dataDir: z.ZodType<string>,
  warehouseOf: (dataDir: string) => string,
  stateFolder = '',
): readonly Command[] {
  const settings = { dataDir, store: storeConfig, flowctl: flowctlConfig };
  const backup = defineCommand({
    name: 'backup',
    description: "writes the control plane's state to the object store now",
    config: defineConfig(settings),
    run: ({ config }) => runBackup({ ...config, stateFolder, defaultStoreDir: warehouseOf(config.dataDir) }),
  });
  const restore = defineCommand({
    name: 'restore',
    description: "rebuilds the control plane's state from its readable parts and the object store",
    config: defineConfig({ ...settings, ...restoreSettings }),
    run: ({ config }) => runRestore({ ...config, stateFolder, defaultStoreDir: warehouseOf(config.dataDir) }),
  });
  return [backup, restore];
}
