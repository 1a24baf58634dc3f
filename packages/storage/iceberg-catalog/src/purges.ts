import type { Catalog, TableIdentifier, TableMetadata } from '@signaldb/iceberg';
import { createTableFolders, findTable } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { orAfter } from '@signaldb/runtime/async';
import { isClaimed } from './claimed-folders.ts';
import {
  type FolderNote,
  folderNote,
  folderNotes,
  hasFolderNote,
  removeFolderNote,
  writeFolderNote,
} from './folder-notes.ts';
import { findFolderOwners } from './folder-owners.ts';
import type { PointerStore } from './pointers.ts';

export interface PurgeOptions {
  readonly store: ObjectStore;
  readonly pointers: PointerStore;
  /**
   * Called if files of a purged table can't be deleted. The table is gone from the catalog, and the client may have had its
   * answer. `continuePurges` tries again.
   */
  readonly onPurgeFailure?: (table: TableIdentifier, location: string, error: unknown) => void;
  /**
   * Whether this process still serves the catalog. As soon as it doesn't, purges stop. The process that serves it then
   * continues them with `continuePurges`. By default, purges don't stop.
   */
  readonly isServing?: () => boolean;
}

/** How long the answer to a drop waits for the deletion of the files. */
const purgeMsMax = 10_000;

/**
 * The tables whose purge this process is busy with, by their UUIDs. Two deletions of the same files at a time could reach a
 * new table that is created in the folder after the first of them.
 */
const busyIn = new WeakMap<ObjectStore, Map<string, Promise<void>>>();

/** Drops tables together with their files. */
export class Purges {
  readonly #options: PurgeOptions;

  constructor(options: PurgeOptions) {
    this.#options = options;
  }

  /**
   * Drops a table and deletes its files. With many of them, this goes on after the answer, for which clients don't wait
   * long. Until it has ended, a new table in the same folder would lose its files too, so none can be created there: a
   * note says so. Returns false if the table wasn't dropped.
   */
  async purge(table: TableIdentifier, metadata: TableMetadata, drop: () => Promise<boolean>): Promise<boolean> {
    const { store } = this.#options;
    const { 'table-uuid': uuid } = metadata;
    // `continue` may be about to remove the note of an earlier purge, whose table was not dropped.
    while (this.#busy.has(uuid)) await this.#busy.get(uuid);
    const end = this.#begin(uuid);
    let deleted: Promise<void> | undefined;
    try {
      const note = await writeFolderNote(store, 'purged', table, metadata);
      // If the outcome is unknown, the note stays, and `continue` finds out.
      if (!(await drop())) {
        await removeFolderNote(store, note);
        return false;
      }
      deleted = this.#deleteFiles(note);
    } finally {
      // A failure to delete files is reported, also if this call has returned by then.
      if (deleted) deleted.then(end, end);
      else end();
    }
    await orAfter(deleted, purgeMsMax);
    return true;
  }

  get #busy(): Map<string, Promise<void>> {
    const { store } = this.#options;
    const busy = busyIn.get(store) ?? new Map<string, Promise<void>>();
    busyIn.set(store, busy);
    return busy;
  }

  /** @returns a function to call at the end */
  #begin(uuid: string): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#busy.set(uuid, promise);
    return () => {
      this.#busy.delete(uuid);
      resolve();
    };
  }

  /**
   * Call this before a table is dropped without its files. If an earlier purge of it has failed with an unknown outcome,
   * its note is still there, and `continue` would delete the files.
   */
  async keepFiles(table: TableIdentifier, metadata: TableMetadata): Promise<void> {
    const { store } = this.#options;
    await removeFolderNote(store, folderNote(store, 'purged', table, metadata));
  }

  /** Continues the purges that an earlier process has begun, or that have failed. */
  async continue(catalog: Catalog): Promise<void> {
    const { store } = this.#options;
    for (const note of await folderNotes(store)) {
      if (note.kind !== 'purged' || this.#busy.has(note.uuid)) continue;
      const end = this.#begin(note.uuid);
      // The order matters: `keepFiles` removes the note before the table is dropped.
      const isKept = async () =>
        (await findTable(catalog, note.namespace, note.uuid)) !== undefined || !(await hasFolderNote(store, note));
      await this.#deleteFiles(note, isKept).then(end, end); // A failure was reported.
    }
  }

  /**
   * Deletes the files of a table, in its former folders too. `isKept` tells whether the table wasn't dropped after all, or
   * was dropped without its files. If another process serves the catalog by now, the rest is left to it.
   */
  async #deleteFiles(note: FolderNote, isKept = async () => false): Promise<void> {
    const { store, pointers, onPurgeFailure, isServing = () => true } = this.#options;
    const { namespace, table: name, uuid } = note;
    try {
      if (await isKept()) return await removeFolderNote(store, note);
      const owners = await findFolderOwners({ store, pointers }, namespace, '');
      const moved = (await folderNotes(store, namespace)).filter(({ kind }) => kind === 'moved');
      const others = moved.filter((one) => one.uuid !== uuid);
      for (const one of [...moved.filter((own) => own.uuid === uuid), note]) {
        const location = store.uri(one.folder);
        const isShared = owners.ownerOf(location) !== undefined || (await this.#hasFilesOf(others, one));
        // Another process may have finished this purge, and created a new table in the folder. It removes the note in
        // between, so files that were listed while the note was there don't belong to the new table.
        const mayDelete = async () => isServing() && (await hasFolderNote(store, one));
        if (!isShared && !(await createTableFolders(store).purge(namespace, location, mayDelete))) return;
        await removeFolderNote(store, one);
      }
    } catch (error) {
      onPurgeFailure?.({ namespace, name }, store.uri(note.folder), error);
      throw error;
    }
  }

  /** Whether other tables, which were moved, have older files in a folder. */
  async #hasFilesOf(others: readonly FolderNote[], { folder }: FolderNote): Promise<boolean> {
    for (const other of others)
      if (`${other.folder}/`.startsWith(`${folder}/`) && (await isClaimed(this.#options, other))) return true;
    return false;
  }
}

/**
 * Deletes the files of dropped tables that are still there, because an earlier process has ended or the store has failed.
 * Call this when the catalog was created, and from time to time. Failures to delete files are reported to `onPurgeFailure`.
 * Throws ServiceUnavailableException.
 */
export const continuePurges = (catalog: Catalog, options: PurgeOptions): Promise<void> =>
  new Purges(options).continue(catalog);
