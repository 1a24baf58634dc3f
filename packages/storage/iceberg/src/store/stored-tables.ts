import { type ObjectStore, ObjectStoreError } from '@signaldb/object-store';
import { readManifestList } from '../manifests/manifest-list.ts';
import { metadataText } from '../metadata/metadata-text.ts';
import { currentSnapshot, type TableMetadata } from '../metadata/table-metadata.ts';
import { parseTableMetadata } from '../metadata/table-metadata-json.ts';
import { isViewFile } from '../metadata/view-metadata.ts';
import { createRelocation, findFormerRoot } from './relocation.ts';

/** A table that was found by its files in the store. They don't contain its name, which only a catalog knows. */
export interface StoredTable extends StoredView {
  /** The newest readable metadata file whose current snapshot has all of its manifests. */
  readonly metadataKey: string;
  readonly metadata: TableMetadata;
  /** Newer metadata files that can't be used, each with the reason. */
  readonly skipped: readonly string[];
}

/** A view that was found by its file. */
export interface StoredView {
  /** The first part of its keys. */
  readonly namespace: string;
  /** The key of the folder that holds its metadata files. */
  readonly metadataFolder: string;
  readonly metadataKey: string;
}

/** A folder whose metadata files are all unusable. */
export interface UnreadableTable {
  readonly metadataFolder: string;
  readonly skipped: readonly string[];
}

export interface StoredTables {
  readonly tables: readonly StoredTable[];
  readonly views: readonly StoredView[];
  readonly unreadable: readonly UnreadableTable[];
}

/**
 * The number of a table's files to try. They are ordered by version and by age, because a table that was created again
 * in the same place begins with version 0.
 */
const triedMax = 20;

interface MetadataFile {
  readonly key: string;
  readonly version: number;
  readonly modifiedMs: number;
}

/** Finds all tables and views of a store by their files alone. It lists every object, so use it only for repairs. */
export async function findStoredTables(store: ObjectStore): Promise<StoredTables> {
  const folders = new Map<string, MetadataFile[]>();
  /** By folder; the last file of each is the newest, because names begin with the version. */
  const views = new Map<string, StoredView>();
  for await (const { key, modified } of store.list('')) {
    if (isViewFile(key)) {
      const metadataFolder = key.slice(0, key.lastIndexOf('/'));
      views.set(metadataFolder, { namespace: key.split('/')[0]!, metadataFolder, metadataKey: key });
    }
    const [, folder, name] = /^([^/]+\/.+)\/([^/]+\.metadata\.json(?:\.gz)?)$/.exec(key) ?? [];
    if (folder === undefined || name === undefined) continue;
    const files = folders.get(folder) ?? [];
    folders.set(folder, files);
    files.push({ key, version: Number(/^v?(\d+)/.exec(name)?.[1] ?? -1), modifiedMs: modified.getTime() });
  }
  const tables: StoredTable[] = [];
  const unreadable: UnreadableTable[] = [];
  for (const [metadataFolder, files] of folders) {
    const { newest, skipped } = await newestReadable(store, metadataFolder, files);
    if (newest) tables.push({ namespace: metadataFolder.split('/')[0]!, metadataFolder, ...newest, skipped });
    else unreadable.push({ metadataFolder, skipped });
  }
  return { tables, views: [...views.values()], unreadable };
}

async function newestReadable(store: ObjectStore, folder: string, files: readonly MetadataFile[]) {
  const skipped: string[] = [];
  const read: { readonly metadataKey: string; readonly metadata: TableMetadata }[] = [];
  const byVersion = files.toSorted((a, b) => b.version - a.version).slice(0, triedMax);
  const byAge = files.toSorted((a, b) => b.modifiedMs - a.modifiedMs).slice(0, triedMax);
  for (const { key } of new Set([...byVersion, ...byAge])) {
    try {
      const metadata = parseTableMetadata(metadataText(await store.get(key)));
      read.push({ metadataKey: key, metadata });
    } catch (error) {
      skipped.push(`${key}: ${reasonOf(error)}`);
    }
  }
  // For equal ages, the sort keeps the higher version first.
  read.sort((a, b) => b.metadata['last-updated-ms'] - a.metadata['last-updated-ms']);
  for (const newest of read) {
    try {
      await expectManifests(store, folder, newest.metadata);
      return { newest, skipped };
    } catch (error) {
      skipped.push(`${newest.metadataKey}: ${reasonOf(error)}`);
    }
  }
  return { newest: undefined, skipped };
}

/** A refused commit leaves a metadata file whose manifests were deleted. */
async function expectManifests(store: ObjectStore, folder: string, metadata: TableMetadata): Promise<void> {
  const snapshot = currentSnapshot(metadata);
  if (!snapshot) return;
  const list = snapshot['manifest-list'];
  const former = await findFormerRoot(store, folder.split('/')[0]!, list);
  if (!former) throw new Error(`its manifest list ${list} is missing`);
  const relocate = createRelocation(store, former.formerRoot);
  for (const manifest of await readManifestList(await store.get(former.key)))
    await store.stat(store.keyOf(relocate(manifest['manifest-path'])));
}

/** Explains why a file can't be used. @throws ObjectStoreError if the store itself can't be used */
function reasonOf(error: unknown): string {
  if (error instanceof ObjectStoreError && error.code !== 'NOT_FOUND' && error.code !== 'INVALID_KEY') throw error;
  return (error as Error).message;
}
