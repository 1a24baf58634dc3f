// Files without field ids are read by the names of their columns. If ALTER TABLE gives such a name to another column, and
// the name mapping followed, this column would show the values of the one that was dropped or renamed. Only the files say
// whether they have ids, and acceptors don't reach the object store, so the catalog completes their change.
import {
  CatalogError,
  changedNameMapping,
  changeKeyProperty,
  createManifestReader,
  currentSchema,
  type DataFile,
  isOwnDataFile,
  listFiles,
  nameMappingProperty,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { type FileField, fileFields, readFooter } from '@signaldb/parquet';

const readsAtOnce = 16;

/**
 * A table after one of SignalDB's own changes, with a name mapping in which the names that files without field ids use stay
 * with their fields. Changes of other engines stay as they are. Throws ServiceUnavailableException.
 */
export async function withImportedNames(
  store: ObjectStore,
  base: TableMetadata,
  changed: TableMetadata,
): Promise<TableMetadata> {
  const isOwnChange = changed.properties[changeKeyProperty] !== base.properties[changeKeyProperty];
  if (!isOwnChange || changed['current-schema-id'] === base['current-schema-id']) return changed;
  const schema = currentSchema(changed);
  const contested = new Set<string>();
  changedNameMapping(base, schema, ({ name }) => Boolean(contested.add(name)));
  if (contested.size === 0) return changed;
  const used = await namesWithoutIds(store, base, contested).catch((cause: Error) => {
    const message = `The table's files can't be checked for columns named ${[...contested].join(', ')}: ${cause.message}`;
    throw new CatalogError('ServiceUnavailableException', message, { cause });
  });
  const mapping = changedNameMapping(base, schema, ({ name }) => used.has(name));
  return { ...changed, properties: { ...changed.properties, [nameMappingProperty]: JSON.stringify(mapping) } };
}

/** Those of some names that fields without ids have in a table's files. */
async function namesWithoutIds(
  store: ObjectStore,
  metadata: TableMetadata,
  names: ReadonlySet<string>,
): Promise<Set<string>> {
  const { data } = await listFiles(metadata, createManifestReader({ store, cacheBytesMax: 0 }));
  const files = data.map(({ file }) => file).filter(mayLackIds);
  const used = new Set<string>();
  const note = ({ id, name, children }: FileField): void => {
    if (id === undefined && names.has(name)) used.add(name);
    children.forEach(note);
  };
  for (let i = 0; i < files.length && used.size < names.size; i += readsAtOnce)
    for (const columns of await Promise.all(files.slice(i, i + readsAtOnce).map((file) => columnsOf(store, file))))
      columns.forEach(note);
  return used;
}

const mayLackIds = (file: DataFile): boolean =>
  file['file-format'] === 'PARQUET' && !file['key-metadata'] && !isOwnDataFile(file);

async function columnsOf(store: ObjectStore, file: DataFile): Promise<FileField[]> {
  const key = store.keyOf(file['file-path']);
  const read = (start: number, end: number) => store.get(key, { range: { offset: start, length: end - start } });
  return fileFields((await readFooter({ size: file['file-size-in-bytes'], read })).schema);
}
