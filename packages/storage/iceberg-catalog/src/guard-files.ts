import { posix } from 'node:path';
import type { Catalog, Snapshot, TableIdentifier, TableMetadata, TableUpdate } from '@signaldb/iceberg';
import { AvroError, CatalogError, isKeyOf, readAvroFile, requireSpecs } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { isNotFound, keyInStore } from '@signaldb/object-store';
import { Cache } from '@signaldb/runtime/cache';
import { isClaimed } from './claimed-folders.ts';
import { folderNotes } from './folder-notes.ts';
import { findFolderOwners } from './folder-owners.ts';
import { createMetadataFiles } from './metadata-files.ts';
import type { PointerStore } from './pointers.ts';
import { storeFailure } from './store-failure.ts';

/** The size limit of manifests and manifest lists. Writers start a new manifest at about 8 MiB. */
const fileBytesMax = 64 << 20;
const plainBytesMax = 256 << 20;

/** The number of manifest lists whose manifests are remembered, so that a commit only reads what it adds. */
const listsMax = 64;

/** Where the catalog's files are, and which table has which. */
export interface GuardDeps {
  readonly store: ObjectStore;
  readonly pointers: PointerStore;
}

/**
 * Wraps a catalog for clients that write snapshots themselves. It refuses snapshots that would make the whole table
 * unreadable: their manifests name files outside the namespace's folder, which readers refuse, or manifests are missing,
 * for example because a client has written them to the disk of another machine. It also refuses files of another table:
 * they are deleted when that table doesn't need them any more. A commit also fails if its files have a partition spec that
 * was removed from the table.
 *
 * Throws ForbiddenException for files outside the folder, and ValidationException for files of another table and for
 * manifests that are missing or can't be read.
 */
export function guardFiles(catalog: Catalog, deps: GuardDeps): Catalog {
  const guard = new FileGuard(catalog, deps);
  return {
    ...catalog,
    async commitTable(namespace, table, request) {
      const specIds = await guard.check(namespace, table, addedSnapshots(request.updates));
      return catalog.commitTable(namespace, table, requireSpecs(request, specIds));
    },
    async commitTransaction(commits) {
      const checked: Parameters<Catalog['commitTransaction']>[0][number][] = [];
      for (const commit of commits) {
        const { identifier, updates } = commit;
        const specIds = await guard.check(identifier.namespace, identifier.name, addedSnapshots(updates));
        checked.push(requireSpecs(commit, specIds));
      }
      await catalog.commitTransaction(checked);
    },
    async registerTable(namespace, name, location, options) {
      const registered = await registeredMetadata(deps.store, namespace, location);
      await guard.check(namespace, name, registered?.snapshots ?? [], { registered });
      return catalog.registerTable(namespace, name, location, options);
    },
  };
}

/** The metadata of a table that a client wants to register. Undefined if the catalog itself will refuse the file. */
export async function registeredMetadata(
  store: ObjectStore,
  namespace: string,
  location: string,
): Promise<TableMetadata | undefined> {
  return isIn(store, namespace, location) ? createMetadataFiles(store).read(location) : undefined;
}

/** Whether a URI belongs to a file in the namespace's folder. */
function isIn(store: ObjectStore, namespace: string, uri: unknown): uri is string {
  return typeof uri === 'string' && isKeyOf(namespace, keyInStore(store, uri) ?? '');
}

function addedSnapshots(updates: readonly TableUpdate[] | undefined): Snapshot[] {
  return (updates ?? []).flatMap((update) => (update?.action === 'add-snapshot' ? [update.snapshot] : []));
}

class FileGuard {
  readonly #catalog: Catalog;
  readonly #deps: GuardDeps;
  readonly #store: ObjectStore;
  /** The manifests of accepted lists, by the URI of the list. */
  readonly #accepted = new Cache<ReadonlySet<string>>({ name: 'checked-manifests', entriesMax: listsMax });

  constructor(catalog: Catalog, deps: GuardDeps) {
    this.#catalog = catalog;
    this.#deps = deps;
    this.#store = deps.store;
  }

  /**
   * Returns the ids of the partition specs of the manifests that the snapshots add.
   * @param options `registered`: the metadata of a table that isn't in the catalog yet. They can list old snapshots whose
   * files were deleted, so manifests may be missing.
   */
  async check(
    namespace: string,
    table: string,
    snapshots: readonly Snapshot[],
    { registered }: { readonly registered?: TableMetadata | undefined } = {},
  ): Promise<ReadonlySet<number>> {
    const specIds = new Set<number>();
    const lists = snapshots
      .map((snapshot) => snapshot?.['manifest-list'])
      .filter((list) => isIn(this.#store, namespace, list));
    if (lists.length === 0) return specIds;
    const current = await this.#metadataOf(namespace, table);
    const known = new Set(current && (await this.#manifestsOf(namespace, current)));
    const read = async (uri: string): Promise<readonly unknown[]> => {
      const records = await this.#records(uri);
      if (records === undefined && !registered) throw missingFile(uri, this.#store.uri(namespace));
      return records ?? [];
    };
    const added: string[] = [];
    for (const list of lists) {
      const records = await read(list);
      for (const record of records) {
        const [manifest] = manifestPath(record);
        if (manifest === undefined || known.has(manifest)) continue;
        this.#refuseForeign(namespace, list, manifest);
        for (const entry of await read(manifest)) added.push(...this.#checkEntry(namespace, manifest, entry));
        known.add(manifest);
        specIds.add(Number((record as { partition_spec_id?: unknown }).partition_spec_id));
      }
      this.#accepted.set(list, new Set(records.flatMap(manifestPath)));
    }
    await this.#refuseFilesOfOthers({ namespace, name: table }, added, registered ?? current);
    return specIds;
  }

  async #refuseFilesOfOthers(
    { namespace, name }: TableIdentifier,
    files: readonly string[],
    own: TableMetadata | undefined,
  ): Promise<void> {
    if (files.length === 0) return;
    const owners = await findFolderOwners(this.#deps, namespace, name);
    for (const file of files) {
      const owner = owners.ownerOf(file);
      if (owner !== undefined) throw foreignFile(file, namespace, owner);
    }
    // The pointers don't tell where a table was before it was moved, nor which files are being deleted.
    const isBelow = (file: string, folder: string) => this.#store.keyOf(file).startsWith(`${folder}/`);
    const outside = own ? files.filter((file) => !isBelow(file, this.#store.keyOf(own.location))) : files;
    for (const note of outside.length > 0 ? await folderNotes(this.#store, namespace) : []) {
      const file = note.uuid === own?.['table-uuid'] ? undefined : outside.find((one) => isBelow(one, note.folder));
      if (file !== undefined && (await isClaimed(this.#deps, note))) throw foreignFile(file, namespace, note.table);
    }
  }

  async #metadataOf(namespace: string, table: string): Promise<TableMetadata | undefined> {
    if (!(await this.#catalog.tableExists(namespace, table))) return undefined;
    return (await this.#catalog.loadTable(namespace, table)).metadata;
  }

  /**
   * The manifests of the table's current snapshot. They are already part of the table, so a commit must be able to
   * contain them, for example to remove them.
   */
  async #manifestsOf(namespace: string, metadata: TableMetadata): Promise<Iterable<string>> {
    const current = metadata.snapshots.find((snapshot) => snapshot['snapshot-id'] === metadata['current-snapshot-id']);
    const list = current?.['manifest-list'];
    if (!isIn(this.#store, namespace, list)) return [];
    const read = async () => ((await this.#records(list).catch(() => undefined)) ?? []).flatMap(manifestPath);
    const known = this.#accepted.get(list) ?? new Set(await read());
    this.#accepted.set(list, known);
    return known;
  }

  /**
   * Returns the files of an entry, unless it removes them. A commit may remove a file that is outside the store, because
   * this repairs a table that contains one.
   */
  #checkEntry(namespace: string, manifest: string, entry: unknown): string[] {
    const isDeleted = (entry as { status?: unknown })?.status === deletedStatus;
    const files = filePaths(entry);
    for (const file of files) {
      if (isDeleted && !this.#isInStore(file)) continue;
      this.#refuseForeign(namespace, manifest, file);
    }
    return isDeleted ? [] : files;
  }

  #isInStore(uri: string): boolean {
    return placeOf(uri).startsWith(placeOf(this.#store.uri('x')).slice(0, -1));
  }

  #refuseForeign(namespace: string, owner: string, uri: string): void {
    if (isIn(this.#store, namespace, uri)) return;
    throw new CatalogError(
      'ForbiddenException',
      `${owner} names the file ${uri}, but SignalDB reads only files in the directory of the namespace, ${this.#store.uri(namespace)}: copy the file there and add the copy`,
    );
  }

  /** The records of a manifest or manifest list, or undefined if the file doesn't exist. */
  async #records(uri: string): Promise<readonly unknown[] | undefined> {
    try {
      const key = this.#store.keyOf(uri);
      const { size } = await this.#store.stat(key);
      if (size > fileBytesMax) throw new AvroError(`it has ${size} bytes, of at most ${fileBytesMax}`);
      return (await readAvroFile(await this.#store.get(key), { plainBytesMax })).records;
    } catch (cause) {
      if (isNotFound(cause)) return undefined;
      if (!(cause instanceof AvroError)) throw storeFailure(uri, cause);
      throw new CatalogError('ValidationException', `The manifest ${uri} can't be read: ${cause.message}`, { cause });
    }
  }
}

const foreignFile = (file: string, namespace: string, owner: string) =>
  new CatalogError(
    'ValidationException',
    `The file ${file} belongs to the table ${namespace}.${owner}. It is deleted when that table doesn't need it any more, so copy it and add the copy`,
  );

const missingFile = (uri: string, home: string) =>
  new CatalogError(
    'ValidationException',
    `The manifest ${uri} isn't in the object store. Clients have to write to the same ${home} as SignalDB: a directory has to be shared by both machines`,
  );

/** https://iceberg.apache.org/spec/#manifest-entry-fields */
const deletedStatus = 2;

const texts = (...values: readonly unknown[]): string[] => values.filter((value) => typeof value === 'string');

const manifestPath = (record: unknown): string[] => texts((record as { manifest_path?: unknown })?.manifest_path);

function filePaths(entry: unknown): string[] {
  const file = (entry as { data_file?: { file_path?: unknown; referenced_data_file?: unknown } })?.data_file;
  return texts(file?.file_path, file?.referenced_data_file);
}

/** A URI without its scheme, with `..` resolved as file systems do it. */
const placeOf = (uri: string): string => posix.normalize(`/${uri.replace(/^[a-z0-9]+:/i, '')}`).replace(/^\/+/, '/');
