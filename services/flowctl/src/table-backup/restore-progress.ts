import { createHash, randomUUID } from 'node:crypto';
import type { ObjectStore } from '@signaldb/object-store';
import { readString } from '@signaldb/object-store';
import type { BackupIndex } from './backup-index.ts';

/**
 * The restored tables of a tenant so far. This is kept in the object store until all tables are restored, so that the
 * same command can continue after an interruption. It then uses the same UUIDs, and so it finds the files that were
 * already copied.
 */
export interface RestoreProgress {
  /** Whether this restore has created the table with this UUID. */
  isRestored(name: string, uuid: string): boolean;
  /** Assigns UUIDs to tables that will be restored. `names` are their names in the backup. */
  begin(names: readonly string[]): Promise<void>;
  /** Throws an Error if the table wasn't passed to `begin`. */
  uuidOf(name: string): string;
  /**
   * Call this when the table is in the catalog. If the table is dropped later, it isn't restored under the same UUID
   * again.
   */
  registered(name: string): Promise<void>;
  /** Call this when all tables are restored. */
  end(): Promise<void>;
}

interface BegunTable {
  readonly uuid: string;
  readonly isRegistered: boolean;
}

/** Throws ObjectStoreError. */
export async function openProgress(
  store: ObjectStore,
  { root, takenAtMs }: BackupIndex,
  names: { readonly tenant: string; readonly into: string },
): Promise<RestoreProgress> {
  const identity = JSON.stringify([root, takenAtMs, names.tenant, names.into]);
  const key = `!signaldb/restores/${createHash('sha256').update(identity).digest('hex').slice(0, 32)}.json`;
  const tables = new Map<string, BegunTable>(await readEntries(store, key));
  const save = () => store.put(key, Buffer.from(JSON.stringify([...tables])));
  const uuidOf = (name: string): string => {
    const table = tables.get(name);
    if (!table) throw new Error(`the restore of ${name} hasn't begun`);
    return table.uuid;
  };
  return {
    isRestored: (name, uuid) => tables.get(name)?.uuid === uuid,
    async begin(wanted) {
      for (const name of wanted)
        if (tables.get(name)?.isRegistered !== false) tables.set(name, { uuid: randomUUID(), isRegistered: false });
      await save();
    },
    uuidOf,
    async registered(name) {
      tables.set(name, { uuid: uuidOf(name), isRegistered: true });
      await save();
    },
    end: () => store.delete([key]),
  };
}

async function readEntries(store: ObjectStore, key: string): Promise<[string, BegunTable][]> {
  return JSON.parse((await readString(store, key)) ?? '[]');
}
