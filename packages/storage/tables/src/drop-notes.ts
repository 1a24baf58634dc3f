// Records when tables and namespaces were dropped. Writers create a signal's table when its first rows arrive, but rows
// that were accepted before a drop must not recreate it.
import type { ObjectStore } from '@signaldb/object-store';
import { userTableProperty } from './table-properties.ts';

const keyOf = (namespace: string, table: string | undefined): string =>
  `dropped/${namespace}/${table === undefined ? 'namespace' : `table-${Buffer.from(table).toString('hex').slice(0, 200)}`}.json`;

/** A table, or a whole namespace, that is about to be dropped. */
export interface DroppedTable {
  readonly namespace: string;
  readonly table?: string;
  /** The table's Iceberg properties, if they are known. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Milliseconds since 1970. */
  readonly atMs: number;
}

/**
 * Returns a function for a catalog's `beforeDrop`. It ignores users' tables, because writers never create them. It
 * throws ObjectStoreError.
 */
export const noteDrops =
  (store: ObjectStore) =>
  async ({ namespace, table, properties, atMs }: DroppedTable): Promise<void> => {
    if (properties?.[userTableProperty]) return;
    await store.put(keyOf(namespace, table), Buffer.from(JSON.stringify({ dropped_ms: atMs })));
  };

/**
 * When a table with this name, or its namespace, was last dropped, in milliseconds since 1970; 0 means never. Throws
 * ObjectStoreError.
 */
export async function lastDropMs(
  store: ObjectStore,
  namespace: string,
  table: string,
  signal?: AbortSignal,
): Promise<number> {
  const times = await Promise.all([
    readTime(store, keyOf(namespace, table), signal),
    readTime(store, keyOf(namespace, undefined), signal),
  ]);
  return Math.max(...times);
}

async function readTime(store: ObjectStore, key: string, signal: AbortSignal | undefined): Promise<number> {
  try {
    const { dropped_ms: ms } = JSON.parse(Buffer.from(await store.get(key, { signal })).toString()) as {
      dropped_ms?: unknown;
    };
    return typeof ms === 'number' && Number.isFinite(ms) ? ms : 0;
  } catch (error) {
    if (error instanceof SyntaxError || (error as { code?: string }).code === 'NOT_FOUND') return 0;
    throw error;
  }
}
