// Takes lines and bytes from the summaries of row groups. A group is left to a scan if its summary lacks a label that the
// query uses, if it can't be divided among the query's buckets, or if it has duplicates.

import { hasOnlyFields, namesInFilter } from '@signaldb/logql';
import type { BoundedRange } from '@signaldb/query-kit/time';
import type { Duplicates } from '../select/duplicates.ts';
import { isDecidedByStreams } from '../select/filters/search-clauses.ts';
import type { LogGroup } from '../select/log-group.ts';
import { type LogSummary, summarizedMetadata, type Unit, unitsNs } from '../select/log-summary.ts';
import { openAhead } from '../select/open-ahead.ts';
import type { Plan } from '../select/plan.ts';
import { firstRows } from '../select/rows.ts';
import type { Run } from '../select/run.ts';
import type { Segments } from '../select/segments.ts';
import { partsIn } from '../select/select-rows.ts';
import type { StreamTable } from '../select/streams/stream-table.ts';
import { rowsOfStreams, type Selection, selectStreams, streamsWithin } from '../select/streams/summarized-streams.ts';
import { addCells, addRows, addTotals, levelsOf, type SelectedGroup } from './add-lines.ts';
import { Adders, type LabelQuery } from './adders.ts';

/** A query that only lists the labels that have lines in a range. */
export interface StreamList {
  readonly times: BoundedRange;
  /** Takes streams with such lines in place of `open`. */
  addStreams(table: StreamTable, streams: Uint32Array): void;
}

export interface SummaryQuery extends LabelQuery {
  /** It must have no stage that reads lines. */
  readonly plan: Plan;
  /** If false, the bytes of lines aren't decoded, and count as 0. */
  readonly needsBytes?: boolean;
  readonly list?: StreamList | undefined;
  /** Finds the duplicates to leave out. If it is undefined, duplicates are counted too. */
  readonly duplicates?: Duplicates | undefined;
  /** The number of the step or segment that has all of a range, or -1 if none has any of it. Otherwise undefined. */
  bucketOf(range: BoundedRange): number | undefined;
  /** The buckets of a metric query. */
  readonly segments?: Pick<Segments, 'range' | 'forEachRun'>;
}

/** Summaries are fetched for this many row groups at a time. */
const groupsAtOnce = 256;

/** Adds the lines of a group, and returns their number. */
type Add = (adders: Adders) => number;

interface Fetched {
  readonly selection: Selection;
  /** Reads the columns that it needs, if any. */
  open(): Add | Promise<Add>;
}

/** The labels that a query reads. Undefined if it needs lines. */
export function summarizedNames({ plan, names }: SummaryQuery): Set<string> | undefined {
  if (plan.lineFilters.length > 0 || !plan.clauses.every(hasOnlyFields)) return undefined;
  return new Set([...names, ...plan.conditions.flatMap(namesInFilter)]);
}

/** Adds the counts from the summaries of these groups. Returns the groups that still have to be scanned. */
export async function addSummaries(all: readonly LogGroup[], query: SummaryQuery, run: Run): Promise<LogGroup[]> {
  const names = summarizedNames(query);
  if (!names) return [...all];
  const adders = new Adders(query);
  const rest: LogGroup[] = [];
  for (let from = 0; from < all.length; from += groupsAtOnce) {
    const groups = all.slice(from, from + groupsAtOnce);
    const fetched = new Map(
      await Promise.all(groups.map(async (own) => [own, await fetchSummary(own, names, query, run)] as const)),
    );
    const open = async (group: LogGroup) => {
      const own = fetched.get(group);
      return own && !(await query.duplicates?.of(group))?.length ? own.open() : undefined;
    };
    const selected = groups.filter((group) => fetched.get(group)?.selection.streams.length !== 0);
    for await (const [group, add] of openAhead(selected, { open, costOf: (group) => group })) {
      if (add) {
        run.stats.groupsRead++;
        run.stats.lines += add(adders);
      } else rest.push(group);
      await run.pause();
    }
  }
  return rest;
}

/** With a suffix, a name stands for metadata that clashes with a stream label. */
export const readsLevels = (names: ReadonlySet<string>): boolean =>
  [...names].some((name) => summarizedMetadata.some((own) => name.startsWith(own)));

/** Chooses the cheapest way to add a group's lines. Undefined if the group has to be scanned. */
async function fetchSummary(
  group: LogGroup,
  names: ReadonlySet<string>,
  query: SummaryQuery,
  run: Run,
): Promise<Fetched | undefined> {
  const { list, needsBytes = true, segments } = query;
  const summary = await group.summary?.();
  if (!summary || summary.info.otherNames.some((name) => names.has(name))) return undefined;
  const needsLevels = readsLevels(names);
  const whole = query.bucketOf(group.times);
  const byUnit = coarsestUnit(group.times, summary, query);
  const mayUseTotals = !needsLevels && (whole !== undefined || list !== undefined);
  const mayUseRows = segments !== undefined && !needsBytes && group.isByStream && summary.has('rows');
  const selection = (byUnit || mayUseTotals || mayUseRows) && (await selectStreams(summary, query.plan.conditions));
  if (!selection || !query.plan.clauses.every((clause) => isDecidedByStreams(clause, selection))) return undefined;
  if (selection.streams.length === 0 || whole === -1) return listOf(selection, firstRows(0));
  const selected = { ...selection, group, needsBytes, needsLevels };
  if (mayUseTotals && list) {
    const streams = whole === undefined ? streamsWithLines(selection, list.times) : selection.streams;
    if (streams) return listOf(selection, streams, list);
  } else if (mayUseTotals && selection.table.part.has('lines'))
    return { selection, open: () => (adders) => addTotals(selected, whole!, adders.of(selected)) };
  if (!byUnit) return mayUseRows ? fetchRows(selected, segments, run) : undefined;
  const cells = await summary.read(byUnit.unit);
  return cells && { selection, open: () => (adders) => addCells(selected, cells, byUnit.buckets, adders.of(selected)) };
}

/** Shows the labels of some streams to the query, and adds no lines. */
function listOf(selection: Selection, streams: Uint32Array, list?: StreamList): Fetched {
  const add: Add = () => {
    list?.addStreams(selection.table, streams);
    return 0;
  };
  return { selection: { ...selection, streams }, open: () => add };
}

/** The summary has the stream and the levels of each row, so only the column `time` is read. */
async function fetchRows(selected: SelectedGroup, segments: NonNullable<SummaryQuery['segments']>, run: Run) {
  const { group, summary, needsLevels } = selected;
  const part = needsLevels ? await summary.read('rows') : undefined;
  if (needsLevels && !part) return undefined;
  async function open(): Promise<Add> {
    const { ranges } = (await rowsOfStreams(selected, streamsWithin(selected, segments.range)))!;
    const parts = partsIn({ slice: group.rows, first: 0, rows: firstRows(group.rows.rows) }, ranges);
    const slices = await Promise.all(
      parts.map(async ({ slice, first }) => ({ first, rows: slice.rows, times: await run.timesOf(slice) })),
    );
    return (adders) => addRows(selected, { slices, segments, levels: part && levelsOf(part) }, adders.of(selected));
  }
  return { selection: selected, open };
}

/** The selected streams that have lines in a range. Undefined if their first and last times leave that open. */
function streamsWithLines({ table: { part, baseUs }, streams }: Selection, range: BoundedRange) {
  const [min, max] = [Number(range.min / 1000n) - baseUs, Number(range.max / 1000n) - baseUs];
  const [firsts, lasts] = [part.numbers('firsts'), part.numbers('lasts')];
  // The times are rounded down, so a line in the microsecond of an end may be on either side of it.
  const isInside = (time: number) => time > min && time < max;
  const near = streams.filter((stream) => firsts[stream]! <= max && lasts[stream]! >= min);
  return near.every((stream) => isInside(firsts[stream]!) || isInside(lasts[stream]!)) ? near : undefined;
}

/** The longest unit whose cells can serve a query. */
function coarsestUnit(times: BoundedRange, summary: LogSummary, query: SummaryQuery) {
  for (const unit of ['hours', 'minutes'] satisfies Unit[]) {
    const buckets = summary.has(unit) && bucketsOf(times, BigInt(summary.info.baseNs), unitsNs[unit], query);
    if (buckets) return { unit, buckets };
  }
  return undefined;
}

/** The buckets of whole slots, by their base and unit. The row groups of a sorted day have the same 2,880 slots. */
const slotBuckets = new WeakMap<SummaryQuery, Map<string, (number | undefined)[]>>();

/** The bucket of each slot from a base on, or -1 outside the times. Undefined if a slot isn't within one bucket. */
export function bucketsOf(
  times: BoundedRange,
  baseNs: bigint,
  unitNs: bigint,
  query: SummaryQuery,
): Int32Array | undefined {
  const slotOf = (ns: bigint) => 2 * Number((ns - baseNs) / unitNs) + Number((ns - baseNs) % unitNs > 0n);
  const startOf = (slot: number) => baseNs + BigInt(slot >> 1) * unitNs + BigInt(slot & 1);
  const [first, last] = [Math.max(0, slotOf(times.min)), slotOf(times.max)];
  const whole = query.bucketOf(times);
  const buckets = new Int32Array((last | 1) + 1).fill(-1);
  if (whole !== undefined) return buckets.fill(whole, first, last + 1);
  const ofQuery = slotBuckets.get(query) ?? slotBuckets.set(query, new Map()).get(query)!;
  const key = `${baseNs} ${unitNs}`;
  const known = ofQuery.get(key) ?? ofQuery.set(key, []).get(key)!;
  for (let slot = first; slot <= last; slot++) {
    const bucket =
      known[slot] ??
      query.bucketOf({
        min: slot === first ? times.min : startOf(slot),
        max: slot === last ? times.max : startOf(slot + 1) - 1n,
      });
    if (bucket === undefined) return undefined;
    if (slot !== first && slot !== last) known[slot] = bucket;
    buckets[slot] = bucket;
  }
  return buckets;
}
