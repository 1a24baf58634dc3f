import { join } from 'node:path';
import { type ObjectStore, openConfiguredStore } from '@signaldb/object-store';
import { disposable } from '@signaldb/runtime/async';
import type { SignaldbConfig } from './config.ts';

/** Opens, for a command, the object store that the single process uses with these settings. */
export const openOwnStore = ({
  store,
  dataDir,
}: Pick<SignaldbConfig, 'store' | 'dataDir'>): ObjectStore & AsyncDisposable =>
  disposable(openConfiguredStore({ config: store, defaultDir: join(dataDir, 'warehouse') }).store);
