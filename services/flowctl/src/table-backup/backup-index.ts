import { parseJson, stringifyJson, type ViewMetadata } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { readString } from '@signaldb/object-store';
import type { MissingTable } from './pinned-tables.ts';

/** What a backup of tables contains. It is written last, so a backup without it isn't complete. */
export interface BackupIndex {
  /** The backup has at least all rows that had been accepted at this time, in milliseconds since 1970. */
  readonly takenAtMs: number;
  /** The cluster that the tables belong to. */
  readonly clusterId: string;
  /** The address of the backup's folder when it was written. The files of the tables refer to each other by it. */
  readonly root: string;
  readonly tenants: readonly BackupTenant[];
}

export interface BackupTenant {
  readonly name: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly tables: readonly BackupTable[];
  readonly views: readonly { readonly name: string; readonly metadata: ViewMetadata }[];
  /** Tables and views that couldn't be copied. */
  readonly missing?: readonly MissingTable[];
}

export interface BackupTable {
  readonly name: string;
  /** The key of its Iceberg metadata file. */
  readonly metadataKey: string;
  readonly rows: number;
}

const indexKey = 'signaldb-backup.json';
/** The indexes of the directory's earlier backups, named by their times. */
const earlierPrefix = '!earlier/';
const formatVersion = 1;

/** Reads the index. Undefined if there is none. Throws ObjectStoreError, or an Error if this version can't read it. */
export async function readIndex(store: ObjectStore, key = indexKey): Promise<BackupIndex | undefined> {
  const text = await readString(store, key);
  if (text === undefined) return undefined;
  const { format, ...index } = parseJson(text) as BackupIndex & { format: unknown };
  if (format !== formatVersion)
    throw new Error(`${store.uri(key)} has format ${format}, and this SignalDB reads format ${formatVersion}`);
  return index;
}

export async function writeIndex(store: ObjectStore, index: BackupIndex, key = indexKey): Promise<void> {
  // The metadata of views may contain integers that only bigints can hold.
  await store.put(key, Buffer.from(`${stringifyJson({ format: formatVersion, ...index })}\n`));
}

/** Where an index is kept after a later backup has replaced it. */
export const earlierKeyOf = ({ takenAtMs }: BackupIndex): string => `${earlierPrefix}${takenAtMs}.json`;

/** The backups in a directory, the newest first. */
export async function readIndexes(store: ObjectStore): Promise<BackupIndex[]> {
  const newest = await readIndex(store);
  if (!newest) return [];
  const all = [newest];
  for await (const { key } of store.list(earlierPrefix)) {
    const index = await readIndex(store, key);
    if (index && index.takenAtMs < newest.takenAtMs) all.push(index);
  }
  return all.sort((a, b) => b.takenAtMs - a.takenAtMs);
}
