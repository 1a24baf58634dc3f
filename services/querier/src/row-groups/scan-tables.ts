// How TraceQL, LogQL and PromQL get their rows: tables of one or several tenants, as row groups.

import { type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import { type Restricted, selectorsIn } from '@signaldb/protocol';
import { type Policy, policyOf, resourcePathsOf } from '@signaldb/query-kit/policy';
import { Semaphore } from '@signaldb/runtime/async';
import type { ReadBatchesOptions } from '../files/read-batches.ts';
import type { SideFiles } from '../files/side-files.ts';
import { type TableFile, unrestricted } from '../files/table-file.ts';
import type { QueryRun } from '../query/answers.ts';
import type { Outcome } from '../query/outcome.ts';
import type { ReadRequest } from '../tables/table-reader.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { restrictedTable, withoutHiddenRows } from './hidden-rows.ts';
import type { RowGroups, StoredRows } from './row-groups.ts';

/** What the engines need of `TableReader`. A query thread has an implementation of its own. */
export interface TableLister {
  use<T>(
    requests: readonly ReadRequest[],
    outcome: Outcome,
    work: (listed: readonly Pick<TenantTables, 'tables'>[]) => Promise<T>,
  ): Promise<T>;
}

/** The parts of the querier that all engines read through. */
export interface ScanContext {
  readonly reader: TableLister;
  readonly rowGroups: RowGroups;
  readonly sideFiles: SideFiles;
}

/** Says which files an engine needs, and wraps their rows in its own kind of group. */
export interface GroupOpener<Group> {
  /** Default: all listed files and batches. */
  isWanted?(file: TableFile): boolean;
  /** Narrows what is fetched from the writers' memory. */
  readonly batchRows?: Omit<ReadBatchesOptions, 'signal'>;
  /** Set if the opener applies the policies of files itself. It then gets their hidden rows too. */
  readonly appliesPolicy?: boolean;
  ofBatch(file: TableFile, rows: RowGroup, table: string): readonly Group[];
  /** @param open reads the file's footer, which a side file may make unnecessary */
  ofFile(file: TableFile, open: () => Promise<StoredRows>, table: string): Promise<readonly Group[]>;
}

/** One tenant's tables as of one moment, with the rows in the writers' memory. */
export interface TenantTables {
  readonly tenant: string;
  /** Set if the query may see only some rows. Each listed file has it too. */
  readonly policy?: Policy | undefined;
  readonly tables: ReadonlyMap<string, TableSnapshot>;
  /**
   * The groups of each wanted batch, and then of each wanted file.
   * @param files replace the listed ones, for a single table. They may be of an earlier listing
   */
  open<Group>(opener: GroupOpener<Group>, files?: readonly TableFile[]): Promise<Map<TableFile, readonly Group[]>>;
}

/** For each query. It leaves some of the store's connections to other queries. */
const opensAtOnce = 96;

/**
 * Lists the tables of each request for `work`. If a file or batch is gone when it is read, `work` is called again with
 * a new listing.
 */
export function scanTables<T>(
  { reader, rowGroups }: ScanContext,
  requests: readonly Pick<ReadRequest, 'tenant' | 'tables' | 'times' | 'view' | 'isLazy'>[],
  run: QueryRun,
  work: (tenants: readonly TenantTables[]) => Promise<T>,
): Promise<T> {
  const { outcome, signal } = run;
  let semaphore: Semaphore | undefined;

  async function openGroups<Group>(
    { tenant, tables, policy }: Omit<TenantTables, 'open'>,
    opener: GroupOpener<Group>,
    files?: readonly TableFile[],
  ) {
    const wanted = [...tables.values()].flatMap((table) =>
      (files ?? table.files).filter((file) => opener.isWanted?.(file) ?? true).map((file) => ({ table, file })),
    );
    if (wanted.length === 0) return new Map<TableFile, readonly Group[]>();
    semaphore ??= new Semaphore({ atOnce: opensAtOnce });
    const recent = wanted.filter(({ file }) => file.source.kind === 'batch');
    const stored = wanted.filter(({ file }) => file.source.kind !== 'batch');
    const asOpened = (file: TableFile): TableFile => (opener.appliesPolicy ? unrestricted(file) : file);
    const ofFiles = stored.map(({ table, file }) =>
      semaphore!.run(async () => {
        signal.throwIfAborted();
        return opener.ofFile(file, () => rowGroups.ofFile(tenant, asOpened(file), table.columns), table.name);
      }),
    );
    const recentFiles = recent.map(({ file }) => file);
    const { columns, traceId, selector } = opener.batchRows ?? {};
    const tested = policy ? resourcePathsOf(policy).map((path) => path.split('\0')[0]!) : [];
    const [batches, opened] = await Promise.all([
      rowGroups.fetchBatches(recentFiles, {
        columns: columns && [...new Set([...columns, ...tested])],
        traceId,
        selector,
        signal,
      }),
      Promise.all(ofFiles),
    ]);
    const ofBatches = recent.map(async ({ table, file }) => {
      // The few rows of one trace aren't worth a place in the cache.
      const batch = batches.get(file)!;
      const all = traceId ? rowGroupOfBatch(batch) : rowGroups.ofBatch(file, batch, { selector });
      return [file, opener.ofBatch(file, await withoutHiddenRows(all, asOpened(file).policy), table.name)] as const;
    });
    return new Map([...(await Promise.all(ofBatches)), ...stored.map(({ file }, i) => [file, opened[i]!] as const)]);
  }

  const withBatches = requests.map((request) => ({ ...request, batches: true }));
  return reader.use(withBatches, outcome, (listed) =>
    work(
      requests.map(({ tenant }, i): TenantTables => {
        const policy = policyOf(selectorsIn(run, tenant));
        const { tables: all } = listed[i]!;
        const tables = policy
          ? new Map(Array.from(all, ([name, table]) => [name, restrictedTable(table, policy)]))
          : all;
        const own = { tenant, tables, policy };
        return { ...own, open: (opener, files) => openGroups(own, opener, files) };
      }),
    ),
  );
}

/** The groups of all files, in one list. */
export const allGroups = <Group>(opened: ReadonlyMap<TableFile, readonly Group[]>): Group[] =>
  [...opened.values()].flat() as Group[];

/** The tenants that a ticket reads. */
export const tenantsOf = (ticket: {
  readonly tenant: string;
  readonly otherTenants?: readonly string[] | undefined;
}): string[] => [ticket.tenant, ...(ticket.otherTenants ?? [])];

/** The same with their policies, for the keys of cached results. */
export const scopesOf = (ticket: Parameters<typeof tenantsOf>[0] & Restricted): string[] =>
  tenantsOf(ticket).map((tenant) => `${tenant} ${policyOf(selectorsIn(ticket, tenant))?.key ?? ''}`);

/** The part of a file's size that falls to some of its rows. */
export const bytesOfRows = (file: TableFile, rows: number): number =>
  Math.round((file.bytes * rows) / Math.max(1, file.rows));
