// Presents the spans of several tenants as those of one, so that a trace that crosses tenants is evaluated whole.
import type { SpanFile, SpanListing, SpansOfTenant, WholeTable } from '@signaldb/trace-engine';

/** Only the index of a file's own tenant knows its traces. */
type OwnedFile = SpanFile & { readonly owner?: number };

/** Files are still listed only as far as the query gets. The limits are those of the first tenant. */
export function joinTenants(tenants: readonly SpansOfTenant[]): SpansOfTenant {
  const first = tenants[0]!;
  if (tenants.length === 1) return first;
  async function withTraces(files: readonly OwnedFile[], ids: readonly string[]): Promise<SpanFile[]> {
    const byOwner = [...Map.groupBy(files, ({ owner = -1 }) => owner)];
    const found = await Promise.all(byOwner.map(([owner, own]) => tenants[owner]?.withTraces?.(own, ids) ?? own));
    const kept = new Set(found.flat());
    return files.filter((file) => kept.has(file));
  }
  return {
    groups: tenants.flatMap(({ groups }) => groups),
    files: tenants.flatMap(({ files = [] }, owner) => owned(files, owner)),
    listing: tenants.some(({ listing }) => listing) ? joinListings(tenants.map(({ listing }) => listing)) : undefined,
    rollUps: tenants.flatMap(({ rollUps = [] }) => rollUps),
    lookAroundNs: tenants.find(({ lookAroundNs }) => lookAroundNs !== undefined)?.lookAroundNs,
    wholeTable: joinTables(tenants.flatMap(({ wholeTable }) => wholeTable ?? [])),
    withTraces: tenants.some((tenant) => tenant.withTraces) ? withTraces : undefined,
    placesCache: first.placesCache,
    traceLimit: first.traceLimit,
  };
}

/** The limits are those of a large table, if there is one. */
function joinTables(tables: readonly WholeTable[]): WholeTable | undefined {
  const largest = tables.find(({ isSmall }) => !isSmall) ?? tables[0];
  const filesWith: WholeTable['filesWith'] = async (ids) =>
    (await Promise.all(tables.map((table) => table.filesWith(ids)))).flat();
  return largest && { ...largest, filesWith };
}

const owned = (files: readonly SpanFile[], owner: number): OwnedFile[] => files.map((file) => ({ ...file, owner }));

const joinListings = (listings: readonly (SpanListing | undefined)[]): SpanListing => ({
  manifests: listings.flatMap(
    (listing, owner) =>
      listing?.manifests.map((one) => ({ ...one, files: async () => owned(await one.files(), owner) })) ?? [],
  ),
  runningIn: async (times) => (await Promise.all(listings.map((one) => one?.runningIn(times) ?? []))).flatMap(owned),
});
