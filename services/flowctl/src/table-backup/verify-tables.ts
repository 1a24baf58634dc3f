// `tables verify` and `tables restore --repair`: they read every file of some tables, or of a backup.
import { noteDamagedFiles, removeFiles, totalRows } from '@signaldb/iceberg';
import { rootOf } from '@signaldb/operations';
import { chooseBackup, readBackups, tableIn, timeOf } from './backup-index.ts';
import { readChecksums, readMetadata, withRoot } from './backup-layout.ts';
import { type Findings, findDamage } from './find-damage.ts';
import { digestOf } from './inventory.ts';
import { concernsAll, type PinnedTable, pinSnapshots, type TableSelection, tenantsOf } from './pinned-tables.ts';
import { Progress } from './progress.ts';
import { repairTable } from './repair-table.ts';
import type { RestoreStores } from './restore-table.ts';
import { type RestoreTablesOptions, selected } from './restore-tables.ts';
import type { SnapshotFile } from './snapshot-files.ts';

type TableName = Omit<PinnedTable, 'metadata'>;

export interface VerifyTablesOptions extends TableSelection, Omit<RestoreStores, 'backup'> {
  /** If it is set and doesn't throw, damaged data files are removed from their tables. */
  readonly confirmDiscard?: ((loss: string) => Promise<void>) | undefined;
}

/** Verifies tables while clients write, and notes the result for `status`. Throws an Error if any file is damaged. */
export async function verifyTables(options: VerifyTablesOptions): Promise<void> {
  const { catalog, store, confirmDiscard, signal, print } = options;
  const remedy =
    'Put the files back with "signaldb tables restore --repair --backup-url URL". Without a backup, --discard removes damaged data files with their rows';
  await checkEach(options, await liveTables(options), remedy, async (table, report) => {
    const about = `${table.tenant}.${table.name}`;
    const { 'metadata-location': location } = await catalog.loadTable(table.tenant, table.name);
    const metadata = await readMetadata(store, store.keyOf(location!));
    await using _pin = await pinSnapshots(options, [{ ...table, metadata }]);
    const progress = new Progress(about, metadata, print);
    const findings = await findDamage(metadata, { store, progress, signal });
    let { damaged } = findings;
    const discarded = damaged.filter(({ file }) => file.entry?.content === 'data');
    if (confirmDiscard && discarded.length > 0) {
      const remove = discarded.map(({ file }) => file.entry!);
      for (const { damage } of discarded) print(`${about}: ${damage.message}`);
      await confirmDiscard(
        `This removes ${remove.length} files with ${totalRows(remove)} rows from ${about} for good.`,
      );
      await removeFiles({ catalog, store, now: options.now, ns: table.tenant, table: table.name, remove });
      print(`${about}: discarded ${remove.length} files with ${totalRows(remove)} rows`);
      damaged = damaged.filter(({ file }) => file.entry?.content !== 'data');
    }
    for (const { damage } of damaged) report(damage.message);
    print(`${about}: ${summaryOf(progress, findings)}`);
    await noteDamagedFiles(
      catalog,
      table,
      damaged.map(({ damage }) => damage.uri),
      { areAll: true },
    );
  });
}

/** Verifies a backup. It needs no cluster. Throws an Error if any file is damaged, or if the backup lacks a table. */
export async function verifyBackup(options: Omit<RestoreTablesOptions, 'catalog' | 'store' | 'now'>): Promise<void> {
  const { backup, signal, print } = options;
  const index = chooseBackup(backup, await readBackups(backup), options.asOf);
  const names = selected(index, options).flatMap(({ name: tenant, tables, missing = [] }) =>
    [...tables, ...missing].map(({ name }) => ({ tenant, name })),
  );
  print(`Verifying the backup in ${rootOf(backup)} as of ${timeOf(index)}.`);
  const remedy =
    'Make another backup without --quick, which also replaces damaged copies of the files that the tables still have';
  await checkEach(options, names, remedy, async ({ tenant, name }, report) => {
    const table = tableIn(index, tenant, name);
    if (!table) return report('the backup lacks it');
    const metadata = await readMetadata(backup, table.metadataKey);
    const checksums = await readChecksums(backup, table, report);
    const expectedOf = ({ key }: SnapshotFile) => checksums.get(digestOf(key));
    const progress = new Progress(`${tenant}.${name}`, metadata, print);
    const findings = await findDamage(metadata, { store: withRoot(backup, index.root), expectedOf, progress, signal });
    for (const { damage } of findings.damaged) report(damage.message);
    print(`${tenant}.${name}: ${summaryOf(progress, findings)}`);
  });
}

/** Verifies tables, and puts damaged files back from any backup of the directory. Throws an Error if some stay damaged. */
export async function repairTables(options: RestoreTablesOptions): Promise<void> {
  const { backup, into, replace, asOf, print } = options;
  if (into !== undefined || replace || asOf !== undefined)
    throw new Error('--repair keeps the tables and searches all backups: leave out --into, --replace and --as-of');
  const { indexes } = await readBackups(backup);
  if (indexes.length === 0) throw new Error(`there is no complete backup of tables in ${rootOf(backup)}`);
  const remedy =
    'No backup has a sound copy of these files. Go back to the backup with --replace, or give up their rows with "signaldb tables verify --discard"';
  await checkEach(options, await liveTables(options), remedy, async (table, report) => {
    const left = await repairTable(options, table, indexes);
    for (const { message } of left) report(message);
    if (left.length === 0) print(`${table.tenant}.${table.name}: all files are readable`);
  });
}

const summaryOf = ({ files, bytes }: Progress, { unproven }: Findings): string =>
  `read ${files} files, ${bytes} bytes${unproven > 0 ? `; ${unproven} of them have no checksum, so a changed value may not show` : ''}`;

async function liveTables(options: VerifyTablesOptions): Promise<TableName[]> {
  const { catalog, table } = options;
  const names: TableName[] = [];
  for (const tenant of await tenantsOf(catalog, options))
    for (const name of await catalog.listTables(tenant)) if ((table ?? name) === name) names.push({ tenant, name });
  if (table !== undefined && names.length === 0) throw new Error(`there is no table "${table}"`);
  return names;
}

/** Checks all tables, also after one has failed. Throws an Error with the remedy if any had a problem. */
async function checkEach(
  { signal, print }: Pick<RestoreStores, 'signal' | 'print'>,
  tables: readonly TableName[],
  remedy: string,
  check: (table: TableName, report: (problem: string) => void) => Promise<void>,
): Promise<void> {
  const failed = new Set<string>();
  for (const table of tables) {
    const report = (problem: string): void => {
      failed.add(`${table.tenant}.${table.name}`);
      print(`${table.tenant}.${table.name}: ${problem}`);
    };
    await check(table, report).catch((error: Error) => {
      signal.throwIfAborted();
      if (concernsAll(error)) throw error;
      report(error.message);
    });
  }
  if (failed.size > 0)
    throw new Error(
      `${failed.size} of ${tables.length} tables have the problems above: ${[...failed].join(', ')}. ${remedy}`,
    );
  print(`Verified ${tables.length} tables. No file is damaged.`);
}
