// Decides which roll-ups serve a metrics function, and adds them a few pages at a time. The others are replaced by their files.
import { readAhead, rowsIn, taskOf } from '@signaldb/query-kit';
import { overlaps } from '@signaldb/query-kit/time';
import { type Metrics, stepOf } from '@signaldb/traceql';
import { daySeconds, hourNs, intervalOf, isWhole, tickOf, timesOfIntervals } from '../roll-up/intervals.ts';
import { partOf } from '../roll-up/read-roll-up.ts';
import { forFiles } from '../run/span-file.ts';
import type { SpanRollUp } from '../run/span-roll-up.ts';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { type FetchedBlock, fetchBlocks } from '../summary/find-blocks.ts';
import { setsFor } from '../summary/read-summary.ts';
import { outside, scanned } from '../summary/runs.ts';
import { pagesOf, tablesOf } from '../summary/tables.ts';
import type { Aggregation } from './aggregation.ts';
import { startsOfSteps } from './collect.ts';
import { Groups } from './groups.ts';
import { firstPartsOf, measuresOf, type SteppedTable, selectInBlock, type UseOptions } from './use-summaries.ts';

/** A page couldn't be read after others were added. Its roll-up has been replaced, and the aggregation begins again. */
export class LostRollUpError extends Error {}

/** A roll-up with the table and the groups that a function reads. */
export interface UsedRollUp {
  readonly tenant: TenantSpans;
  readonly rollUp: SpanRollUp;
  readonly table: SteppedTable;
  readonly fetched: FetchedBlock;
}

/** Returns the tenant's roll-ups within the steps, after those that the function can't use have been replaced. */
export async function chooseRollUps(
  tenant: TenantSpans,
  options: UseOptions,
  signal: AbortSignal | undefined,
): Promise<UsedRollUp[]> {
  const rollUps = tenant.rollUps.filter(({ times }) => overlaps(times, startsOfSteps(options.steps)));
  const slice = taskOf(signal);
  const used = await forFiles(rollUps, async (rollUp) => {
    const table = chooseTable(rollUp, options);
    if (!table) return undefined;
    const use = { block: rollUp.summary.blocks[0]!, set: table.set, parts: firstPartsOf(table, options.hasExemplars) };
    const [fetched] = await fetchBlocks(rollUp.summary, [use], options, slice);
    return fetched && { tenant, rollUp, table, fetched };
  });
  await tenant.replaceRollUps(rollUps.filter((_, i) => used[i] === undefined));
  return used.filter((one) => one !== undefined);
}

/** The smallest table in which no step ends within an interval. */
function chooseTable(rollUp: SpanRollUp, { metrics, needs, steps, isExact }: UseOptions): SteppedTable | undefined {
  const block = rollUp.summary.blocks[0]!;
  const starts = startsOfSteps(steps);
  for (const table of tablesOf(block, setsFor(rollUp.summary, block, needs), measuresOf[metrics.function])) {
    if (table.seconds === daySeconds && !isWhole(rollUp)) continue;
    const stepOfInterval = Int32Array.from(timesOfIntervals(rollUp, table.seconds), (times) => {
      if (times === undefined || !overlaps(times, starts)) return outside;
      const step = stepOf(steps, times.min);
      return step === stepOf(steps, times.max) && !isExact?.[step] ? step : scanned;
    });
    if (stepOfInterval.includes(scanned)) continue;
    const intervalAt = (ns: number) => intervalOf(tickOf(ns), table.seconds);
    return { ...table, stepOfInterval, baseNs: BigInt(rollUp.baseHour) * hourNs, intervalAt };
  }
  return undefined;
}

/** A page has up to about 300 kB. Those that are added together share a request, and divide no series between them. */
const [pagesAtOnce, pagesAhead] = [8, 64];

interface AddOptions {
  readonly metrics: Metrics;
  /** Whether the present roll-up is the last source of a step. */
  readonly isLast: (step: number) => boolean;
  readonly onAdded: (rollUp: SpanRollUp) => void;
  readonly signal: AbortSignal | undefined;
}

/** Adds roll-ups to an aggregation. @throws LostRollUpError */
export async function addRollUps(
  aggregation: Aggregation,
  all: readonly UsedRollUp[],
  { metrics, isLast, onAdded, signal }: AddOptions,
): Promise<void> {
  const reads = all.flatMap((used) => {
    const pages = pagesOf(used.table, used.fetched.selected);
    if (pages.length === 0) onAdded(used.rollUp);
    const hasSharedGroups = pages.length > 1 && metrics.function === 'quantile_over_time';
    const lastRows = hasSharedGroups ? lastRowsOfGroups(metrics, used.fetched) : undefined;
    return Array.from({ length: Math.ceil(pages.length / pagesAtOnce) }, (_, i) => {
      const end = (i + 1) * pagesAtOnce;
      return { ...used, pages: pages.slice(end - pagesAtOnce, end), lastRows, nextRow: pages[end]?.firstGroup };
    });
  });
  const slice = taskOf(signal);
  const open = ({ rollUp, pages }: (typeof reads)[number]) =>
    Promise.all(pages.map(({ cells }) => partOf(rollUp, cells)));
  const readsAhead = Math.floor(pagesAhead / reads.reduce((most, { pages }) => Math.max(most, pages.length), 1));
  for await (const [read, parts] of readAhead(reads, { open, aheadMax: () => readsAhead })) {
    const { tenant, rollUp, table, fetched, pages, lastRows, nextRow } = read;
    signal?.throwIfAborted();
    if (parts.includes(undefined)) {
      await tenant.replaceRollUps([rollUp]);
      throw new LostRollUpError();
    }
    await slice.pause();
    const named = pages.map(({ cells }, i) => [cells, parts[i]!] as const);
    const spans = selectInBlock(table, { ...fetched, parts: new Map([...fetched.parts, ...named]) }, pages);
    aggregation.addSummarized(
      spans,
      (step, row) => isLast(step) && (nextRow === undefined || lastRows![row]! < nextRow),
    );
    if (nextRow === undefined) onAdded(rollUp);
  }
}

/** For each selected row, the last one with the same labels. A series needs no sketches in memory after that row's page. */
function lastRowsOfGroups({ by }: Metrics, { groups, selected }: FetchedBlock): Uint32Array {
  const rows = rowsIn(selected);
  const numbers = new Groups(by).ofRows(groups, selected, rows);
  const [ofNumber, ofRow] = [new Uint32Array(rows.length), new Uint32Array(groups.rows)];
  for (let i = 0; i < rows.length; i++) ofNumber[numbers[i]!] = rows[i]!;
  for (let i = 0; i < rows.length; i++) ofRow[rows[i]!] = ofNumber[numbers[i]!]!;
  return ofRow;
}
