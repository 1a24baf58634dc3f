import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlPlane } from '@signaldb/cluster';
import {
  type Catalog,
  commitWithRetry,
  currentSnapshot,
  isCatalogError,
  isViewFile,
  type TableMetadata,
  type TableUpdate,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { backupTagPrefix } from '@signaldb/tables';
import type { MissingTable } from './backup-index.ts';
import { readMetadata } from './backup-layout.ts';
import { digestOf } from './inventory.ts';
import { inParallel } from './snapshot-files.ts';

/** A table as it was at one moment. */
export interface PinnedTable {
  readonly tenant: string;
  readonly name: string;
  readonly metadata: TableMetadata;
}

/** How often a tenant's tables are read again, if writers have deleted one of the metadata files before it was read. */
const roundsMax = 5;
/** If a command is killed, its tags expire after this time. */
const leaseMs = 300_000;

export interface TableSelection {
  /** Absent for all tenants. */
  readonly tenant?: string | undefined;
  /** Absent for all tables. */
  readonly table?: string | undefined;
}

export interface TableSource {
  readonly plane: Pick<ControlPlane, 'tableLocations'>;
  readonly store: ObjectStore;
  readonly table?: string | undefined;
}

/**
 * The tables of a tenant as they are at the same moment, whatever is committed in the meantime, and those that can't be
 * read. Throws ObjectStoreError if the store isn't available, and GrpcError.
 */
export async function tablesAtOneMoment(
  source: TableSource,
  tenant: string,
): Promise<{ readonly tables: readonly PinnedTable[]; readonly missing: readonly MissingTable[] }> {
  for (let round = 1; ; round++) {
    const tables: PinnedTable[] = [];
    const missing: MissingTable[] = [];
    let isOutdated = false;
    const locations = [...(await source.plane.tableLocations(tenant))].sort();
    const wanted = locations.filter(([name, uri]) => (source.table ?? name) === name && !isViewFile(uri));
    await inParallel(wanted, async ([name, uri]) => {
      try {
        tables.push({ tenant, name, metadata: await readMetadata(source.store, source.store.keyOf(uri)) });
      } catch (error) {
        if (concernsAll(error)) throw error;
        isOutdated ||= (error as { code?: unknown }).code === 'NOT_FOUND';
        missing.push({ tenant, name, reason: (error as Error).message });
      }
    });
    if (!isOutdated || round === roundsMax) return { tables: tables.sort(byName), missing: missing.sort(byName) };
  }
}

const byName = (a: { readonly name: string }, b: { readonly name: string }): number => (a.name < b.name ? -1 : 1);

/** Whether an error comes from the store or the catalog as a whole, and not from a single table. */
export const concernsAll = (error: unknown): boolean =>
  (error as { retryable?: unknown }).retryable === true ||
  isCatalogError(error, 'ServiceUnavailableException') ||
  isCatalogError(error, 'CommitStateUnknownException');

export async function tenantsOf(catalog: Catalog, { tenant }: TableSelection): Promise<string[]> {
  if (tenant === undefined) return catalog.listNamespaces();
  if (await catalog.namespaceExists(tenant)) return [tenant];
  throw new Error(`there is no tenant "${tenant}"`);
}

export interface PinOptions {
  readonly catalog: Catalog;
  /** The cluster's clock. */
  readonly now: () => number;
  /** The tags of an earlier call with the same owner are removed. */
  readonly owner?: string;
  readonly renewalMs?: number;
}

/**
 * Keeps the files of the tables' snapshots until the result is disposed of. Each table gets a tag that soon expires unless
 * it is renewed. Tables that can't get one, for example because they were dropped, are left out: either all of their files
 * can still be read, or the read fails. Throws CatalogError if the catalog isn't available.
 */
export async function pinSnapshots(
  { catalog, now, owner = randomUUID(), renewalMs = leaseMs / 5 }: PinOptions,
  tables: readonly PinnedTable[],
): Promise<AsyncDisposable> {
  const prefix = `${backupTagPrefix}${digestOf(owner).slice(0, 8)}-`;
  const tag = prefix + randomUUID();
  const removal = (name: string): TableUpdate => ({ action: 'remove-snapshot-ref', 'ref-name': name });
  const pin = (table: PinnedTable) => {
    const snapshot = currentSnapshot(table.metadata);
    if (!snapshot) return Promise.resolve();
    // Iceberg counts a tag's age from the time of its snapshot, which may be years ago.
    const ageMs = leaseMs + Math.max(0, Math.ceil(now() - snapshot['timestamp-ms']));
    const ref = { 'snapshot-id': snapshot['snapshot-id'], type: 'tag' as const, 'max-ref-age-ms': ageMs };
    return changeTags(catalog, table, (refs) => {
      if (refs[tag]?.['max-ref-age-ms'] === ageMs) return [];
      const stale = Object.keys(refs).filter((name) => name.startsWith(prefix) && name !== tag);
      return [...stale.map(removal), { action: 'set-snapshot-ref', 'ref-name': tag, ...ref }];
    });
  };
  // The table may not exist any more. If it does, the tag expires.
  const unpin = (table: PinnedTable) =>
    changeTags(catalog, table, (refs) => (refs[tag] ? [removal(tag)] : [])).catch(() => undefined);
  try {
    await inParallel(tables, (table) =>
      pin(table).catch((error) => (concernsAll(error) ? Promise.reject(error) : undefined)),
    );
  } catch (error) {
    await inParallel(tables, unpin);
    throw error;
  }
  const stop = new AbortController();
  async function renew(): Promise<void> {
    while (await sleep(renewalMs, true, { signal: stop.signal }).catch(() => false))
      await inParallel(tables, (table) => pin(table).catch(() => undefined));
  }
  const renewing = renew();
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await renewing;
      await inParallel(tables, unpin);
    },
  };
}

/** Commits the updates that are still needed. Does nothing if another table has this name now. */
async function changeTags(
  catalog: Catalog,
  table: PinnedTable,
  updatesOf: (refs: TableMetadata['refs']) => TableUpdate[],
): Promise<void> {
  const { 'table-uuid': uuid } = table.metadata;
  const isCommitted = ({ refs }: TableMetadata) => updatesOf(refs).length === 0;
  await commitWithRetry({
    catalog,
    namespace: table.tenant,
    table: table.name,
    prepare: async (base) => {
      if (base['table-uuid'] !== uuid || isCommitted(base)) return undefined;
      const request = { requirements: [{ type: 'assert-table-uuid' as const, uuid }], updates: updatesOf(base.refs) };
      return { request, isCommitted, discard: async () => undefined };
    },
  });
}
