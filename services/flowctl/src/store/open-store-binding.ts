import { setTimeout as pause } from 'node:timers/promises';
import { ObjectStoreError } from '@signaldb/object-store';
import type { DurableMachine } from '../state/machine.ts';
import { checkStore } from './check-store.ts';
import { keepStoreRecord } from './keep-record.ts';
import { moveTables } from './move-tables.ts';
import { isIn, pointersOf } from './pointers.ts';
import { refuseStalePointers } from './stale-pointers.ts';
import type { StoreOptions } from './store-options.ts';

export interface StoreBinding {
  close(): Promise<void>;
}

const retryMs = 2000;

/**
 * Checks that the control plane's state and the object store belong together before anything is served, and ensures
 * that this stays so. If the store can't be reached, a control plane that has used it before starts without it and
 * checks it later. Others wait, since an empty catalog may be wrong.
 * @throws StartupError if they don't belong together; ObjectStoreError if the store refuses access
 */
export async function openStoreBinding(options: StoreOptions<DurableMachine>): Promise<StoreBinding> {
  const { machine, store, logger, fail } = options;
  const closing = new AbortController();
  let record: { close(): Promise<void> } | undefined;
  const check = async () => {
    await checkStore(options);
    await moveTables(options);
    await refuseStalePointers(options);
    if (!closing.signal.aborted) record = keepStoreRecord(options);
  };
  const checkWhenReachable = async () => {
    for (;;) {
      await pause(retryMs, undefined, { signal: closing.signal });
      try {
        return await check();
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        logger.warn({ err: error }, 'waiting for the object store');
      }
    }
  };

  let later: Promise<void> | undefined;
  try {
    await check();
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    const { clusterId, namespaces } = machine.state;
    const canStart = clusterId !== '' && pointersOf(namespaces).every(({ location }) => isIn(store, location));
    if (!canStart && !error.retryable) throw error;
    logger.warn({ err: error }, canStart ? 'starting without the object store' : 'waiting for the object store');
    if (canStart) later = checkWhenReachable().catch((late) => (closing.signal.aborted ? undefined : fail(late)));
    else await checkWhenReachable();
  }
  return {
    async close() {
      closing.abort();
      await later;
      await record?.close();
    },
  };
}
