// The row groups that a query reads, and their indexes.
import type { RowGroup } from '@signaldb/columns';
import type { TimeSlice } from '@signaldb/query-kit';
import { buildIndex, sourcePaths } from '../series-index/build-index.ts';
import { bytesOfSummary, type GroupIndex, type GroupSummary } from '../series-index/group-index.ts';
import type { StoredIndex } from '../series-index/index-file.ts';

/** Rows of a table of metrics. */
export interface PointGroup {
  readonly table: string;
  /** It has at least one row. */
  readonly rows: RowGroup;
  /** Its part of the file's series index. Without it, the index is built from the columns. */
  readonly stored?: StoredIndex | undefined;
}

/** Unix times in milliseconds. Both ends are included, and may be infinite. */
export interface Times {
  readonly startMs: number;
  readonly endMs: number;
}

/** The metrics of one tenant at one moment, as one query reads them. */
export interface MetricStore {
  /** All groups that may have rows of these times. Queries are fastest if older groups come first. */
  groups(times: Times): Promise<readonly PointGroup[]>;
  /** The resource attributes that are labels of OTLP's series, by the names of the labels. Default: all. */
  readonly resourceLabels?: ReadonlySet<string> | undefined;
  /** Whether the name of the instrumentation scope is a label of OTLP's series. */
  readonly hasScopeLabel?: boolean | undefined;
  /** Series that differ only in these labels are copies from replicas of one server, and are merged. */
  readonly replicaLabels?: readonly string[] | undefined;
  /** Whether a counter gets a sample with the value 0 at its start time. */
  readonly usesStartTimes?: boolean | undefined;
  /** The number of samples that may be in memory at one time. */
  readonly samplesMax: number;
  readonly slice: TimeSlice;
  readonly signal?: AbortSignal | undefined;
}

const indexKey = 'series index';
const summaryKey = 'series summary';
/** The number of groups that are fetched ahead, so that requests to the object store overlap. */
const aheadMax = 8;

/** The summary of a group, if it is known without reading. It usually stays in the cache longer than the index. */
const knownSummary = ({ stored, rows }: PointGroup): GroupSummary | undefined =>
  stored?.summary ?? rows.known<GroupSummary>(summaryKey)?.value;

/** Fetches what the index of a group needs. The returned function builds it, unless another query has done that. */
async function fetchIndex({ table, rows, stored }: PointGroup, signal?: AbortSignal): Promise<() => GroupIndex> {
  const known = rows.known<GroupIndex>(indexKey);
  if (known) return () => known.value;
  const loaded = await stored?.load();
  const columns = loaded ? undefined : await rows.read(sourcePaths(table, rows), signal);
  return () =>
    rows.derived(indexKey, () => {
      const value = loaded ?? buildIndex(table, columns!, rows.rows);
      if (!loaded) rows.derived(summaryKey, () => ({ value: value.summary, bytes: bytesOfSummary(value.summary) }));
      return { value, bytes: value.bytes };
    });
}

/** The index of a group. */
export const indexOf = async (group: PointGroup, signal?: AbortSignal): Promise<GroupIndex> =>
  (await fetchIndex(group, signal))();

/** Calls `use` for each item in order. Meanwhile, `fetch` runs for the next items. */
export async function fetchAhead<Item, Fetched>(
  { slice }: Pick<MetricStore, 'slice'>,
  items: readonly Item[],
  fetch: (item: Item) => Promise<Fetched>,
  use: (item: Item, fetched: Fetched) => void,
): Promise<void> {
  const pending: Promise<Fetched>[] = [];
  for (let i = 0, next = 0; i < items.length; i++) {
    for (; next < items.length && next <= i + aheadMax; next++) {
      const fetching = fetch(items[next]!);
      // A failure is reported when it is this item's turn.
      fetching.catch(() => {});
      pending.push(fetching);
    }
    use(items[i]!, await pending.shift()!);
    await slice.pause();
  }
}

export const overlaps = ({ minTimeMs, maxTimeMs }: GroupSummary, { startMs, endMs }: Times): boolean =>
  minTimeMs <= endMs && maxTimeMs >= startMs;

/**
 * Visits the indexes of the groups that have rows of these times.
 * @param needsIndex decides by a group's summary. It may be called twice for a group
 */
export async function visitIndexes(
  store: MetricStore,
  times: Times,
  needsIndex: (summary: GroupSummary) => boolean,
  visit: (index: GroupIndex, group: PointGroup) => void,
): Promise<void> {
  const isNeeded = (summary: GroupSummary | undefined) => !summary || (overlaps(summary, times) && needsIndex(summary));
  const groups = (await store.groups(times)).filter((group) => isNeeded(knownSummary(group)));
  await fetchAhead(
    store,
    groups,
    (group) => fetchIndex(group, store.signal),
    (group, build) => {
      const index = build();
      if (isNeeded(index.summary)) visit(index, group);
    },
  );
}
