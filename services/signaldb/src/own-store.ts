import { join } from 'node:path';
import { type ObjectStore, openConfiguredStore } from '@signaldb/object-store';
import { disposable } from '@signaldb/runtime/async';
import type { SignaldbConfig } from './config.ts';

/** The folder of the tables if no object store is configured. */
export const warehouseOf = (dataDir: string): string => join(dataDir, 'warehouse');

/** Opens, for a command, the object store that the single process uses with these settings. */
export const openOwnStore = (config: Pick<SignaldbConfig, 'store' | 'dataDir'>): ObjectStore & AsyncDisposable =>
  disposable(openConfiguredStore({ config: config.store, defaultDir: warehouseOf(config.dataDir) }).store);
