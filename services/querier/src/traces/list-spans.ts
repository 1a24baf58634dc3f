// Decides which of a tenant's files a query of traces lists, and where it looks for the rest of a trace.

import { allTime, nsPerMs, overlaps, type TimeRange, widen } from '@signaldb/query-kit/time';
import {
  extentOfFile,
  type SpanFile,
  type SpanListing,
  type SpansOfTenant,
  type WholeTable,
} from '@signaldb/trace-engine';
import { isCommitted, type TableFile } from '../files/table-file.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';
import { filesIn, type LazyFiles } from '../tables/lazy-files.ts';
import type { QueryContext } from './context.ts';
import { longSpanTimes, withoutEndedFiles } from './long-spans.ts';
import type { ListedSpanFile } from './span-groups.ts';
import { openRollUps, type WantedHours } from './span-roll-ups.ts';
import { TraceIndex } from './trace-index.ts';

export interface ListOptions {
  readonly times: TimeRange;
  /** The top-level columns that the query reads. All if absent. */
  readonly columns?: readonly string[] | undefined;
  /** A metrics query needs all its files at once, but none with spans that started long before its times. */
  readonly isMetrics?: boolean;
  /** If set, roll-ups take the place of these hours' files. */
  readonly rolledUp?: WantedHours | undefined;
  /** If set, the query needs no spans of other traces. */
  readonly traceIds?: readonly string[] | undefined;
}

/** A tenant's spans, before the uncommitted ones are opened. */
export interface ListedSpans {
  /** The files and batches that have been listed so far. */
  readonly files: readonly TableFile[];
  open(): Promise<SpansOfTenant>;
}

interface Size {
  readonly files: number;
  readonly rows: number;
}

/** In such a table, the rest of a trace is found at any time. That takes one round of small requests. */
const tinyTable: Size = { files: 16, rows: 100_000 };
/** If a query lists no more than this, the rest of a trace is looked for in all that it lists. */
const smallListing: Size = { files: 300, rows: 2_500_000 };
/** If the manifests of a query's times have more files, they are read only as far as the query gets. */
const listedAtOnceMax = 1024;

/** In a large table, each look-up of a trace costs a request for each day. */
const rootlessMax = { small: 4096, large: 32 };
/** In a large table, traces that began less than this time ago aren't looked up. */
const runningMs = 60_000;

const fits = (size: Size, limit: Size): boolean => size.files <= limit.files && size.rows <= limit.rows;

const sizeOf = ({ files, manifests }: LazyFiles): Size => ({
  files: manifests.reduce((sum, { fileCount }) => sum + fileCount, files.filter(isCommitted).length),
  rows: [...files, ...manifests].reduce((sum, { rows }) => sum + rows, 0),
});

/** Whether the rest of a trace is looked for in the whole table. */
export const isTiny = (table: LazyFiles): boolean => fits(sizeOf(table), tinyTable);

/** How far from a span the rest of its trace is looked for. */
export const lookAroundOf = ({ config }: QueryContext): bigint => BigInt(config.traceLookAroundMs) * nsPerMs;

/** @param tables listed lazily, for all times */
export async function listSpans(
  context: QueryContext,
  tables: TenantTables,
  options: ListOptions,
): Promise<ListedSpans> {
  const { times, columns, isMetrics, traceIds, rolledUp } = options;
  const whole = tables.tables.get('traces')!;
  const index = new TraceIndex(context.sideFiles, whole);
  const starts = longSpanTimes(widen(times, lookAroundOf(context)));
  const divided = rolledUp && (await openRollUps(context, tables, rolledUp, times));
  const table: LazyFiles =
    traceIds && index.exists
      ? { files: await filesIn(await index.narrowTo(traceIds, starts), starts), manifests: [] }
      : (divided?.rest ?? whole);
  const around = fits(sizeOf(table), tinyTable) ? allTime : widen(times, lookAroundOf(context));
  const near = table.manifests.filter((manifest) => overlaps(manifest.times, around));
  const isLazy = !isMetrics && sizeOf({ files: [], manifests: near }).files > listedAtOnceMax;
  const files = isMetrics
    ? await filesIn(table, around)
    : await withLongSpans(isLazy ? { files: table.files, manifests: [] } : table, index, around, times);
  const isSmall = !isLazy && fits(sizeOf({ files, manifests: [] }), smallListing);
  const spans = isSmall ? context.fewSpans : context.spans;
  const unopened = (file: TableFile) => spans.unopened(tables, file);
  return {
    files,
    open: async () => ({
      groups: await spans.open(
        tables,
        files.filter((file) => !isCommitted(file)),
        columns,
      ),
      files: (isLazy ? table.files : files).filter(isCommitted).map(unopened),
      listing: isLazy ? listingOf(table, index, unopened) : undefined,
      rollUps: divided?.rollUps,
      lookAroundNs: isSmall ? undefined : lookAroundOf(context),
      wholeTable: isSmall && table === whole && isTiny(whole) ? undefined : wholeTableOf(whole, index, files, unopened),
      withTraces: index.exists ? (some, ids) => withTraces(index, some, ids) : undefined,
      placesCache: context.placesCache,
    }),
  };
}

/** @param listed the uncommitted ones among them are open */
function wholeTableOf(
  table: LazyFiles,
  index: TraceIndex,
  listed: readonly TableFile[],
  unopened: (file: TableFile) => SpanFile,
): WholeTable {
  const isSmall = fits(sizeOf(table), smallListing);
  return {
    isSmall,
    tracesMax: isSmall ? rootlessMax.small : rootlessMax.large,
    beganBeforeNs: isSmall ? undefined : BigInt(Date.now() - runningMs) * nsPerMs,
    async filesWith(ids) {
      const open = new Set(listed.filter((file) => !isCommitted(file)));
      const narrowed = ids && index.exists ? await index.narrowTo(ids, allTime) : table;
      return (await filesIn(narrowed, allTime)).filter((file) => !open.has(file)).map(unopened);
    },
  };
}

/** The files of `around`, and earlier ones from the start of the first span that may be running within the times. */
async function withLongSpans(table: LazyFiles, index: TraceIndex, around: TimeRange, times: TimeRange) {
  const [running] = await Promise.all([
    filesRunningIn(table, index, { min: times.min, max: around.max }),
    filesIn(table, around),
  ]);
  const starts = running.filter(isCommitted).map((file) => file.times.min ?? around.min);
  const min = starts.reduce((a, b) => (a !== undefined && b! < a ? b : a), around.min);
  const manifests = table.manifests.filter((manifest) => overlaps(manifest.times, { min }));
  return withoutEndedFiles(await filesIn({ files: table.files, manifests }, longSpanTimes(around)), around, times);
}

async function filesRunningIn(table: LazyFiles, index: TraceIndex, times: TimeRange): Promise<TableFile[]> {
  const starts = longSpanTimes(times);
  const manifests = table.manifests.filter((manifest) => overlaps(manifest.times, starts));
  const files = await filesIn(await index.notEndedAt({ files: table.files, manifests }, times.min), starts);
  return files.filter((file) => overlaps(extentOfFile(file), times));
}

const listingOf = (
  { manifests }: LazyFiles,
  index: TraceIndex,
  unopened: (file: TableFile) => SpanFile,
): SpanListing => ({
  manifests: manifests.map((one) => ({ ...one, files: async () => (await one.files()).map(unopened) })),
  runningIn: async (times) => (await filesRunningIn({ files: [], manifests }, index, times)).map(unopened),
});

async function withTraces(index: TraceIndex, files: readonly SpanFile[], ids: readonly string[]): Promise<SpanFile[]> {
  const isListed = (file: SpanFile): file is ListedSpanFile => 'listed' in file;
  const kept = new Set(
    await index.withTraces(
      files.filter(isListed).map(({ listed }) => listed),
      ids,
    ),
  );
  return files.filter((file) => !isListed(file) || kept.has(file.listed));
}
