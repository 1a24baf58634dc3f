import { type Catalog, currentVersion, isCatalogError, readStoreRecord, viewSchema } from '@signaldb/iceberg';
import { describeHold, nameOfReplaced } from '@signaldb/tables';
import {
  type BackupIndex,
  type BackupTable,
  type BackupTenant,
  chooseBackup,
  type MissingTable,
  readBackups,
  tableIn,
  timeOf,
} from './backup-index.ts';
import { concernsAll, type TableSelection } from './pinned-tables.ts';
import { planRestore, type RestorePlan } from './plan-restore.ts';
import { repairTable } from './repair-table.ts';
import { openProgress, type RestoreProgress } from './restore-progress.ts';
import { type RestoreStores, restoreTable } from './restore-table.ts';

export interface RestoreTablesOptions extends TableSelection, RestoreStores {
  /** The tenant that the tables are restored to. Default: the one that had them. */
  readonly into?: string | undefined;
  /** Whether the restored tables replace existing ones with the same names, which are renamed. */
  readonly replace?: boolean;
  /** An ISO time. The newest backup up to it is restored. Default: the newest of all. */
  readonly asOf?: string | undefined;
}

/** How long retention spares a table that is restored to its own tenant, and so receives rows again. */
const holdMs = 7 * 86_400_000;

interface TenantRestore extends RestorePlan {
  /** Existing tables that can't be repaired are added. */
  readonly tables: BackupTable[];
  readonly source: string;
  readonly into: string;
  readonly heldUntilMs: number;
  readonly properties: BackupTenant['properties'];
  readonly missing: readonly MissingTable[];
  readonly progress: RestoreProgress;
}

/**
 * Restores tables and views from a backup. Those that already exist with the same content are verified and repaired, so
 * the same call can be repeated after an interruption. Before anything is copied, it throws an Error if there is no backup,
 * or if a name is used for something else. If a table can't be restored, the others are restored nevertheless, and the
 * Error at the end names it.
 */
export async function restoreTables(options: RestoreTablesOptions): Promise<void> {
  const { store, backup, into, print } = options;
  const backups = await readBackups(backup);
  const index = chooseBackup(backup, backups, options.asOf);
  const tenants = selected(index, options);
  if (into !== undefined && tenants.length > 1)
    throw new Error('several tenants can’t be restored into one: choose one of them with --tenant');
  const restores: TenantRestore[] = [];
  for (const tenant of tenants) restores.push(await planTenant(options, index, tenant));
  const isSameCluster = (await readStoreRecord(store))?.clusterId === index.clusterId;
  const failures: string[] = [];
  for (const restore of restores)
    failures.push(...(await restoreTenant(options, { index, indexes: backups.indexes }, restore, isSameCluster)));
  const tables = restores.reduce((sum, restore) => sum + restore.tables.length, 0);
  if (failures.length > 0)
    throw new Error(
      `${failures.length} tables or views weren't restored, but all others were: ${failures.join('; ')}. The same command tries them again`,
    );
  print(`Restored ${tables} tables as of ${new Date(index.takenAtMs).toISOString()}.`);
  if (tables > 0) print(describeHold('<table>', restores[0]!.heldUntilMs));
}

async function planTenant(
  { catalog, store, backup, into, replace = false, now }: RestoreTablesOptions,
  index: BackupIndex,
  { name: source, properties, missing = [], ...content }: BackupTenant,
): Promise<TenantRestore> {
  const target = into ?? source;
  const progress = await openProgress(store, index, { tenant: source, into: target });
  const plan = await planRestore({ catalog, backup, into: target, progress }, content);
  if (plan.taken.length > 0 && !replace)
    throw new Error(
      `nothing was restored: the tenant "${target}" already has other tables or views named ${plan.taken.join(', ')}. Restore into another tenant with --into, or rename the existing ones with --replace. To put back only damaged files, use --repair`,
    );
  const heldUntilMs = target === source ? now() + holdMs : Infinity;
  return { ...plan, heldUntilMs, tables: [...plan.tables], source, into: target, properties, missing, progress };
}

/** Returns the tables that could not be restored, with the reasons. */
async function restoreTenant(
  options: RestoreTablesOptions,
  { index, indexes }: { readonly index: BackupIndex; readonly indexes: readonly BackupIndex[] },
  restore: TenantRestore,
  isSameCluster: boolean,
): Promise<string[]> {
  const { catalog, replace = false, signal, print } = options;
  const { source, into, progress, tables, views, kept, taken, missing, heldUntilMs } = restore;
  const target = { tenant: into, isSame: isSameCluster && into === source, heldUntilMs };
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
  for (const name of kept) {
    await attempt(name, async () => {
      const table = tableIn(index, source, name);
      const [damage] = table ? await repairTable(options, { tenant: into, name }, indexes, source) : [];
      if (!table || !damage) return 'is there already';
      if (!replace) throw new Error(`${damage.message}; restore the whole table with --replace`);
      tables.push(table);
      return `has to be replaced, because ${damage.message}`;
    });
  }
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
  for (const { name, reason } of missing) {
    const other = indexes.find((one) => tableIn(one, source, name));
    const remedy = other ? `--as-of ${timeOf(other)} has it` : 'no other backup has it';
    print(`${into}.${name}: not restored, because the backup lacks it: ${reason}`);
    failures.push(`${into}.${name} (the backup lacks it, and ${remedy})`);
  }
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

/** The tenants of a backup, with only the chosen tables. Throws an Error if it has none of them. */
export function selected({ tenants }: BackupIndex, { tenant, table }: TableSelection): BackupTenant[] {
  const found = tenants
    .filter(({ name }) => (tenant ?? name) === name)
    .map((one) => {
      if (table === undefined) return one;
      return {
        ...one,
        tables: one.tables.filter(({ name }) => name === table),
        views: [],
        missing: one.missing?.filter(({ name }) => name === table) ?? [],
      };
    })
    .filter(({ tables, missing = [] }) => table === undefined || tables.length + missing.length > 0);
  if (found.length > 0) return found;
  const known = tenants.map(({ name }) => name).join(', ');
  throw new Error(
    `the backup has no ${table ?? 'table'} of ${tenant ?? 'any tenant'}: it has tables of ${known || 'no tenant'}`,
  );
}
