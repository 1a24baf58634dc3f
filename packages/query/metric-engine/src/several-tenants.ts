// Queries and lists over the series of several tenants, as in Mimir: each series has the label `__tenant_id__`.
import { compareLabels, type Labels, labelValue, type Matcher, type SeriesSource, withLabel } from '@signaldb/promql';
import { listExemplars, type SeriesExemplars } from './exemplars.ts';
import { checkSize, type Listing, listLabelNames, listLabelValues, listSeries } from './lists.ts';
import type { MetricStore } from './select/point-groups.ts';
import { seriesSourceOf } from './series-source.ts';

const tenantLabel = '__tenant_id__';
/** The name under which a stored label `__tenant_id__` is shown. */
const storedLabel = `original_${tenantLabel}`;

/** The stores of a query, by tenant. With a single one, all functions here leave its series as they are. */
export type TenantStores = ReadonlyMap<string, MetricStore>;

const storedName = (name: string) => (name === storedLabel ? tenantLabel : name);

function shownLabels(labels: Labels, tenant: string): Labels {
  const stored = labelValue(labels, tenantLabel);
  return withLabel(stored ? withLabel(labels, storedLabel, stored) : labels, tenantLabel, tenant);
}

/** The matchers for a tenant's store. Undefined if they exclude the tenant. */
function matchersFor(tenant: string, matchers: readonly Matcher[]): Matcher[] | undefined {
  if (matchers.some(({ name, matches }) => name === tenantLabel && !matches(tenant))) return undefined;
  return matchers.filter(({ name }) => name !== tenantLabel).map((one) => ({ ...one, name: storedName(one.name) }));
}

const onlyStore = (stores: TenantStores) => (stores.size === 1 ? [...stores.values()][0] : undefined);

/** The series of some tenants, for one PromQL query. */
export function sourceOfTenants(stores: TenantStores): SeriesSource {
  const only = onlyStore(stores);
  if (only) return seriesSourceOf(only);
  return {
    async *select(selection) {
      for (const [tenant, store] of stores) {
        const matchers = matchersFor(tenant, selection.matchers);
        if (!matchers) continue;
        const usedLabels = selection.usedLabels?.map(storedName);
        for await (const batch of seriesSourceOf(store).select({ ...selection, matchers, usedLabels }))
          yield batch.map((series) => ({ ...series, labels: shownLabels(series.labels, tenant) }));
      }
    },
    async walk(walk) {
      // Tenants without segments mustn't keep the others from using theirs.
      let isBegun = false;
      const segmentsOf = ({ rollUps }: MetricStore) => rollUps?.segments.length ?? 0;
      for (const [tenant, store] of [...stores].sort(([, a], [, b]) => segmentsOf(b) - segmentsOf(a))) {
        const matchers = matchersFor(tenant, walk.matchers);
        if (!matchers) continue;
        const usedLabels = walk.usedLabels?.map(storedName);
        const groupOf = (labels: Labels) => walk.groupOf(shownLabels(labels, tenant));
        if (
          !(await seriesSourceOf(store).walk!({
            ...walk,
            matchers,
            usedLabels,
            groupOf,
            isPreferred: walk.isPreferred || isBegun,
          }))
        )
          return false;
        isBegun = true;
      }
      return true;
    },
  };
}

/** Concatenates the lists of the tenants that the selectors don't exclude. */
async function listAll<T>(
  stores: TenantStores,
  listing: Listing,
  list: (store: MetricStore, own: Listing, tenant: string) => Promise<T[]>,
): Promise<T[]> {
  let all: T[] = [];
  for (const [tenant, store] of stores) {
    const selectors = listing.selectors.map((matchers) => matchersFor(tenant, matchers)).filter((one) => !!one);
    if (selectors.length > 0 || listing.selectors.length === 0)
      all = all.concat(await list(store, { ...listing, selectors }, tenant));
    checkSize(all.length, listing, 'entries');
  }
  return all;
}

const distinct = (strings: readonly string[]) => [...new Set(strings)].sort();

/** See `listSeries`. */
export async function seriesOfTenants(stores: TenantStores, listing: Listing, limit?: number): Promise<Labels[]> {
  const only = onlyStore(stores);
  if (only) return listSeries(only, listing, limit);
  const all = await listAll(stores, listing, async (store, own, tenant) =>
    (await listSeries(store, own, limit)).map((labels) => shownLabels(labels, tenant)),
  );
  return all.sort(compareLabels);
}

/** See `listLabelNames`. */
export async function labelNamesOfTenants(stores: TenantStores, listing: Listing): Promise<string[]> {
  const only = onlyStore(stores);
  if (only) return listLabelNames(only, listing);
  const stored = await listAll(stores, listing, listLabelNames);
  const shown = stored.map((name) => (name === tenantLabel ? storedLabel : name));
  return distinct(shown.length > 0 ? [tenantLabel, ...shown] : []);
}

/** See `listLabelValues`. */
export async function labelValuesOfTenants(stores: TenantStores, listing: Listing, label: string): Promise<string[]> {
  const only = onlyStore(stores);
  if (only) return listLabelValues(only, listing, label);
  const values = await listAll(stores, listing, async (store, own, tenant) => {
    if (label !== tenantLabel) return listLabelValues(store, own, storedName(label));
    return (await listLabelValues(store, own, '__name__')).length > 0 ? [tenant] : [];
  });
  return distinct(values);
}

/** See `listExemplars`. */
export function exemplarsOfTenants(stores: TenantStores, listing: Listing): Promise<SeriesExemplars[]> {
  const only = onlyStore(stores);
  if (only) return listExemplars(only, listing);
  return listAll(stores, listing, async (store, own, tenant) =>
    (await listExemplars(store, own)).map((series) => ({ ...series, labels: shownLabels(series.labels, tenant) })),
  );
}
