import { randomUUID } from 'node:crypto';
import type { ControlPlane } from '@signaldb/cluster';
import {
  type Catalog,
  createRelocation,
  currentSnapshot,
  isCatalogError,
  readStoreRecord,
  relocateTable,
  serializeTableMetadata,
  type TableMetadata,
} from '@signaldb/iceberg';
import { ifPresent, type ObjectStore } from '@signaldb/object-store';
import { clusterTime, rootOf } from '@signaldb/operations';
import { relocateDeletes } from '../store/relocate-deletes.ts';
import {
  type BackupIndex,
  type BackupTable,
  type BackupTenant,
  earlierKeyOf,
  readIndex,
  writeIndex,
} from './backup-index.ts';
import { rowsAreCommitted } from './committed-rows.ts';
import { copyTableFiles, deleteFolder } from './copy-files.ts';
import { keepNewest, manifestsOf } from './earlier-backups.ts';
import {
  concernsAll,
  type MissingTable,
  type PinnedTable,
  pinSnapshots,
  type TableSelection,
  tablesAtOneMoment,
  tenantsOf,
} from './pinned-tables.ts';

export interface BackupTablesOptions extends TableSelection {
  readonly plane: ControlPlane;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  /** The store that the backup is written to. */
  readonly backup: ObjectStore;
  /** How long to wait until rows that were accepted earlier are committed. With 0, their absence is no error. */
  readonly waitMsMax: number;
  /** How many backups the directory keeps, this one included. Default: all. */
  readonly keep?: number | undefined;
  readonly signal: AbortSignal;
  readonly print: (line: string) => void;
}

/**
 * Copies tables while clients continue to write. The tables of a tenant are copied as they are at the same moment, with
 * all rows that were accepted before the call. The copies are Iceberg tables too. They share their files with the
 * directory's earlier backups. Throws an Error if it is used for something else.
 * If a table can't be copied, the others are copied nevertheless, and the Error at the end names it.
 */
export async function backupTables(options: BackupTablesOptions): Promise<void> {
  const { plane, catalog, store, backup, signal, print } = options;
  const clusterId = (await readStoreRecord(store))?.clusterId ?? '';
  const previous = await previousBackup(options, clusterId);
  const takenAtMs = Math.max((await clusterTime(plane))(), (previous?.takenAtMs ?? 0) + 1);
  const hasAllRows = await rowsAreCommitted(options);
  if (!hasAllRows)
    print(`Some rows that were accepted before ${isoTime(takenAtMs)} aren't committed yet, and so not in this backup.`);
  const found: TenantAtOneMoment[] = [];
  for (const name of await tenantsOf(catalog, options)) found.push(...(await loadTenant(options, name)));
  const all = found.flatMap(({ pinned }) => pinned);
  const release = await pinSnapshots(catalog, all, `signaldb-backup-${randomUUID()}`, takenAtMs);
  try {
    const tenants: BackupTenant[] = [];
    for (const { pinned, ...tenant } of found) tenants.push(await backupTenant(options, tenant, pinned, previous));
    signal.throwIfAborted();
    if ((await readIndex(backup))?.takenAtMs !== previous?.takenAtMs)
      throw new Error(
        `another backup to ${rootOf(backup)} has ended meanwhile, so this one is discarded: run one at a time`,
      );
    if (previous) await writeIndex(backup, previous, earlierKeyOf(previous));
    await writeIndex(backup, { takenAtMs, clusterId, root: rootOf(backup), tenants });
    const count = tenants.reduce((sum, { tables }) => sum + tables.length, 0);
    print(`Backed up ${count} tables of ${tenants.length} tenants to ${rootOf(backup)}, as of ${isoTime(takenAtMs)}.`);
    const missing = tenants.flatMap((tenant) => tenant.missing ?? []);
    if (missing.length > 0)
      throw new Error(
        `${missing.length} tables or views are missing from the backup, which has all others: ${missing.map(describe).join('; ')}`,
      );
    if (!hasAllRows && options.waitMsMax > 0)
      throw new Error(
        `the backup lacks rows that weren't committed within ${options.waitMsMax} ms: find the cause with "signaldb status", and make another`,
      );
  } finally {
    await release();
  }
  const deleted = options.keep === undefined ? 0 : await keepNewest(backup, options.keep, signal);
  if (deleted > 0) print(`Deleted ${deleted} earlier backups.`);
}

const describe = ({ tenant, name, reason }: MissingTable): string => `${tenant}.${name} (${reason})`;

type TenantAtOneMoment = Omit<BackupTenant, 'tables'> & { readonly pinned: readonly PinnedTable[] };

/** Loads everything except the rows, because copying those takes long. Empty if the tenant was dropped. */
async function loadTenant(options: BackupTablesOptions, name: string): Promise<TenantAtOneMoment[]> {
  const { catalog, table } = options;
  try {
    const properties = await catalog.loadNamespace(name);
    const { tables, missing } = await tablesAtOneMoment(options, name);
    const [views, missingViews] = table === undefined ? await loadViews(catalog, name) : [[], []];
    return [{ name, properties, views, pinned: tables, missing: [...missing, ...missingViews] }];
  } catch (error) {
    if (isCatalogError(error, 'NoSuchNamespaceException')) return [];
    throw error;
  }
}

async function loadViews(catalog: Catalog, tenant: string): Promise<[BackupTenant['views'], MissingTable[]]> {
  const views: BackupTenant['views'][number][] = [];
  const missing: MissingTable[] = [];
  for (const name of await catalog.listViews(tenant)) {
    try {
      views.push({ name, metadata: (await catalog.loadView(tenant, name)).metadata });
    } catch (error) {
      if (concernsAll(error)) throw error;
      if (!isCatalogError(error, 'NoSuchViewException'))
        missing.push({ tenant, name, reason: (error as Error).message });
    }
  }
  return [views, missing];
}

const isoTime = (ms: number): string => new Date(ms).toISOString();

/** The directory's newest backup. Throws an Error unless this one can follow it. */
async function previousBackup(
  { store, backup, tenant, table }: BackupTablesOptions,
  clusterId: string,
): Promise<BackupIndex | undefined> {
  const [own, other] = [`${rootOf(store)}/`, `${rootOf(backup)}/`];
  if (own.startsWith(other) || other.startsWith(own))
    throw new Error(`the backup can't be in ${other}, because the tables are in ${own}: choose a directory outside`);
  if (await readStoreRecord(backup))
    throw new Error(`${other} is the object store of a cluster: choose another directory`);
  const found = await readIndex(backup);
  if (!found) return undefined;
  const reject = (reason: string) =>
    new Error(
      `${other} has a backup of ${isoTime(found.takenAtMs)} ${reason}: choose another directory, or delete this one`,
    );
  if (found.clusterId !== clusterId) throw reject('from another cluster');
  if (found.root !== rootOf(backup)) throw reject(`that was moved from ${found.root}`);
  const isSelected = ({ name, tables }: BackupTenant) =>
    (tenant ?? name) === name && tables.every((one) => (table ?? one.name) === one.name);
  if (!found.tenants.every(isSelected)) throw reject('with tables that this one would leave out');
  return found;
}

async function backupTenant(
  options: BackupTablesOptions,
  tenant: Omit<BackupTenant, 'tables'>,
  pinned: readonly PinnedTable[],
  previous: BackupIndex | undefined,
): Promise<BackupTenant> {
  const { store, backup, signal, print } = options;
  const tables: BackupTable[] = [];
  const missing = [...(tenant.missing ?? [])];
  for (const table of pinned) {
    try {
      tables.push(await backupTable(options, table, previous));
    } catch (error) {
      signal.throwIfAborted();
      if (concernsAll(error)) throw error;
      missing.push({ tenant: tenant.name, name: table.name, reason: (error as Error).message });
      if (!previous) await deleteFolder(backup, store.keyOf(table.metadata.location));
    }
  }
  for (const one of missing) print(`${one.tenant}.${one.name}: not copied: ${one.reason}`);
  return { ...tenant, tables, missing };
}

async function backupTable(
  { store, backup, signal, print }: BackupTablesOptions,
  { tenant, name, metadata }: PinnedTable,
  previous: BackupIndex | undefined,
): Promise<BackupTable> {
  const { files, bytes, newBytes, toChange } = await copyTableFiles(metadata, {
    from: store,
    to: backup,
    keyOf: (key) => key,
    signal,
  });
  const earlier = previous?.tenants.find((one) => one.name === tenant)?.tables.find((one) => one.name === name);
  const relocatedManifests = earlier && (await ifPresent(manifestsOf(backup, earlier)));
  for (const key of toChange) relocatedManifests?.delete(key);
  const id = previous ? randomUUID() : metadata['table-uuid'];
  const metadataKey = `${store.keyOf(metadata.location)}/metadata/00000-${id}.metadata.json`;
  await backup.put(metadataKey, Buffer.from(serializeTableMetadata(withoutHistory(metadata))));
  await relocateTable({
    store: backup,
    metadataKey,
    relocate: createRelocation(backup, rootOf(store)),
    relocateDeletes,
    relocatedManifests,
  });
  const rows = Number(currentSnapshot(metadata)?.summary['total-records'] ?? 0);
  print(
    `${tenant}.${name}: ${rows} rows, ${files} files, ${bytes} bytes${previous ? `, of which ${newBytes} are new` : ''}`,
  );
  return { name, metadataKey, rows };
}

/** The metadata with only the current snapshot, because only its files are copied. */
function withoutHistory(metadata: TableMetadata): TableMetadata {
  const snapshot = currentSnapshot(metadata);
  const id = metadata['current-snapshot-id'];
  return {
    ...metadata,
    snapshots: snapshot ? [snapshot] : [],
    'snapshot-log': snapshot ? [{ 'timestamp-ms': snapshot['timestamp-ms'], 'snapshot-id': id }] : [],
    refs: snapshot ? { main: { 'snapshot-id': id, type: 'branch' } } : {},
    'metadata-log': [],
    statistics: [],
    'partition-statistics': [],
  };
}
