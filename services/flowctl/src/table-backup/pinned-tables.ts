import type { ControlPlane } from '@signaldb/cluster';
import {
  type Catalog,
  commitWithRetry,
  currentSnapshot,
  isCatalogError,
  isViewFile,
  parseTableMetadata,
  type TableMetadata,
  type TableUpdate,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { inParallel } from './copy-files.ts';

/** A table as it was at one moment. */
export interface PinnedTable {
  readonly tenant: string;
  readonly name: string;
  readonly metadata: TableMetadata;
}

/** A table or view that can't be copied. */
export interface MissingTable {
  readonly tenant: string;
  readonly name: string;
  readonly reason: string;
}

/** How often a tenant's tables are read again, if writers have deleted one of the metadata files before it was read. */
const roundsMax = 5;
/** If a backup is killed, its tags expire after this time. */
const tagMsMax = 7 * 86_400_000;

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
        const bytes = await source.store.get(source.store.keyOf(uri));
        tables.push({ tenant, name, metadata: parseTableMetadata(Buffer.from(bytes).toString('utf8')) });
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

/**
 * Keeps the files of the tables' snapshots until the returned function is called. For this, each table gets a tag, so
 * that maintenance doesn't delete the files. Tables that can't get one, for example because they were dropped, are left
 * out: either all of their files can still be copied, or the copy fails. `nowMs` is the cluster's time. Throws
 * CatalogError if the catalog isn't available.
 */
export async function pinSnapshots(
  catalog: Catalog,
  tables: readonly PinnedTable[],
  tag: string,
  nowMs: number,
): Promise<() => Promise<void>> {
  const pinned: PinnedTable[] = [];
  const release = async () => {
    for (const table of pinned) {
      // The table may not exist any more. If it does, the tag expires.
      await changeTag(catalog, table, { action: 'remove-snapshot-ref', 'ref-name': tag }).catch(() => undefined);
    }
  };
  try {
    for (const table of tables) {
      const snapshot = currentSnapshot(table.metadata);
      if (!snapshot) continue;
      // Iceberg counts a tag's age from the time of its snapshot, which may be years ago.
      const ageMs = tagMsMax + Math.max(0, nowMs - snapshot['timestamp-ms']);
      const ref = { 'snapshot-id': snapshot['snapshot-id'], type: 'tag' as const, 'max-ref-age-ms': ageMs };
      try {
        await changeTag(catalog, table, { action: 'set-snapshot-ref', 'ref-name': tag, ...ref });
        pinned.push(table);
      } catch (error) {
        if (concernsAll(error)) throw error;
      }
    }
    return release;
  } catch (error) {
    await release();
    throw error;
  }
}

type TagUpdate = Extract<TableUpdate, { readonly 'ref-name': string }>;

/** Does nothing if another table has this name now. */
async function changeTag(catalog: Catalog, table: PinnedTable, update: TagUpdate): Promise<void> {
  const { 'table-uuid': uuid } = table.metadata;
  const isCommitted = ({ refs }: TableMetadata) =>
    Object.hasOwn(refs, update['ref-name']) === (update.action === 'set-snapshot-ref');
  await commitWithRetry({
    catalog,
    namespace: table.tenant,
    table: table.name,
    prepare: async (base) => {
      if (base['table-uuid'] !== uuid || isCommitted(base)) return undefined;
      const request = { requirements: [{ type: 'assert-table-uuid' as const, uuid }], updates: [update] };
      return { request, isCommitted, discard: async () => undefined };
    },
  });
}
