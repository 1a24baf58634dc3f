import { randomUUID } from 'node:crypto';
import type { ControlPlane } from '@signaldb/cluster';
import {
  type Catalog,
  createRelocation,
  currentSnapshot,
  damagedFilePrefix,
  isCatalogError,
  noteDamagedFiles,
  readStoreRecord,
  relocateTable,
  serializeTableMetadata,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { clusterTime, rootOf } from '@signaldb/operations';
import { traceIndexProperty } from '@signaldb/side-files/trace-index';
import {
  type BackupIndex,
  type BackupTable,
  type BackupTenant,
  earlierKeyOf,
  type MissingTable,
  readBackups,
  tablesOf,
  writeIndex,
} from './backup-index.ts';
import { folderOf, readChecksums, relocateDeletes, writeChecksums } from './backup-layout.ts';
import { rowsAreCommitted } from './committed-rows.ts';
import { copyTableFiles } from './copy-files.ts';
import { keepNewest } from './earlier-backups.ts';
import {
  concernsAll,
  type PinnedTable,
  pinSnapshots,
  type TableSelection,
  tablesAtOneMoment,
  tenantsOf,
} from './pinned-tables.ts';
import { Progress } from './progress.ts';

export interface BackupTablesOptions extends TableSelection {
  readonly plane: ControlPlane;
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  /** The store that the backup is written to. */
  readonly backup: ObjectStore;
  /** How long to wait until rows that were accepted earlier are committed. With 0, their absence is no error. */
  readonly waitMsMax: number;
  /** How many complete backups the directory keeps, this one included. Default: all. */
  readonly keep?: number | undefined;
  /** Whether the copies of earlier backups are accepted by their size, without reading them. */
  readonly quick?: boolean | undefined;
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
  const { indexes } = await readBackups(backup);
  const [previous] = indexes;
  await checkDirectory(options, clusterId, previous);
  const now = await clusterTime(plane);
  const takenAtMs = Math.max(Math.floor(now()), (previous?.takenAtMs ?? 0) + 1);
  const hasAllRows = await rowsAreCommitted(options);
  if (!hasAllRows)
    print(`Some rows that were accepted before ${isoTime(takenAtMs)} aren't committed yet, and so not in this backup.`);
  const found: TenantAtOneMoment[] = [];
  for (const name of await tenantsOf(catalog, options)) found.push(...(await loadTenant(options, name)));
  const all = found.flatMap(({ pinned }) => pinned);
  const run: BackupRun = { ...options, indexes, damaged: [] };
  const tenants: BackupTenant[] = [];
  {
    await using _pins = await pinSnapshots({ catalog, now, owner: rootOf(backup) }, all);
    for (const { pinned, ...tenant } of found) tenants.push(await backupTenant(run, tenant, pinned));
  }
  signal.throwIfAborted();
  if ((await readBackups(backup)).indexes[0]?.takenAtMs !== previous?.takenAtMs)
    throw new Error(
      `another backup to ${rootOf(backup)} has ended meanwhile, so this one is discarded: run one at a time`,
    );
  const index = {
    takenAtMs,
    clusterId,
    root: rootOf(backup),
    tenants,
    lacksRows: !hasAllRows && options.waitMsMax > 0,
  };
  if (previous) await writeIndex(backup, previous, earlierKeyOf(previous));
  await writeIndex(backup, index, earlierKeyOf(index));
  await writeIndex(backup, index);
  print(
    `Backed up ${tablesOf(index).length} tables of ${tenants.length} tenants to ${rootOf(backup)}, as of ${isoTime(takenAtMs)}.`,
  );
  expectSuccess(run, index);
  if (options.keep !== undefined) await keepNewest(options, options.keep);
}

interface BackupRun extends BackupTablesOptions {
  /** The directory's earlier backups, the newest first. */
  readonly indexes: readonly BackupIndex[];
  /** Collects the URIs of the tables' damaged files. */
  readonly damaged: string[];
}

function expectSuccess({ damaged, waitMsMax }: BackupRun, { tenants, lacksRows }: BackupIndex): void {
  const missing = tenants.flatMap((tenant) => tenant.missing ?? []);
  if (missing.length > 0)
    throw new Error(
      `${missing.length} tables or views are missing from the backup, which has all others: ${missing.map(describe).join('; ')}`,
    );
  if (lacksRows)
    throw new Error(
      `the backup lacks rows that weren't committed within ${waitMsMax} ms: find the cause with "signaldb status", and make another`,
    );
  if (damaged.length > 0)
    throw new Error(
      `the backup is complete, but ${damaged.length} files of the tables are damaged, such as ${damaged[0]}: put their copies back with "signaldb tables restore --repair"`,
    );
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

/** Throws an Error unless this backup can follow the directory's newest one. */
async function checkDirectory(
  { store, backup, tenant, table }: BackupTablesOptions,
  clusterId: string,
  found: BackupIndex | undefined,
): Promise<void> {
  const [own, other] = [`${rootOf(store)}/`, `${rootOf(backup)}/`];
  if (own.startsWith(other) || other.startsWith(own))
    throw new Error(`the backup can't be in ${other}, because the tables are in ${own}: choose a directory outside`);
  if (await readStoreRecord(backup))
    throw new Error(`${other} is the object store of a cluster: choose another directory`);
  if (!found) return;
  const reject = (reason: string) =>
    new Error(
      `${other} has a backup of ${isoTime(found.takenAtMs)} ${reason}: choose another directory, or delete this one`,
    );
  if (found.clusterId !== clusterId) throw reject('from another cluster');
  if (found.root !== rootOf(backup)) throw reject(`that was moved from ${found.root}`);
  const isSelected = ({ name, tables }: BackupTenant) =>
    (tenant ?? name) === name && tables.every((one) => (table ?? one.name) === one.name);
  if (!found.tenants.every(isSelected)) throw reject('with tables that this one would leave out');
}

async function backupTenant(
  options: BackupRun,
  tenant: Omit<BackupTenant, 'tables'>,
  pinned: readonly PinnedTable[],
): Promise<BackupTenant> {
  const { signal, print } = options;
  const tables: BackupTable[] = [];
  const missing = [...(tenant.missing ?? [])];
  for (const table of pinned) {
    try {
      tables.push(await backupTable(options, table));
    } catch (error) {
      signal.throwIfAborted();
      if (concernsAll(error)) throw error;
      missing.push({ tenant: tenant.name, name: table.name, reason: (error as Error).message });
    }
  }
  for (const one of missing) print(`${one.tenant}.${one.name}: not copied: ${one.reason}`);
  return { ...tenant, tables, missing };
}

/** No tag keeps the root of a day index, and a table's turn may come hours after its pin. Any root suits any snapshot. */
async function withCurrentIndex(catalog: Catalog, { tenant, name, metadata }: PinnedTable): Promise<TableMetadata> {
  let current: TableMetadata;
  try {
    current = (await catalog.loadTable(tenant, name)).metadata;
  } catch (error) {
    if (isCatalogError(error, 'NoSuchTableException') || isCatalogError(error, 'NoSuchNamespaceException'))
      return metadata;
    throw error;
  }
  const root = current['table-uuid'] === metadata['table-uuid'] ? current.properties[traceIndexProperty] : undefined;
  return root ? { ...metadata, properties: { ...metadata.properties, [traceIndexProperty]: root } } : metadata;
}

async function backupTable(run: BackupRun, table: PinnedTable): Promise<BackupTable> {
  const { catalog, store, backup, indexes, print } = run;
  const { tenant, name } = table;
  const metadata = await withCurrentIndex(catalog, table);
  const folder = store.keyOf(metadata.location);
  const metadataKey = `${folder}/metadata/00000-${randomUUID()}.metadata.json`;
  const last = indexes.flatMap(tablesOf).find((one) => folderOf(one) === folder);
  const earlier = await readChecksums(backup, last, print);
  const progress = new Progress(`${tenant}.${name}`, metadata, print);
  const { newBytes, checksums, renamed, damaged, lost } = await copyTableFiles(metadata, {
    ...run,
    metadataKey,
    earlier,
    progress,
  });
  for (const { uri, message } of damaged) {
    run.damaged.push(uri);
    print(`${tenant}.${name}: ${message}`);
  }
  // The table may have been dropped.
  if (damaged.length > 0)
    await noteDamagedFiles(
      catalog,
      table,
      damaged.map(({ uri }) => uri),
    ).catch(() => undefined);
  if (lost[0]) throw new Error(`${lost[0].message}; "signaldb status" says how to repair it`);
  const home = `${rootOf(backup)}/`;
  const move = createRelocation(backup, rootOf(store));
  function relocate(uri: string): string {
    const moved = move(uri);
    const key = moved.startsWith(home) && renamed.get(moved.slice(home.length));
    return key ? home + key : moved;
  }
  await backup.put(metadataKey, Buffer.from(serializeTableMetadata(withoutHistory(metadata))));
  await relocateTable({ store: backup, metadataKey, relocate, relocateDeletes });
  const checksumsKey = await writeChecksums(backup, metadataKey, checksums);
  const rows = Number(currentSnapshot(metadata)?.summary['total-records'] ?? 0);
  const ofWhich = indexes.length > 0 ? `, of which ${newBytes} are new` : '';
  print(`${tenant}.${name}: ${rows} rows, ${progress.files} files, ${progress.bytes} bytes${ofWhich}`);
  return { name, metadataKey, checksumsKey, rows };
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
    properties: Object.fromEntries(
      Object.entries(metadata.properties).filter(([name]) => !name.startsWith(damagedFilePrefix)),
    ),
    'metadata-log': [],
    statistics: [],
    'partition-statistics': [],
  };
}
