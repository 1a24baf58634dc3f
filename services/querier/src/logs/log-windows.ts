// Opens the files of logs window by window, so that a query holds the footers of a few hundred files however long its
// range is, and a search opens none beyond its last result.
import {
  idSearchOf,
  type LogGroup,
  type LogWindow,
  type LogWindows,
  type Plan,
  type WindowRequest,
  withTenantLabel,
} from '@signaldb/log-engine';
import { selectorOf } from '@signaldb/log-engine/selector';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { isRemoteBatch } from '../files/read-batches.ts';
import { isCommitted, type TableFile } from '../files/table-file.ts';
import { allGroups, type ScanContext, type TenantTables } from '../row-groups/scan-tables.ts';
import { type TimeWindow, timeWindows } from '../tables/lazy-files.ts';
import { logOpener } from './log-groups.ts';
import { isLongRange, LogIndex } from './log-index.ts';

const [filesOfFirstSearch, filesMax] = [32, 256];
/** A footer grows with the row groups, of which a file has more with more rows, and with more merged hours. */
const [rowsPerWeight, nsPerWeight, weightMax] = [500_000, 8 * 3600e9, 8];

function weightOf({ source, rows, times: { min = 0n, max = min } }: TableFile): number {
  if (source.kind !== 'object') return 0;
  return Math.min(weightMax, 1 + rows / rowsPerWeight + Number(max - min) / nsPerWeight);
}

/** Fewer bytes are copied whole, because all selectors then share one copy. */
const copiedBytesMax = 4 << 20;

/**
 * Returns a function that opens the uncommitted rows of some times, each file and batch once for each selector. In a
 * flood, the writers apply the selector, so that other queries don't copy the flood.
 */
function uncommittedRows(context: ScanContext, { tenant, tables, open }: TenantTables, mayNarrow: boolean) {
  const all = tables.get('logs')!.files;
  const isMuch = all.filter(isRemoteBatch).reduce((sum, { bytes }) => sum + bytes, 0) > copiedBytesMax;
  const bySelector = new Map<string, Map<TableFile, Promise<ReadonlyMap<TableFile, readonly LogGroup[]>>>>();
  return async (times: TimeRange, plan: Plan): Promise<LogGroup[]> => {
    const selector = isMuch && mayNarrow ? selectorOf(plan) : [];
    const key = JSON.stringify(selector);
    const opened = bySelector.get(key) ?? bySelector.set(key, new Map()).get(key)!;
    const files = all.filter((file) => overlaps(file.times, times));
    const missing = files.filter((file) => !opened.has(file));
    const opening = open(logOpener(context, tenant, selector.length > 0 ? { selector } : {}), missing);
    for (const file of missing) opened.set(file, opening);
    return (await Promise.all(files.map(async (file) => (await opened.get(file)!).get(file)!))).flat();
  };
}

async function* fileWindows(indexes: readonly LogIndex[], request: WindowRequest): AsyncGenerator<TimeWindow> {
  const { direction, plan, mayEndEarly } = request;
  const options = { direction, filesFirst: mayEndEarly ? filesOfFirstSearch : filesMax, filesMax, weightOf };
  let { times } = request;
  // Most searches end in their first window, so that doesn't wait for the index.
  if (mayEndEarly && isLongRange(times)) {
    // Most ids are rare, so a search for one relies on the index sooner.
    if (idSearchOf(plan)) options.filesFirst /= 4;
    const first: TimeWindow = (
      await timeWindows(
        indexes.map(({ table }) => table),
        times,
        options,
      ).next()
    ).value;
    yield first;
    times =
      direction === 'backward' ? { ...times, max: first.times.min - 1n } : { ...times, min: first.times.max + 1n };
    if (times.min > times.max) return;
    options.filesFirst = 4 * filesOfFirstSearch;
  }
  yield* timeWindows(
    await Promise.all(indexes.map((index) => index.filesToOpen({ ...request, times }))),
    times,
    options,
  );
}

/**
 * The lines in the lazy listings of some tenants. If there are several, each line has its tenant as a label.
 * @param isRetry fetches the batches whole, because they may be gone again when a second selector's turn comes
 */
export function logWindows(
  context: ScanContext,
  tenants: readonly TenantTables[],
  { isRetry = false } = {},
): LogWindows {
  const indexes = tenants.map((logs) => new LogIndex(context, logs, { hasTenantLabel: tenants.length > 1 }));
  const uncommitted = tenants.map((tenant) => uncommittedRows(context, tenant, !isRetry));
  const labelled = (group: LogGroup, tenant: string): LogGroup =>
    tenants.length > 1
      ? { ...group, key: `${group.key} with tenant`, rows: withTenantLabel(group.rows, tenant), summary: undefined }
      : group;

  return async function* (request) {
    const { times, plan, mayEndEarly } = request;
    // Writers keep these rows only for a short time, so they can't wait for their window. That gets any failure.
    for (const open of uncommitted) open(times, plan).catch(() => {});
    const walk = fileWindows(indexes, request);
    async function openNext(): Promise<LogWindow | undefined> {
      const next = await walk.next();
      if (next.done) return undefined;
      const opened = tenants.map(async ({ tenant, open }, i) => {
        const committed = next.value.files[i]!.filter(isCommitted);
        const groups = await Promise.all([
          uncommitted[i]!(next.value.times, plan),
          open(logOpener(context, tenant, { needed: plan.textNeeds }), committed).then(allGroups),
        ]);
        return groups.flat().map((group) => labelled(group, tenant));
      });
      return { times: next.value.times, groups: (await Promise.all(opened)).flat() };
    }
    for (let window = await openNext(), count = 1; window; count++) {
      const ahead = mayEndEarly && count <= 2 ? undefined : openNext();
      // The query gets a failure when it reaches the window.
      ahead?.catch(() => {});
      yield window;
      window = await (ahead ?? openNext());
    }
  };
}
