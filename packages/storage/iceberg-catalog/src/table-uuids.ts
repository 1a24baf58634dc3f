// Rows on their way name their table by its UUID. A client that chose the UUID of another table, or of a dropped one,
// for a new table would get these rows.

import { createHash, randomUUID } from 'node:crypto';
import { badRequest, isCatalogError, isViewFile } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import type { MetadataFiles } from './metadata-files.ts';
import type { PointerStore } from './pointers.ts';
import { storeFailure } from './store-failure.ts';

/** How many UUIDs of staged tables are remembered. The others are checked like those that clients choose. */
const stagedMax = 1000;

const keyOf = (namespace: string, uuid: string): string =>
  `dropped/${namespace}/uuid-${createHash('sha256').update(uuid).digest('hex').slice(0, 32)}.json`;

/** Ensures that no new table gets a UUID that a table of its namespace has or had. Methods throw ServiceUnavailableException. */
export class TableUuids {
  readonly #store: ObjectStore;
  readonly #pointers: PointerStore;
  readonly #files: MetadataFiles;
  readonly #staged = new Cache<true>({ entriesMax: stagedMax });

  constructor(
    { store, pointers }: { readonly store: ObjectStore; readonly pointers: PointerStore },
    files: MetadataFiles,
  ) {
    this.#store = store;
    this.#pointers = pointers;
    this.#files = files;
  }

  /** A new UUID for a staged table, which its client sends back with the commit that creates the table. */
  stage(): string {
    const uuid = randomUUID();
    this.#staged.set(uuid, true);
    return uuid;
  }

  /** Call this before a table is dropped. */
  async retire(namespace: string, uuid: string): Promise<void> {
    this.#staged.delete(uuid);
    await this.#store.put(keyOf(namespace, uuid), Buffer.from(JSON.stringify({ uuid }))).catch(unavailable);
  }

  /** Throws BadRequestException if a new table can't have a UUID. */
  async expectUnused(namespace: string, uuid: string): Promise<void> {
    if (this.#staged.delete(uuid)) return;
    // A drop writes its note first, so this order finds a table that is being dropped.
    const owner =
      (await this.#tableWith(namespace, uuid)) ?? ((await this.#isRetired(namespace, uuid)) && 'a dropped table');
    if (owner) throw badRequest(`The UUID ${uuid} belongs to ${owner}: give the new table another one`);
  }

  async #tableWith(namespace: string, uuid: string): Promise<string | undefined> {
    for (const [name, location] of await this.#pointers.entries(namespace)) {
      if (isViewFile(location)) continue;
      const metadata = await this.#files.read(location).catch((error) => {
        if (isCatalogError(error, 'ServiceUnavailableException')) throw error; // A damaged table doesn't prevent new ones.
      });
      if (metadata?.['table-uuid'] === uuid) return `the table ${namespace}.${name}`;
    }
    return undefined;
  }

  #isRetired(namespace: string, uuid: string): Promise<boolean> {
    return this.#store.stat(keyOf(namespace, uuid)).then(
      () => true,
      (error) => (error.code === 'NOT_FOUND' ? false : unavailable(error)),
    );
  }
}

function unavailable(cause: unknown): never {
  throw storeFailure('the UUIDs of dropped tables', cause);
}
