import { randomUUID } from 'node:crypto';
import {
  type Catalog,
  copiedLsns,
  isCatalogError,
  relocateTable,
  serializeTableMetadata,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { retry } from '@signaldb/runtime/async';
import { acceptedAfterProperty, formatHold, lastDropMs, nameOfReplaced, retentionHoldProperty } from '@signaldb/tables';
import type { BackupIndex, BackupTable } from './backup-index.ts';
import { markedKey, readChecksums, readMetadata, relocateDeletes, withRoot } from './backup-layout.ts';
import { Progress } from './progress.ts';
import { restoreFiles } from './restore-files.ts';

export interface RestoreStores {
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  readonly backup: ObjectStore;
  /** The cluster's clock. */
  readonly now: () => number;
  readonly signal: AbortSignal;
  readonly print: (line: string) => void;
}

export interface TableToRestore {
  readonly index: BackupIndex;
  readonly table: BackupTable;
  readonly target: Target;
  /**
   * The UUID of the restored table. A second attempt with the same one keeps the data files that the first one has
   * copied.
   */
  readonly uuid: string;
  /** Whether an existing table with this name is renamed. Otherwise, it is an error. */
  readonly mayReplace: boolean;
}

/** The tenant that the tables are restored to. */
interface Target {
  readonly tenant: string;
  /**
   * Whether the tables are restored to the tenant and cluster of their rows. Then their marks say which rows of the
   * write-ahead logs they have.
   */
  readonly isSame: boolean;
  /** When retention begins to apply to the restored rows, in Unix milliseconds. It may be Infinity. */
  readonly heldUntilMs: number;
}

/**
 * Copies a table and adds it to the catalog. Returns a description of what was copied. Throws ObjectStoreError,
 * CatalogError.
 */
export async function restoreTable(stores: RestoreStores, restored: TableToRestore): Promise<string> {
  const { catalog, store } = stores;
  const { table, target, uuid, mayReplace } = restored;
  const { metadata, files, bytes } = await copyTable(stores, restored);
  const copied = `${table.rows} rows, ${files} files, ${bytes} bytes`;
  const write = async (content: TableMetadata): Promise<string> => {
    const uri = `${metadata.location}/metadata/00000-${randomUUID()}.metadata.json`;
    await store.put(store.keyOf(uri), Buffer.from(serializeTableMetadata(content)));
    return uri;
  };
  if (mayReplace && (await catalog.tableExists(target.tenant, table.name))) {
    const replacedAs = await takePlace(catalog, { tenant: target.tenant, name: table.name, metadata }, write);
    return replacedAs === undefined ? copied : `${copied}; the table that had its name is ${replacedAs} now`;
  }
  try {
    await catalog.registerTable(target.tenant, table.name, await write(metadata));
  } catch (error) {
    if (!isCatalogError(error, 'AlreadyExistsException')) throw error;
    // The same command may be running twice.
    const { metadata: found } = await catalog.loadTable(target.tenant, table.name);
    if (found['table-uuid'] !== uuid)
      throw new Error('a table of its name was created meanwhile: restore it with --replace', { cause: error });
  }
  return copied;
}

/** How often replacing a table is tried again because writers have committed to the existing one. */
const attemptsMax = 200;

/**
 * Gives a restored table the name of an existing one, which is renamed in the same step. The restored table also gets
 * the marks of the existing one: rows that are committed up to then are in the existing table, and later ones go to the
 * restored table. Returns the new name of the existing table, or undefined if the existing one is the restored table.
 */
async function takePlace(
  catalog: Catalog,
  { tenant, name, metadata }: { readonly tenant: string; readonly name: string; readonly metadata: TableMetadata },
  write: (metadata: TableMetadata) => Promise<string>,
): Promise<string | undefined> {
  const replacedAs = nameOfReplaced(name);
  const own = withoutMarks(metadata);
  async function replace(): Promise<string | undefined> {
    const { metadata: other, 'metadata-location': location } = await catalog.loadTable(tenant, name);
    // The same command may be running twice. Both restore the table with the same files, which two tables can't share.
    if (other['table-uuid'] === own['table-uuid']) return undefined;
    const properties = { ...own.properties, ...copiedLsns(other) };
    const uri = await write({ ...own, properties });
    await catalog.registerTable(tenant, name, uri, { replaced: { location: location!, name: replacedAs } });
    return replacedAs;
  }
  return retry(replace, { when: (error) => isCatalogError(error, 'CommitFailedException'), attemptsMax });
}

interface CopiedTable {
  /** The metadata with the new addresses of its files. */
  readonly metadata: TableMetadata;
  readonly files: number;
  readonly bytes: number;
}

async function copyTable(
  { store, backup, signal, print }: RestoreStores,
  { index: { root }, table, target, uuid }: TableToRestore,
): Promise<CopiedTable> {
  const { name, metadataKey } = table;
  const from = withRoot(backup, root);
  const metadata = await readMetadata(backup, metadataKey);
  const formerFolder = from.keyOf(metadata.location);
  const folder = `${target.tenant}/${name.replace(/[^A-Za-z0-9_-]/g, '_').slice(0, 64)}-${uuid.slice(0, 8)}`;
  /**
   * Files that name other files are changed after they were copied. Each attempt uses new names for them, because an
   * earlier attempt may have added the table to the catalog, or may still be running.
   */
  const changed = new Set<string>();
  const mark = randomUUID().slice(0, 8);
  /** Other engines may have stored files outside of the table's folder. They are copied into it. */
  const keyOf = (key: string): string => {
    const isWithin = key === formerFolder || key.startsWith(`${formerFolder}/`);
    const next = isWithin
      ? folder + key.slice(formerFolder.length)
      : `${folder}/data/${key.slice(key.indexOf('/') + 1)}`;
    return changed.has(key) ? markedKey(next, mark) : next;
  };
  const home = store.uri('x').slice(0, -1);
  // The properties of the table are changed too. They may contain other texts, for example folders with a slash at the
  // end, which aren't keys.
  const relocate = (uri: string): string =>
    uri.startsWith(`${root}/`) ? home + keyOf(uri.slice(root.length + 1).replace(/(?<!\/)\/+$/, '')) : uri;
  const progress = new Progress(`${target.tenant}.${name}`, metadata, print);
  const dataBytes = await restoreFiles(metadata, {
    checksums: await readChecksums(backup, table, print),
    progress,
    from,
    to: store,
    keyOf: (key, isChanged) => {
      if (isChanged) changed.add(key);
      return keyOf(key);
    },
    signal,
  });
  const draft = `${folder}/metadata/00000-${mark}.metadata.json`;
  const kept = target.isSame ? metadata : withoutMarks(metadata);
  const accepted = acceptedAfter(await lastDropMs(store, target.tenant, name));
  const { [acceptedAfterProperty]: _, ...properties } = kept.properties;
  const hold = { [retentionHoldProperty]: formatHold({ bytes: dataBytes, untilMs: target.heldUntilMs }) };
  const restored = { ...kept, properties: { ...properties, ...accepted, ...hold }, 'table-uuid': uuid };
  await store.put(draft, Buffer.from(serializeTableMetadata(restored)));
  await relocateTable({ store, metadataKey: draft, relocate, relocateDeletes });
  const relocated = await readMetadata(store, draft);
  await store.delete([draft]);
  return { metadata: relocated, files: progress.files, bytes: progress.bytes };
}

/** Excludes rows that were accepted before a table with this name was dropped. */
const acceptedAfter = (droppedMs: number): Record<string, string> =>
  droppedMs > 0 ? { [acceptedAfterProperty]: String(droppedMs) } : {};

const markPrefix = 'signaldb.log.';

/** Removes the marks. In another cluster or tenant, the table doesn't have the rows of the write-ahead logs there. */
function withoutMarks(metadata: TableMetadata): TableMetadata {
  const kept = <T extends Readonly<Record<string, string>>>(texts: T): T =>
    Object.fromEntries(Object.entries(texts).filter(([key]) => !key.startsWith(markPrefix))) as T;
  return {
    ...metadata,
    properties: kept(metadata.properties),
    snapshots: metadata.snapshots.map((snapshot) => ({ ...snapshot, summary: kept(snapshot.summary) })),
  };
}
