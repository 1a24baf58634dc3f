import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { openConfiguredStore, type StoreConfig } from '@signaldb/object-store';
import { disposable } from '@signaldb/runtime/async';
import type { FlowctlConfig } from '../config.ts';
import { writeBackup } from './backup-store.ts';
import { salvageState } from './salvage-state.ts';

export interface BackupCommandOptions {
  readonly dataDir: string;
  /** The folder of the state within the data folder. Default: the data folder itself. */
  readonly stateFolder?: string;
  readonly store: StoreConfig;
  /** The object store, unless another one is configured. */
  readonly defaultStoreDir: string;
  readonly flowctl: Pick<FlowctlConfig, 'backupsKept'>;
}

/** The command `backup`. It only reads the data folder, so the control plane can continue to run. */
export async function runBackup({ dataDir, stateFolder = '', ...options }: BackupCommandOptions): Promise<void> {
  const { state, problems } = await salvageState(join(dataDir, stateFolder));
  if (problems.length > 0 || state.clusterId === '')
    throw new Error(
      `${join(dataDir, stateFolder)} has no complete state of a control plane, so nothing was backed up: ${existsSync(join(dataDir, stateFolder)) ? (problems[0] ?? 'it is empty') : 'there is no such directory'}. Run the command where the control plane runs, with its data directory (--data-dir)`,
    );
  await using store = disposable(
    openConfiguredStore({ config: options.store, defaultDir: options.defaultStoreDir }).store,
  );
  const key = await writeBackup(store, state, { nowMs: Date.now(), backupsKept: options.flowctl.backupsKept });
  process.stdout.write(`Wrote ${store.uri(key)}\n`);
}
