// Converts hot files to files of the table and uploads them. Row groups are joined; the rows of small files are sorted
// together first.

import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { currentSchema, hasDefault, type NewDataFile, SchemaError, type TableMetadata } from '@signaldb/iceberg';
import {
  bytesReader,
  type ColumnNode,
  type ConcatPart,
  columnsOfIceberg,
  concatFiles,
  dataFileMetrics,
  type FileMetaData,
  openDiskFile,
  ParquetError,
  readConcatPart,
  type SideFiles,
  withFileNames,
} from '@signaldb/parquet';
import { sideFileOf, sortedFileName, versionFields } from '@signaldb/tables';
import { withCurrentColumns } from '../columns/current-columns.ts';
import { partitionPath } from '../columns/partition-path.ts';
import { ScratchFiles } from '../files/scratch-files.ts';
import { keepTrying } from '../pacing/retry.ts';
import { mergeSideFiles, type SideFilesPart } from '../side-files/merge.ts';
import type { FilesContext } from '../writer-context.ts';
import { groupSources, type Source } from './sources.ts';

/** A file in the object store that no snapshot lists yet. */
export interface ColdFile {
  readonly dataFile: NewDataFile;
  /** The keys of the file and its side files. */
  readonly keys: readonly string[];
}

/** Called after each failed upload. Returns whether to stop trying. */
export type IsFinal = (error: unknown) => boolean | Promise<boolean>;

export interface StoreOptions {
  /** Default: a failed upload isn't repeated. */
  readonly isFinal?: IsFinal;
  /** Whether tiny files are stored without side files. Compaction will soon replace them. */
  readonly isTrickle?: boolean;
  /** Merges the sources' side files. Default: `mergeSideFiles`, on the calling thread. */
  readonly merge?: typeof mergeSideFiles;
  /** Uploads further side files, given the joined file on this machine's disk and its key. Returns their keys. */
  readonly addSideFiles?: (path: string, key: string) => Promise<string[]>;
}

/** Reading a file of this size costs hardly more than reading its index. */
export const tinyFileBytesMax = 128 << 10;

/** The sources of a file of a run are open at the same time. */
const runSourcesMax = 64;

/** Returns the files that `store` adds to its list. If it fails, they are deleted, unless the writer is stopping. */
export async function allOrNone(
  context: FilesContext,
  store: (cold: ColdFile[]) => Promise<void>,
): Promise<ColdFile[]> {
  const cold: ColdFile[] = [];
  try {
    await store(cold);
    return cold;
  } catch (error) {
    if (!context.stopping.aborted) await discardColdFiles(context, cold);
    throw error;
  }
}

/** Uploads sources as files of the table, which must have their columns. If it rejects, it leaves no files behind. */
export function storeSources(
  context: FilesContext,
  metadata: TableMetadata,
  sources: readonly Source[],
  options: StoreOptions = {},
): Promise<ColdFile[]> {
  return allOrNone(context, async (cold) => {
    for (const group of groupSources(sources, context.config.coldFileBytesMax)) {
      try {
        cold.push(await storeFile(context, metadata, group, options));
      } catch (error) {
        if (!(error instanceof ParquetError) || group.length === 1) throw error;
        // Their columns don't match, so each of them becomes a file.
        for (const source of group) cold.push(await storeFile(context, metadata, [source], options));
      }
    }
  });
}

/** The same for sorted sources of one partition, which become one run. Throws ParquetError if their columns don't match. */
export function storeRun(
  context: FilesContext,
  metadata: TableMetadata,
  sources: readonly Source[],
  options: StoreOptions & { readonly fileBytesMax: number },
): Promise<ColdFile[]> {
  const uuid = randomUUID();
  return allOrNone(context, async (cold) => {
    for (const group of groupSources(sources, Math.min(context.config.coldFileBytesMax, options.fileBytesMax)))
      for (let first = 0; first < group.length; first += runSourcesMax) {
        const some = group.slice(first, first + runSourcesMax);
        cold.push(await storeFile(context, metadata, some, options, sortedFileName(uuid, cold.length)));
      }
  });
}

/** Deletes files that no snapshot will list. A file that can't be deleted does no harm except for its size. */
export async function discardColdFiles(
  { store, logger }: FilesContext,
  files: readonly Pick<ColdFile, 'keys'>[],
): Promise<void> {
  const keys = files.flatMap((file) => file.keys);
  if (keys.length === 0) return;
  await store
    .delete(keys)
    .catch((error) => logger.warn({ err: error, keys }, 'files that are not needed could not be deleted'));
}

/** Joins sources of one partition to one file, and uploads it. Throws ParquetError if their columns don't match. */
async function storeFile(
  context: FilesContext,
  metadata: TableMetadata,
  sources: readonly Source[],
  { isFinal = () => true, isTrickle, merge = mergeSideFiles, addSideFiles }: StoreOptions,
  name = `${randomUUID()}.parquet`,
): Promise<ColdFile> {
  await using scratch = new ScratchFiles(context);
  await using opened = new AsyncDisposableStack();
  const path = scratch.newPath();
  const keys: string[] = [];
  const upload = async (key: string, body: Uint8Array | { path: string }) => {
    const { store, logger, stopping: signal, metrics } = context;
    const onFailure = () => metrics.failed('upload');
    await keepTrying(() => store.put(key, body, { signal }), {
      what: 'uploading a file',
      logger,
      signal,
      isFinal,
      onFailure,
    });
    keys.push(key);
  };
  try {
    const parts: ConcatPart[] = [];
    for (const source of sources) {
      const reader = source.encoded ? bytesReader(source.encoded.bytes) : opened.use(await openDiskFile(source.path!));
      parts.push(withCurrentColumns(await readConcatPart(reader), metadata));
    }
    const file = concatFiles(parts, columnsPresent(metadata, parts), withFileNames);
    const { specId, partition } = sources[0]!;
    const spec = metadata['partition-specs'].find((one) => one['spec-id'] === specId);
    if (!spec) throw new SchemaError('INCOMPATIBLE_CHANGE', `the table has no partition spec ${specId} any more`);
    const key = newKey(context, partitionPath(spec, partition), metadata, name);
    await writeFile(path, file.bytes());
    await upload(key, { path });
    const isBare = isTrickle && file.size <= tinyFileBytesMax;
    const sideFiles = isBare ? {} : await merge(await sideFileParts(sources, file.firstRowGroups));
    for (const [sideFile, bytes] of Object.entries(sideFiles)) await upload(sideFileOf(key, sideFile), bytes);
    if (addSideFiles) keys.push(...(await addSideFiles(path, key)));
    return {
      keys,
      dataFile: {
        'file-path': context.store.uri(key),
        'file-size-in-bytes': file.size,
        'spec-id': specId,
        partition,
        ...dataFileMetrics(file.footer),
      },
    };
  } catch (error) {
    if (!context.stopping.aborted) await discardColdFiles(context, [{ keys }]);
    throw error;
  }
}

/**
 * The columns of the table that at least one part has. A file doesn't need the others, but it needs at least one.
 * Throws ParquetError if only some parts have a column with a default value, because the others would get nulls.
 */
function columnsPresent(metadata: TableMetadata, parts: readonly ConcatPart[]): ColumnNode[] {
  const present = new Set(parts.flatMap(({ footer }) => columnNames(footer)));
  const { fields } = currentSchema(metadata);
  const found = [...fields, ...versionFields].filter(({ name }) => present.has(name));
  for (const { name } of fields.filter((field) => present.has(field.name) && hasDefault(field)))
    if (!parts.every(({ footer }) => columnNames(footer).includes(name)))
      throw new ParquetError(`a file lacks the column ${name}, which has a default value`);
  return columnsOfIceberg(found.length > 0 ? found : fields.slice(0, 1));
}

function columnNames(footer: FileMetaData): string[] {
  return footer.row_groups[0]?.columns.map((column) => column.meta_data.path_in_schema[0]!) ?? [];
}

function newKey({ store }: FilesContext, partitionFolder: string, { location }: TableMetadata, name: string): string {
  const folder = [store.keyOf(location), 'data', partitionFolder].filter((part) => part !== '');
  return `${folder.join('/')}/${name}`;
}

async function sideFileParts(sources: readonly Source[], firstRowGroups: readonly number[]): Promise<SideFilesPart[]> {
  const parts = [];
  for (const [i, source] of sources.entries())
    parts.push({ sideFiles: await sideFilesOf(source), firstRowGroup: firstRowGroups[i]! });
  return parts;
}

async function sideFilesOf({ path, encoded, sideFiles }: Source): Promise<SideFiles> {
  if (encoded) return encoded.sideFiles ?? {};
  const files = sideFiles.map(async (sideFile) => [sideFile, await readFile(sideFileOf(path!, sideFile))]);
  return Object.fromEntries(await Promise.all(files));
}
