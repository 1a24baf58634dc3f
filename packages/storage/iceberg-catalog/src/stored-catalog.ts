import type { Catalog, LoadTableResult } from '@signaldb/iceberg';
import {
  CatalogError,
  folderPrefix,
  isViewFile,
  type RecordedNamespace,
  readStoreRecord,
  viewFormat,
} from '@signaldb/iceberg';
import type { ObjectStat, ObjectStore } from '@signaldb/object-store';
import type { NamedKind } from './catalog-names.ts';
import { noSuch, noSuchNamespace } from './catalog-names.ts';
import { createFilesOf, createMetadataFiles } from './metadata-files.ts';
import { messageOf } from './store-failure.ts';

/** The calls of a catalog that queries need. */
export type StoredCatalog = Pick<Catalog, 'loadTable' | 'listTables' | 'loadView' | 'listViews'>;

const listedAtOnce = 16;

/**
 * Reads tables and views from the object store alone, while no control plane can be reached. The store's record has
 * their names and folders. The newest metadata file in a folder has everything that was committed, and perhaps a commit
 * that the control plane was making when it stopped.
 *
 * Every call throws ServiceUnavailableException if the files don't tell what the control plane would answer.
 */
export function createStoredCatalog(store: ObjectStore): StoredCatalog {
  const tables = createMetadataFiles(store);
  const views = createFilesOf(viewFormat, store, {});

  /** Reads the record each time. The control plane may work for others, so tables may be created and replaced at any moment. */
  async function namespaceOf(name: string): Promise<RecordedNamespace | undefined> {
    const found = await readStoreRecord(store).catch((cause: unknown) => {
      throw unclear(`the object store's list of tables can't be read: ${messageOf(cause)}`, cause);
    });
    if (!found) throw unclear('the object store has no list of tables');
    return found.namespaces.find((namespace) => namespace.name === name);
  }

  /** The newest metadata files of a table or view. */
  async function find(kind: NamedKind, namespace: string, name: string): Promise<readonly string[]> {
    const folder = new Map((await namespaceOf(namespace))?.tables).get(name);
    const locations = folder === undefined ? [] : await newestFiles(store, folder);
    if (locations[0] !== undefined && isViewFile(locations[0]) === (kind === 'view')) return locations;
    // The record is written a moment after a table was created, perhaps in place of one that was dropped.
    if (locations.length === 0 && (await hasFiles(store, folderPrefix(namespace, name))))
      throw unclear(`${namespace}.${name} may have been created just before the control plane stopped`);
    throw noSuch(kind, { namespace, name });
  }

  async function list(kind: NamedKind, namespace: string): Promise<string[]> {
    const recorded = await namespaceOf(namespace);
    if (!recorded) throw noSuchNamespace(namespace);
    const names: string[] = [];
    for (let i = 0; i < recorded.tables.length; i += listedAtOnce) {
      const some = recorded.tables.slice(i, i + listedAtOnce);
      const kinds = await Promise.all(some.map(([, folder]) => kindIn(store, folder)));
      names.push(...some.flatMap(([name], at) => (kinds[at] === kind ? [name] : [])));
    }
    return names.sort();
  }

  return {
    async loadTable(namespace, name) {
      const locations = await find('table', namespace, name);
      const read = locations.map(async (location) => ({
        'metadata-location': location,
        metadata: await readable(tables.read(location)),
      }));
      const ageOf = ({ metadata }: LoadTableResult) => metadata['last-updated-ms'];
      return (await Promise.all(read)).reduce((a, b) => (ageOf(b) > ageOf(a) ? b : a));
    },
    listTables: (namespace) => list('table', namespace),
    async loadView(namespace, name) {
      const [location] = await find('view', namespace, name);
      return { 'metadata-location': location!, metadata: await readable(views.read(location!)) };
    },
    listViews: (namespace) => list('view', namespace),
  };
}

async function* metadataFiles(store: ObjectStore, folder: string): AsyncIterable<ObjectStat> {
  for await (const file of reaching(store.list(`${folder}/`)))
    if (/\.metadata\.json(\.gz)?$/.test(file.key) || isViewFile(file.key)) yield file;
}

/** What a folder has metadata of. Undefined if it has none, because the table or view was dropped. */
async function kindIn(store: ObjectStore, folder: string): Promise<NamedKind | undefined> {
  for await (const { key } of metadataFiles(store, folder)) return isViewFile(key) ? 'view' : 'table';
  return undefined;
}

/**
 * The metadata file with the highest version, and the youngest one if that is another. Versions count from an older one
 * again after a table was registered with an older file, and the ages are those of the copy after a store was copied.
 */
async function newestFiles(store: ObjectStore, folder: string): Promise<string[]> {
  const files: ObjectStat[] = [];
  for await (const file of metadataFiles(store, folder)) files.push(file);
  const highest = files.toSorted((a, b) => versionOf(b) - versionOf(a) || modifiedMs(b) - modifiedMs(a));
  const youngest = files.toSorted((a, b) => modifiedMs(b) - modifiedMs(a) || versionOf(b) - versionOf(a));
  const [first, second] = highest;
  if (first && second && versionOf(first) === versionOf(second) && modifiedMs(first) - modifiedMs(second) < rivalMsMax)
    throw unclear(`it isn't known which of the files ${first.key} and ${second.key} is the current one`);
  return [...new Set([...highest.slice(0, 1), ...youngest.slice(0, 1)])].map(({ key }) => store.uri(key));
}

/**
 * Two commits that were prepared at the same time have the same version. One of them was refused, and its file is deleted
 * unless the control plane stopped at that moment. A file that is younger by more than this was written after a restart.
 */
const rivalMsMax = 2000;

const modifiedMs = ({ modified }: ObjectStat): number => modified.getTime();
const versionOf = ({ key }: ObjectStat): number =>
  Number(/^v?(\d+)/.exec(key.slice(key.lastIndexOf('/') + 1))?.[1] ?? -1);

/** A file that is gone was replaced by a newer one, which a control plane that others can reach has written. */
const readable = <T>(metadata: Promise<T>): Promise<T> =>
  metadata.catch((cause: unknown) => {
    throw unclear(`a metadata file can't be read: ${messageOf(cause)}`, cause);
  });

async function hasFiles(store: ObjectStore, prefix: string): Promise<boolean> {
  for await (const _ of reaching(store.list(prefix))) return true;
  return false;
}

async function* reaching<T>(items: AsyncIterable<T>): AsyncIterable<T> {
  try {
    yield* items;
  } catch (cause) {
    throw unclear(`the object store can't be read: ${messageOf(cause)}`, cause);
  }
}

const unclear = (reason: string, cause?: unknown): CatalogError =>
  new CatalogError('ServiceUnavailableException', `The control plane can't be reached, and ${reason}`, { cause });
