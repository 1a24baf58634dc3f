import type { ObjectStore } from '@signaldb/object-store';
import { keyInStore } from '@signaldb/object-store';
import { CatalogError } from '../catalog-error.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';

type Uris = Pick<ObjectStore, 'keyOf'>;

/**
 * Checks that a table only uses files of its own namespace. Metadata files and manifests refer to other files, and
 * whoever can write them could refer to any file. Each namespace belongs to one tenant, and keys begin with the
 * namespace.
 * @param owner the URI of a file or folder of the table
 * @throws CatalogError TableDamagedException if the URI belongs elsewhere
 */
export function checkSameNamespace(store: Uris, owner: string, uri: string): void {
  if (isSameNamespace(store, owner, uri)) return;
  throw new CatalogError(
    'TableDamagedException',
    `${owner} refers to ${uri}, which is not among the files of its namespace`,
  );
}

/** Whether two files belong to the same namespace. */
export function isSameNamespace(store: Uris, owner: string, uri: string): boolean {
  const home = namespaceFolder(store, owner);
  return home !== undefined && home === namespaceFolder(store, uri);
}

/** The first part of a URI's key, or undefined if the URI isn't in the store. */
function namespaceFolder(store: Uris, uri: string): string | undefined {
  const key = keyInStore(store, uri) ?? '';
  const end = key.indexOf('/');
  return end < 0 ? undefined : key.slice(0, end);
}

/** Properties that tell other engines where to write a table's files. */
const folderProperties = [
  'write.data.path',
  'write.metadata.path',
  'write.object-storage.path',
  'write.folder-storage.path',
];

/** All URIs in a table's metadata, except those of earlier metadata files, which are only deleted and never read. */
export function urisOf(metadata: TableMetadata): Set<string> {
  return new Set([
    metadata.location,
    ...metadata.snapshots.map((snapshot) => snapshot['manifest-list']),
    ...[...metadata.statistics, ...metadata['partition-statistics']].map((file) => file['statistics-path']),
    ...folderProperties.flatMap((name) => metadata.properties[name] ?? []),
  ]);
}
