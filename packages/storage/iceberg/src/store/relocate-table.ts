import type { ObjectStore } from '@signaldb/object-store';
import pMap from 'p-map';
import { readAvroFile } from '../avro/avro-file.ts';
import { deletedPathId } from '../manifests/delete-files.ts';
import { type AvroFields, editAvroFields } from '../manifests/edit-avro-fields.ts';
import { readManifestList } from '../manifests/manifest-list.ts';
import type { Bounds } from '../metadata/data-file.ts';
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
  const deletes = [...manifests].filter(([, { isDelete }]) => isDelete).map(([key]) => key);
  const deleteFiles: string[] = [];
  await eachOnce(deletes, async (key) => void deleteFiles.push(...(await positionDeletes(options, key))));
  /** By their new URIs. */
  const moved = new Map<string, Omit<RelocatedDeletes, 'file'> & { readonly bytes: number }>();
  await eachOnce(deleteFiles.map(relocate), async (uri) => {
    const { file, ...range } = await options.relocateDeletes!(await store.get(store.keyOf(uri)), relocate);
    await store.put(store.keyOf(uri), file);
    moved.set(uri, { ...range, bytes: file.length });
  });

  const lengths = new Map<string, number>();
  await eachOnce([...manifests.keys()], async (key) => {
    const before = await store.get(key);
    const paths = manifests.get(key)!.isDelete ? [...pathFields, ...deleteFields] : pathFields;
    const after = await editAvroFields(before, paths, (fields) => {
      const named = mapValues(fields, (value) => (typeof value === 'string' ? relocate(value) : value));
      const file = moved.get(String(named['data_file.file_path']));
      if (!file) return named;
      return {
        ...named,
        'data_file.file_size_in_bytes': file.bytes,
        ...withBound(named, 'data_file.lower_bounds', file.first),
        ...withBound(named, 'data_file.upper_bounds', file.last),
      };
    });
    if (after) await store.put(key, after);
    lengths.set(key, (after ?? before).length);
  });
  await eachOnce(lists, async (key) => {
    const after = await editAvroFields(await store.get(key), ['manifest_path', 'manifest_length'], (fields) => {
      const path = relocate(String(fields.manifest_path));
      return { manifest_path: path, manifest_length: lengths.get(store.keyOf(path))! };
    });
    if (after) await store.put(key, after);
  });
  await store.put(metadataKey, metadataBytes(metadataKey, serializeTableMetadata(relocated(metadata, relocate))));
}

const pathFields = ['data_file.file_path', 'data_file.referenced_data_file'];
const deleteFields = ['data_file.file_size_in_bytes', 'data_file.lower_bounds', 'data_file.upper_bounds'];

/**
 * A delete file's bound of the URIs that it names, if it has one. Readers take a file whose bounds are equal for one that
 * concerns a single data file, so a bound has to be the whole URI.
 */
function withBound(fields: AvroFields, name: string, uri: string): AvroFields {
  const bounds = fields[name] as Bounds | undefined;
  return bounds?.has(deletedPathId) ? { [name]: new Map([...bounds, [deletedPathId, Buffer.from(uri)]]) } : {};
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
    properties: mapValues(metadata.properties, relocate),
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
  return (records as DeleteRecord[]).flatMap(({ status, data_file: file }) => {
    // Deletion vectors name no files: the manifest does.
    if (file.content !== 1 || status === deletedStatus || file.file_format.toUpperCase() === 'PUFFIN') return [];
    if (relocateDeletes && file.file_format.toUpperCase() === 'PARQUET') return [file.file_path];
    throw new NotRelocatableError(
      `${file.file_path} deletes rows by position and names data files by their former URIs. Such a file can only be rewritten if it is a Parquet file, and this is ${file.file_format}: compact the table with the engine that wrote it`,
    );
  });
}

interface DeleteRecord {
  readonly status: number;
  readonly data_file: {
    readonly content: number;
    readonly file_path: string;
    readonly file_format: string;
  };
}

/** https://iceberg.apache.org/spec/#manifest-entry-fields */
const deletedStatus = 2;

function mapValues<T>(values: Readonly<Record<string, T>>, change: (value: T) => T): Record<string, T> {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, change(value)]));
}

async function eachOnce<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  await pMap(new Set(items), work, { concurrency: filesAtOnce });
}
