import { type Catalog, currentVersion, isCatalogError, readStoreRecord, viewSchema } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { rootOf } from '@signaldb/operations';
import { type BackupIndex, type BackupTenant, readIndex, readIndexes } from './backup-index.ts';
import { concernsAll, type MissingTable, type TableSelection } from './pinned-tables.ts';
import { planRestore, type RestorePlan } from './plan-restore.ts';
import { openProgress, type RestoreProgress } from './restore-progress.ts';
import { nameOfReplaced, restoreTable } from './restore-table.ts';

export interface RestoreTablesOptions extends TableSelection {
  readonly catalog: Catalog;
  readonly store: ObjectStore;
  readonly backup: ObjectStore;
  /** The tenant that the tables are restored to. Default: the one that had them. */
  readonly into?: string | undefined;
  /** Whether the restored tables replace existing ones with the same names, which are renamed. */
  readonly replace?: boolean;
  /** An ISO time. The newest backup up to it is restored. Default: the newest of all. */
  readonly asOf?: string | undefined;
  readonly signal: AbortSignal;
  readonly print: (line: string) => void;
}

interface TenantRestore extends RestorePlan {
  readonly source: string;
  readonly into: string;
  readonly properties: BackupTenant['properties'];
  readonly missing: readonly MissingTable[];
  readonly progress: RestoreProgress;
}

/**
 * Restores tables and views from a backup. Those that already exist with the same content are kept, so the same call
 * can be repeated after an interruption. Before anything is copied, it throws an Error if there is no backup, or if a
 * name is used for something else. If a table can't be restored, the others are restored nevertheless, and the Error at
 * the end names it.
 */
export async function restoreTables(options: RestoreTablesOptions): Promise<void> {
  const { store, backup, into, print } = options;
  const index = await (options.asOf === undefined ? readIndex(backup) : indexAsOf(backup, options.asOf));
  if (!index) throw new Error(`there is no complete backup of tables in ${rootOf(backup)}`);
  const tenants = selected(index, options);
  if (into !== undefined && tenants.length > 1)
    throw new Error('several tenants can’t be restored into one: choose one of them with --tenant');
  const restores: TenantRestore[] = [];
  for (const tenant of tenants) restores.push(await planTenant(options, index, tenant));
  const isSameCluster = (await readStoreRecord(store))?.clusterId === index.clusterId;
  const failures: string[] = [];
  for (const restore of restores) failures.push(...(await restoreTenant(options, index, restore, isSameCluster)));
  const tables = restores.reduce((sum, restore) => sum + restore.tables.length, 0);
  if (failures.length > 0)
    throw new Error(
      `${failures.length} tables or views weren't restored, but all others were: ${failures.join('; ')}. The same command tries them again`,
    );
  print(`Restored ${tables} tables as of ${new Date(index.takenAtMs).toISOString()}.`);
}

async function indexAsOf(backup: ObjectStore, asOf: string): Promise<BackupIndex | undefined> {
  const all = await readIndexes(backup);
  const found = /^\d{4}-\d\d-\d\d/.test(asOf) ? all.find(({ takenAtMs }) => takenAtMs <= Date.parse(asOf)) : undefined;
  if (found || all.length === 0) return found;
  const times = all.map(({ takenAtMs }) => new Date(takenAtMs).toISOString());
  throw new Error(`there is no backup as of "${asOf}": choose one of ${times.join(', ')}`);
}

async function planTenant(
  { catalog, store, backup, into, replace = false }: RestoreTablesOptions,
  index: BackupIndex,
  { name: source, properties, missing = [], ...content }: BackupTenant,
): Promise<TenantRestore> {
  const target = into ?? source;
  const progress = await openProgress(store, index, { tenant: source, into: target });
  const plan = await planRestore({ catalog, backup, into: target, progress }, content);
  if (plan.taken.length > 0 && !replace)
    throw new Error(
      `nothing was restored: the tenant "${target}" already has other tables or views named ${plan.taken.join(', ')}. Restore into another tenant with --into, or rename the existing ones with --replace`,
    );
  return { ...plan, source, into: target, properties, missing, progress };
}

/** Returns the tables that could not be restored, with the reasons. */
async function restoreTenant(
  options: RestoreTablesOptions,
  index: BackupIndex,
  restore: TenantRestore,
  isSameCluster: boolean,
): Promise<string[]> {
  const { catalog, replace = false, signal, print } = options;
  const { source, into, progress, tables, views, kept, taken, missing } = restore;
  const target = { tenant: into, isSame: isSameCluster && into === source };
  const failures: string[] = [];
  const attempt = async (name: string, work: () => Promise<string>): Promise<void> => {
    try {
      print(`${into}.${name}: ${await work()}`);
    } catch (error) {
      signal.throwIfAborted();
      if (concernsAll(error)) throw error;
      failures.push(`${into}.${name} (${(error as Error).message})`);
    }
  };
  await createNamespace(catalog, restore);
  for (const { name, reason } of missing)
    print(`${into}.${name}: not restored, because the backup lacks it: ${reason}. --as-of chooses an earlier backup`);
  for (const name of kept) print(`${into}.${name}: is there already`);
  // Nobody writes to a view, so it can be renamed in a separate step.
  for (const name of taken)
    if (await catalog.viewExists(into, name))
      await catalog.renameView({ namespace: into, name }, { namespace: into, name: nameOfReplaced(name) });
  await progress.begin(tables.map(({ name }) => name));
  for (const table of tables) {
    await attempt(table.name, async () => {
      const uuid = progress.uuidOf(table.name);
      const copied = await restoreTable(options, { index, table, target, uuid, mayReplace: replace });
      await progress.registered(table.name);
      return copied;
    });
  }
  for (const view of views) await attempt(view.name, () => restoreView(catalog, restore, view));
  if (failures.length === 0) await progress.end();
  return failures;
}

async function createNamespace(catalog: Catalog, { into, properties }: TenantRestore): Promise<void> {
  await catalog.createNamespace(into, properties).catch((error: unknown) => {
    if (!isCatalogError(error, 'AlreadyExistsException')) throw error;
  });
}

async function restoreView(
  catalog: Catalog,
  { source, into }: TenantRestore,
  { name, metadata }: BackupTenant['views'][number],
): Promise<string> {
  const version = currentVersion(metadata);
  const isOwn = version['default-namespace'].join('.') === source;
  await catalog.createView(into, {
    name,
    schema: viewSchema(metadata),
    'view-version': { ...version, 'default-namespace': isOwn ? [into] : version['default-namespace'] },
    properties: metadata.properties,
  });
  return 'view';
}

function selected({ tenants }: BackupIndex, { tenant, table }: TableSelection): BackupTenant[] {
  const found = tenants
    .filter(({ name }) => (tenant ?? name) === name)
    .map((one) => {
      if (table === undefined) return one;
      return { ...one, tables: one.tables.filter(({ name }) => name === table), views: [], missing: [] };
    })
    .filter(({ tables }) => table === undefined || tables.length > 0);
  if (found.length > 0) return found;
  const known = tenants.map(({ name }) => name).join(', ');
  throw new Error(
    `the backup has no ${table ?? 'table'} of ${tenant ?? 'any tenant'}: it has tables of ${known || 'no tenant'}`,
  );
}
