// A query that reads a damaged file fails with the file's name, and `signaldb status` shows it afterwards.
import { type Catalog, noteDamagedFiles } from '@signaldb/iceberg';
import { type ObjectStore, ObjectStoreError } from '@signaldb/object-store';
import { errorInFile, ParquetError } from '@signaldb/parquet';
import type { FileSource } from './table-file.ts';

/** The URI of a committed file that SignalDB has written. Another engine's file may be unreadable without any damage. */
export const ownUriOf = (source: FileSource): string | undefined =>
  source.kind === 'object' && source.stamp === undefined && !source.vector ? source.uri : undefined;

/** Awaits a read of a file. Throws DamagedFileError if it fails because of the bytes of our own file. */
export async function namingDamage<T>(source: FileSource, reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    const uri = ownUriOf(source);
    const isShort = uri && error instanceof ObjectStoreError && error.code === 'INVALID_RANGE';
    throw errorInFile(uri, isShort ? new ParquetError('it is shorter than its manifest says') : error);
  }
}

/** Notes a damaged file in the table whose directory has it. Throws CatalogError. */
export async function noteInTable(catalog: Catalog, store: ObjectStore, uri: string): Promise<void> {
  const tenant = store.keyOf(uri).split('/')[0]!;
  for (const name of await catalog.listTables(tenant)) {
    const { location } = (await catalog.loadTable(tenant, name)).metadata;
    if (uri.startsWith(`${location}/`)) return noteDamagedFiles(catalog, { tenant, name }, [uri]);
  }
}
