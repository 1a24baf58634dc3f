import { readStoreRecord, serializeStoreRecord, storeRecordKey } from '@signaldb/iceberg';
import { programVersion } from '@signaldb/runtime';
import { orAfter, pause } from '@signaldb/runtime/async';
import { proposeOrThrow } from '../state/machine.ts';
import { isRecordChanged, recordedNamespaces } from './recorded-names.ts';
import type { StoreOptions } from './store-options.ts';

const retryMs = 5000;
/** How long a control plane that closes tries to write the last change. */
const closeMsMax = 2000;

/** Writes the store's record now, and whenever a table or namespace is created, renamed or dropped. */
export function keepStoreRecord(options: StoreOptions): { close(): Promise<void> } {
  const { machine, logger, fail } = options;
  const closing = new AbortController();
  let isDue = true;
  let written = machine.state.namespaces;
  let writing: Promise<void> | undefined;

  async function write(): Promise<void> {
    while (isDue) {
      isDue = false;
      try {
        await writeRecord(options);
      } catch (error) {
        if (error instanceof OtherControlPlaneError) return fail(error);
        isDue = true;
        if (closing.signal.aborted) return;
        logger.warn({ err: error }, "the object store's record of tables is out of date, trying again");
        await pause(retryMs, closing.signal);
      }
    }
  }
  const start = () => {
    writing ??= write().finally(() => {
      writing = undefined;
    });
  };
  const stop = machine.onChange(({ namespaces }) => {
    const isChanged = isRecordChanged(written, namespaces);
    written = namespaces;
    if (!isChanged) return;
    isDue = true;
    start();
  });
  start();

  return {
    async close() {
      stop();
      closing.abort();
      await orAfter(writing, closeMsMax);
    },
  };
}

class OtherControlPlaneError extends Error {
  override readonly name = 'OtherControlPlaneError';
}

async function writeRecord(options: StoreOptions): Promise<void> {
  const { machine, store } = options;
  const found = await readStoreRecord(store);
  const { clusterId, storeGeneration } = machine.state; // After the record, as in `checkStore`.
  if (found && (found.clusterId !== clusterId || found.generation > storeGeneration)) {
    throw new OtherControlPlaneError(
      `Another control plane (cluster ${found.clusterId}) writes to the object store ${store.uri(storeRecordKey)}. Only one may run for each store.`,
    );
  }
  await store.put(storeRecordKey, await nextRecord(options, clusterId));
}

/** Begins the next generation in the state, and returns the record that has to follow it into the store. */
export async function nextRecord({ machine, store, now }: StoreOptions, clusterId: string): Promise<Uint8Array> {
  const generation = machine.state.storeGeneration + 1;
  await proposeOrThrow(machine, { type: 'bind-store', clusterId, generation });
  const namespaces = recordedNamespaces(machine.state.namespaces, store);
  return serializeStoreRecord({ clusterId, generation, writtenBy: programVersion, writtenAtMs: now(), namespaces });
}
