import { isDeepStrictEqual } from 'node:util';
import type { ObjectStore } from '@signaldb/object-store';
import pMap from 'p-map';
import { readAvroFile, writeAvroFile } from '../avro/avro-file.ts';
import { deletedPathId } from '../manifests/delete-files.ts';
import { readManifestList } from '../manifests/manifest-list.ts';
import { metadataBytes, metadataText } from '../metadata/metadata-text.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import { parseTableMetadata, serializeTableMetadata } from '../metadata/table-metadata-json.ts';
import { parseViewMetadata, viewFormat } from '../metadata/view-metadata.ts';

export interface RelocateTableOptions {
  readonly store: ObjectStore;
  /** The key of the table's current metadata file. */
  readonly metadataKey: string;
  /** Returns the current URI for an old one, and other URIs unchanged. See {@link createRelocation}. */
  readonly relocate: (uri: string) => string;
  /** Returns a file of position deletes with new URIs of data files. Without it, tables that have such files are refused. */
  readonly relocateDeletes?: (file: Uint8Array, relocate: (uri: string) => string) => Promise<RelocatedDeletes>;
}

/** A file of position deletes with new URIs. */
export interface RelocatedDeletes {
  readonly file: Uint8Array;
  /** The first and the last URI that it names, in the order of their bytes. */
  readonly first: string;
  readonly last: string;
}

/** The table can't be moved because it has position deletes that can't be rewritten. Their files contain the full URIs of data files. */
export class NotRelocatableError extends Error {
  override readonly name = 'NotRelocatableError';
}

/** The number of files that are rewritten at the same time. */
const filesAtOnce = 8;

/**
 * Updates the URIs in a table's metadata after its store was moved. Iceberg metadata contains full URIs, so other
 * engines can't read a table that was only copied. Files keep their names and are replaced one by one, manifests first,
 * so an interrupted run can be repeated. Nothing else may write to the table meanwhile. Data files aren't changed, but
 * files of position deletes are.
 *
 * Throws NotRelocatableError before anything is changed; ObjectStoreError, AvroError, CatalogError.
 */
export async function relocateTable(options: RelocateTableOptions): Promise<void> {
  const { store, metadataKey, relocate } = options;
  const metadata = parseTableMetadata(metadataText(await store.get(metadataKey)));
  const lists = metadata.snapshots.map((snapshot) => store.keyOf(relocate(snapshot['manifest-list'])));
  const manifests = new Map<string, { readonly isDelete: boolean }>();
  await eachOnce(lists, async (key) => {
    for (const manifest of await readManifestList(await store.get(key)))
      manifests.set(store.keyOf(relocate(manifest['manifest-path'])), { isDelete: manifest.content === 'deletes' });
  });
  const lengths = new Map<string, number>();
  const deletes = [...manifests].filter(([, { isDelete }]) => isDelete).map(([key]) => key);
  const deleteFiles: string[] = [];
  await eachOnce(deletes, async (key) => void deleteFiles.push(...(await positionDeletes(options, key))));
  /** By their new URIs. */
  const moved = new Map<string, Omit<RelocatedDeletes, 'file'> & { readonly bytes: number }>();
  await eachOnce(deleteFiles.map(relocate), async (uri) => {
    const before = await store.get(store.keyOf(uri));
    let isChanged = false;
    const { file, ...range } = await options.relocateDeletes!(before, (named) => {
      isChanged ||= relocate(named) !== named;
      return relocate(named);
    });
    // Other manifests may have the size of a file that was rewritten earlier.
    if (isChanged) await store.put(store.keyOf(uri), file);
    moved.set(uri, { ...range, bytes: (isChanged ? file : before).length });
  });

  await eachOnce([...manifests.keys()], async (key) => {
    const length = await editRecords(store, key, ({ data_file: file }: EntryRecord) => {
      file.file_path = relocate(file.file_path);
      file.referenced_data_file &&= relocate(file.referenced_data_file);
      const deletion = moved.get(file.file_path);
      if (!deletion) return;
      file.file_size_in_bytes = deletion.bytes;
      // Readers take a file whose bounds are equal for one that concerns a single data file, so a bound has to be the whole URI.
      if (file.lower_bounds?.has(deletedPathId)) file.lower_bounds.set(deletedPathId, Buffer.from(deletion.first));
      if (file.upper_bounds?.has(deletedPathId)) file.upper_bounds.set(deletedPathId, Buffer.from(deletion.last));
    });
    lengths.set(key, length);
  });
  await eachOnce(lists, (key) =>
    editRecords(store, key, (manifest: { manifest_path: string; manifest_length: number }) => {
      manifest.manifest_path = relocate(manifest.manifest_path);
      manifest.manifest_length = lengths.get(store.keyOf(manifest.manifest_path))!;
    }),
  );
  await store.put(metadataKey, metadataBytes(metadataKey, serializeTableMetadata(relocated(metadata, relocate))));
}

/**
 * Changes the records of an Avro file in place. Its schema and metadata stay, and with them the fields that SignalDB doesn't
 * know. The file is replaced only if a record has changed. Returns its size.
 */
async function editRecords<T>(store: ObjectStore, key: string, edit: (record: T) => void): Promise<number> {
  const before = await store.get(key);
  const { schema, metadata, records } = await readAvroFile(before);
  for (const record of records) edit(record as T);
  if (isDeepStrictEqual(records, (await readAvroFile(before)).records)) return before.length;
  const after = await writeAvroFile({ schema, metadata: Object.fromEntries(metadata), records });
  await store.put(key, after);
  return after.length;
}

/** Updates the location in a view's metadata after its store was moved. Throws ObjectStoreError, CatalogError. */
export async function relocateView({
  store,
  metadataKey,
  relocate,
}: Pick<RelocateTableOptions, 'store' | 'metadataKey' | 'relocate'>): Promise<void> {
  const view = parseViewMetadata(metadataText(await store.get(metadataKey)));
  const moved = viewFormat.serialize({ ...view, location: relocate(view.location) });
  await store.put(metadataKey, metadataBytes(metadataKey, moved));
}

/** The metadata with new URIs. Properties may also contain folders, such as `write.data.path`. */
function relocated(metadata: TableMetadata, relocate: (uri: string) => string): TableMetadata {
  const statistics = (files: TableMetadata['statistics']) =>
    files.map((file) => ({ ...file, 'statistics-path': relocate(file['statistics-path']) }));
  return {
    ...metadata,
    location: relocate(metadata.location),
    properties: Object.fromEntries(Object.entries(metadata.properties).map(([key, value]) => [key, relocate(value)])),
    snapshots: metadata.snapshots.map((snapshot) => ({
      ...snapshot,
      'manifest-list': relocate(snapshot['manifest-list']),
    })),
    'metadata-log': metadata['metadata-log'].map((entry) => ({
      ...entry,
      'metadata-file': relocate(entry['metadata-file']),
    })),
    statistics: statistics(metadata.statistics),
    'partition-statistics': statistics(metadata['partition-statistics']),
  };
}

/** The URIs of the position delete files in a manifest. Throws NotRelocatableError if one of them can't be rewritten. */
async function positionDeletes({ store, relocateDeletes }: RelocateTableOptions, key: string): Promise<string[]> {
  const { records } = await readAvroFile(await store.get(key));
  return (records as EntryRecord[]).flatMap(({ status, data_file: file }) => {
    // Deletion vectors name no files: the manifest does.
    if (file.content !== 1 || status === deletedStatus || file.file_format.toUpperCase() === 'PUFFIN') return [];
    if (relocateDeletes && file.file_format.toUpperCase() === 'PARQUET') return [file.file_path];
    throw new NotRelocatableError(
      `${file.file_path} deletes rows by position and names data files by their former URIs. Such a file can only be rewritten if it is a Parquet file, and this is ${file.file_format}: compact the table with the engine that wrote it`,
    );
  });
}

/** The used fields of a manifest's row. */
interface EntryRecord {
  readonly status: number;
  readonly data_file: {
    readonly content: number;
    readonly file_format: string;
    file_path: string;
    file_size_in_bytes: number;
    referenced_data_file?: string | null | undefined;
    readonly lower_bounds?: Map<number, Uint8Array> | null;
    readonly upper_bounds?: Map<number, Uint8Array> | null;
  };
}

/** https://iceberg.apache.org/spec/#manifest-entry-fields */
const deletedStatus = 2;

async function eachOnce<T>(items: readonly T[], work: (item: T) => Promise<unknown>): Promise<void> {
  await pMap(new Set(items), work, { concurrency: filesAtOnce });
}
