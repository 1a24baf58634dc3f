import type { ObjectStore } from '@signaldb/object-store';
import { readAvroFile } from '../avro/avro-file.ts';
import type { Snapshot } from '../metadata/snapshot.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import { checkSameNamespace } from './namespace-files.ts';

/**
 * Reads an entry of the header of a snapshot's manifest list, as `listMetadata` of `appendFiles` writes it. Throws
 * AvroError, and CatalogError TableDamagedException if the file belongs to another namespace.
 * @returns undefined if the header lacks the entry
 */
export async function readListMetadata(
  store: ObjectStore,
  { location }: TableMetadata,
  { 'manifest-list': path }: Pick<Snapshot, 'manifest-list'>,
  name: string,
): Promise<string | undefined> {
  checkSameNamespace(store, location, path);
  const value = (await readAvroFile(await store.get(store.keyOf(path)))).metadata.get(name);
  return value && new TextDecoder().decode(value);
}
