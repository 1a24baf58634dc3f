// The files that a backup has for each table, beside its data. services/flowctl/docs/table-backups-format.md describes them.
import {
  hasWrongChecksum,
  metadataText,
  parseTableMetadata,
  type RelocatedDeletes,
  type TableMetadata,
  withChecksum,
} from '@signaldb/iceberg';
import { type ObjectStore, readString } from '@signaldb/object-store';
import { DamagedFileError } from '@signaldb/parquet';
import type { BackupTable } from './backup-index.ts';
import { digestOf } from './inventory.ts';

/** The CRC-32s of files in a backup, by the digests of their keys. */
export type Checksums = Map<string, number>;

/** The table's directory in the backup. */
export const folderOf = ({ metadataKey }: BackupTable): string =>
  metadataKey.slice(0, metadataKey.lastIndexOf('/metadata/'));

/** A new key in the same directory. Names stay short, however often a table is backed up and restored. */
export const markedKey = (key: string, mark: string): string =>
  key.replace(/[^/]*$/, (name) => `${mark}-${name.slice(-160)}`);

/** Where a backup keeps the unchanged bytes of a file that it rewrites, for repairs. */
export const originalKeyOf = (metadataKey: string, uri: string): string => `${metadataKey}.original-${digestOf(uri)}`;

/** Reads a table's metadata file. Throws ObjectStoreError, DamagedFileError. */
export async function readMetadata(store: ObjectStore, key: string): Promise<TableMetadata> {
  const bytes = await store.get(key);
  try {
    return parseTableMetadata(metadataText(bytes));
  } catch (error) {
    throw new DamagedFileError(store.uri(key), (error as Error).message);
  }
}

/** Returns the key of the list. */
export async function writeChecksums(backup: ObjectStore, metadataKey: string, checksums: Checksums): Promise<string> {
  const key = `${metadataKey}.checksums`;
  await backup.put(key, Buffer.from(withChecksum(JSON.stringify([...checksums]))));
  return key;
}

/** Empty for a backup of version 0.5, and if the list is lost. Only the files' own checksums can be verified then. */
export async function readChecksums(
  backup: ObjectStore,
  table: BackupTable | undefined,
  report: (line: string) => void,
): Promise<Checksums> {
  if (!table?.checksumsKey) return new Map();
  const text = await readString(backup, table.checksumsKey);
  try {
    if (text !== undefined && !hasWrongChecksum(text)) return new Map(JSON.parse(text));
  } catch {
    // It is reported below.
  }
  report(`the list of checksums ${backup.uri(table.checksumsKey)} is damaged or missing`);
  return new Map();
}

/**
 * Maps keys to the addresses that the files had when they were written, because the store may have been moved since.
 */
export function withRoot(store: ObjectStore, root: string): ObjectStore {
  return {
    ...store,
    uri: (key) => `${root}/${key}`,
    keyOf: (uri) => (uri.startsWith(`${root}/`) ? uri.slice(root.length + 1) : store.keyOf(uri)),
  };
}

/** Few tables have delete files, so Arrow and the encoder of Parquet are loaded for the first one. */
export const relocateDeletes = async (file: Uint8Array, relocate: (uri: string) => string): Promise<RelocatedDeletes> =>
  (await import('../store/relocate-deletes.ts')).relocateDeletes(file, relocate);
