import type { TableIdentifier } from '@signaldb/iceberg';
import { CatalogError, checkName, isViewFile } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { retry } from '@signaldb/runtime/async';
import { isClaimed } from './claimed-folders.ts';
import { folderNotes } from './folder-notes.ts';
import { findFolderOwners } from './folder-owners.ts';
import type { MetadataFiles } from './metadata-files.ts';
import type { PointerChange, PointerStore } from './pointers.ts';
import { messageOf } from './store-failure.ts';

export type NamedKind = 'table' | 'view';

/** How often a change is prepared again if a pointer has moved in the meantime. After that, the client gets an error. */
const swapAttemptsMax = 5;

/** Repeats a change until it returns a result. It returns none if a pointer has moved since it was read. */
export const untilSwapped = <T>(failure: CatalogError, change: () => Promise<T | false>): Promise<T> =>
  retry(async () => (await change()) || Promise.reject(failure), {
    when: (error) => error === failure,
    attemptsMax: swapAttemptsMax,
  });

/** The folder that a table or view has or will get. */
export interface TableFolder {
  readonly uuid: string;
  readonly location: string;
  /** Whether it isn't in the catalog yet. It may have been there before, and its files may be being deleted. */
  readonly isNew?: boolean;
}

/** The names of a catalog's tables and views, which share one name space. */
export class CatalogNames {
  readonly #deps: { readonly store: ObjectStore; readonly pointers: PointerStore };

  constructor(deps: { readonly store: ObjectStore; readonly pointers: PointerStore }) {
    this.#deps = deps;
  }

  /** The location of the metadata of a table or view; null if there is none of this kind. */
  async find(kind: NamedKind, namespace: string, name: string): Promise<string | null> {
    const location = await this.#deps.pointers.get(namespace, name);
    return location !== null && kindOf(location) === kind ? location : null;
  }

  /** The same. Throws NoSuchTableException, NoSuchViewException. */
  async expect(kind: NamedKind, namespace: string, name: string): Promise<string> {
    const location = await this.find(kind, namespace, name);
    if (location === null) throw noSuch(kind, { namespace, name });
    return location;
  }

  /** Throws AlreadyExistsException if there is a table or view of this name. */
  async expectFree(kind: NamedKind, namespace: string, name: string): Promise<void> {
    const location = await this.#deps.pointers.get(namespace, name);
    if (location === null) return;
    const found = kindOf(location);
    const what = found === kind ? title(kind) : `${title(found)} with same name`;
    throw new CatalogError('AlreadyExistsException', `${what} already exists: ${namespace}.${name}`);
  }

  async expectNamespace(namespace: string): Promise<void> {
    if ((await this.#deps.pointers.namespaceProperties(namespace)) === undefined) throw noSuchNamespace(namespace);
  }

  /**
   * Throws ValidationException if another table or view has files at, in or around a location, or if the files there are
   * being deleted.
   */
  async expectOwnFolder(
    namespace: string,
    name: string,
    { uuid, location, isNew = false }: TableFolder,
  ): Promise<void> {
    const owner = (await findFolderOwners(this.#deps, namespace, name)).ownerOf(location);
    if (owner !== undefined)
      throw new CatalogError(
        'ValidationException',
        `${location} has files of ${namespace}.${owner}. Tables can't share a directory, because what one of them doesn't need any more is deleted`,
      );
    const key = `${this.#deps.store.keyOf(location)}/`;
    for (const note of await folderNotes(this.#deps.store, namespace)) {
      const folder = `${note.folder}/`;
      if (!key.startsWith(folder) && !folder.startsWith(key)) continue;
      if (note.uuid === uuid && !(isNew && note.kind === 'purged')) continue;
      if (!(await isClaimed(this.#deps, note))) continue;
      if (note.kind === 'purged')
        throw new CatalogError(
          'ValidationException',
          `The files of a purged table are still being deleted at ${location}: try again later, or choose another location`,
        );
      throw new CatalogError(
        'ValidationException',
        `${location} has older files of the table ${namespace}.${note.table}, which was moved to another directory. Choose another location`,
      );
    }
  }

  /** Moves pointers, all or none. Returns false if one of them isn't as expected. Throws CommitStateUnknownException. */
  async swap(changes: readonly PointerChange[]): Promise<boolean> {
    // The store may record all that it gets, and a prepared commit also has the table's metadata.
    const moves = changes.map(({ namespace, table, expected, next }) => ({ namespace, table, expected, next }));
    try {
      return moves.length === 0 || (await this.#deps.pointers.compareAndSwap(moves));
    } catch (cause) {
      const message = `Whether the pointer moved isn't known: ${messageOf(cause)}`;
      throw new CatalogError('CommitStateUnknownException', message, { cause });
    }
  }

  /** Adds a new table or view, and returns the location of its metadata. Throws AlreadyExistsException. */
  async publish<T>(kind: NamedKind, id: TableIdentifier, files: MetadataFiles<T>, metadata: T): Promise<string> {
    const next = await files.write(metadata, undefined);
    if (await this.swap([{ namespace: id.namespace, table: id.name, expected: null, next }])) return next;
    await files.discard([next]);
    await this.expectAvailable(kind, id.namespace, id.name);
    throw keepsChanging(kind, id);
  }

  /** Throws unless a table or view of this name can be created. */
  async expectAvailable(kind: NamedKind, namespace: string, name: string): Promise<void> {
    checkName(name, 'table');
    await this.expectNamespace(namespace);
    await this.expectFree(kind, namespace, name);
  }

  async rename(kind: NamedKind, from: TableIdentifier, to: TableIdentifier): Promise<void> {
    checkName(to.name, 'table');
    if (from.namespace !== to.namespace) {
      await this.expectNamespace(to.namespace);
      throw new CatalogError('UnsupportedOperationException', `A ${kind} cannot be moved to another namespace`);
    }
    await untilSwapped(keepsChanging(kind, from), async () => {
      const location = await this.expect(kind, from.namespace, from.name);
      const taken = await this.#deps.pointers.get(to.namespace, to.name);
      if (taken !== null)
        throw new CatalogError(
          'AlreadyExistsException',
          `Cannot rename ${nameOf(from)} to ${nameOf(to)}. ${title(kindOf(taken))} already exists`,
        );
      const removal = { namespace: from.namespace, table: from.name, expected: location, next: null };
      const arrival = { namespace: to.namespace, table: to.name, expected: null, next: location };
      return this.swap([removal, arrival]);
    });
  }
}

const kindOf = (location: string): NamedKind => (isViewFile(location) ? 'view' : 'table');
const title = (kind: NamedKind) => (kind === 'view' ? 'View' : 'Table');
const nameOf = ({ namespace, name }: TableIdentifier): string => `${namespace}.${name}`;

export const noSuch = (kind: NamedKind, id: TableIdentifier): CatalogError =>
  new CatalogError(`NoSuch${title(kind)}Exception`, `${title(kind)} does not exist: ${nameOf(id)}`);

export const noSuchNamespace = (namespace: string): CatalogError =>
  new CatalogError('NoSuchNamespaceException', `Namespace does not exist: ${namespace}`);

export const keepsChanging = (kind: NamedKind, id: TableIdentifier): CatalogError =>
  new CatalogError('CommitFailedException', `${title(kind)} ${nameOf(id)} keeps changing, try again`);
