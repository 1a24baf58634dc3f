// Log queries. The first pass finds the rows, with as few columns and fields as it can. The second pass reads all labels
// of these rows, and runs the whole pipeline on them.

import type { RowGroup } from '@signaldb/columns';
import type { LogEntry, LogQuery } from '@signaldb/logql';
import { textOf } from '@signaldb/query-kit';
import { type BoundedRange, intersection, type TimeRange } from '@signaldb/query-kit/time';
import type { Lines } from '../labels/index.ts';
import { Duplicates } from '../select/duplicates.ts';
import { RowFilter } from '../select/filters/row-filter.ts';
import { orderColumnsOf, readOrders } from '../select/line-order.ts';
import type { LogGroup, RunOptions } from '../select/log-group.ts';
import { type Plan, planOf } from '../select/plan.ts';
import type { Selected } from '../select/row-pipeline.ts';
import type { Part } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { type SelectOptions, selectParts } from '../select/select-parts.ts';
import { highOf, lowOf } from '../select/times.ts';
import { rollUpReader } from '../summary/add-roll-ups.ts';
import { addSummaries, type SummaryQuery } from '../summary/add-summaries.ts';
import { FirstRows, type Hit } from './first-rows.ts';
import { bytesOfEntry, readEntries } from './read-entries.ts';

export interface ScanOptions extends RunOptions {
  readonly startNs: bigint;
  /** The first time that isn't included. */
  readonly endNs: bigint;
  /** Skips the search for duplicates. Set it if duplicates can't change the result of the scan. */
  readonly keepsDuplicates?: boolean;
  /** Brings what the caller will read of a slice into the cache. It is called for remote rows. */
  readonly readAhead?: (slice: RowGroup) => Promise<unknown>;
}

export interface SearchOptions extends ScanOptions {
  readonly limit: number;
  readonly direction: 'backward' | 'forward';
  /** Lines that follow the previous line of the answer by less than this are left out. */
  readonly intervalNs?: bigint | undefined;
}

type Search = Pick<SearchOptions, 'limit' | 'direction'> &
  Pick<SelectOptions, 'isLong'> & { readonly range: BoundedRange };

/** With an interval, this many rows are searched at a time. */
const intervalBatch = 5000;

/** A hit keeps the footer of its file in memory, so hits are turned into entries when they are in this many groups. */
const hitGroupsMax = 256;

/** Longer lines are read again for the answer, which counts their memory. */
const keptLineBytesMax = 1024;

function shortLine({ codes, values }: Lines, row: number): string | undefined {
  const code = codes[row]!;
  return values.ends[code]! - values.starts[code]! <= keptLineBytesMax ? textOf(values, code) : undefined;
}

/**
 * A duplicate has the time of its original, so the two are neighbours in the order of time. Most results have no such
 * neighbours, and need no search for duplicates.
 */
async function findRows(query: LogQuery, search: Search, run: Run): Promise<readonly Hit[]> {
  const plan = planOf(query.matchers, query.stages);
  const duplicates = new Duplicates(plan, run);
  const hits = await findFirstRows(plan, { ...search, limit: search.limit + 1 }, undefined, run);
  for (const [i, { timeNs, group, part, row }] of hits.entries()) {
    const isTied = hits[i - 1]?.timeNs === timeNs || hits[i + 1]?.timeNs === timeNs;
    if (isTied && (await duplicates.of(group)).includes(part.first + row))
      return findFirstRows(plan, search, duplicates, run);
  }
  return hits.slice(0, search.limit);
}

async function findFirstRows(
  plan: Plan,
  search: Search,
  duplicates: Duplicates | undefined,
  run: Run,
): Promise<readonly Hit[]> {
  const { range, limit, direction } = search;
  const filter = new RowFilter(plan.stages, run);
  const found = new FirstRows(limit, direction);
  let added = 0;
  const foundShare = () => added / limit;
  const isBackward = direction === 'backward';
  const bound = () => found.cutoffNs ?? (isBackward ? range.min : range.max);
  const remaining = () => (isBackward ? { ...range, min: bound() } : { ...range, max: bound() });
  let part: (Hit['part'] & { readonly orderOf: (row: number) => Hit['order'] }) | undefined;
  const readAhead = async ({ isRemote }: LogGroup, slice: RowGroup) =>
    isRemote && Promise.all([slice.read(orderColumnsOf(slice), run.signal), filter.readAhead(slice)]);
  const select = { plan, range: remaining, direction, readsLines: filter.readsLines, duplicates, readAhead };
  for await (const selected of selectParts({ ...select, narrowsRange: true, isLong: search.isLong, foundShare }, run)) {
    const { group, slice, first, rows, lines } = selected;
    if (part?.slice !== slice) part = { slice, first, orderOf: await readOrders(group, selected, run) };
    const { codes, longs, words } = await run.timesOf(slice);
    const passes = await filter.open(selected);
    await run.inChunks(rows.length, filter.chunkMax, (from, to) => {
      let [high, low] = [highOf(bound()), lowOf(bound())];
      for (let i = from; i < to; i++) {
        // Rows are mostly in the order of their times, so this order soon gives a cutoff that excludes the others.
        const position = isBackward ? rows.length - 1 - i : i;
        const row = rows[position]!;
        const code = codes[row]!;
        const distance = words[2 * code + 1]! - high || (words[2 * code]! >>> 0) - low;
        if ((isBackward ? distance < 0 : distance > 0) || !passes(position)) continue;
        added++;
        const line = lines && shortLine(lines, row);
        if (found.add({ timeNs: longs[code]!, order: part!.orderOf(row), group, part: part!, row, line }))
          [high, low] = [highOf(bound()), lowOf(bound())];
      }
    });
    found.updateCutoff();
  }
  return found.sorted();
}

async function findSpacedRows(query: LogQuery, search: Search, intervalNs: bigint, run: Run): Promise<readonly Hit[]> {
  const kept: Hit[] = [];
  let { min, max } = search.range;
  while (kept.length < search.limit && min <= max) {
    const hits = await findRows(query, { ...search, limit: intervalBatch, range: { min, max } }, run);
    for (const hit of hits) {
      if (hit.timeNs < min || hit.timeNs > max) continue;
      kept.push(hit);
      if (search.direction === 'backward') max = hit.timeNs - intervalNs;
      else min = hit.timeNs + intervalNs;
    }
    if (hits.length < intervalBatch) break;
  }
  return kept.slice(0, search.limit);
}

/**
 * Answers a log query with the newest lines, or for the direction `forward` the oldest, in that order.
 * @throws QueryError if it exceeds a limit
 */
export async function searchLogs(query: LogQuery, options: SearchOptions): Promise<LogEntry[]> {
  const { startNs, endNs, limit, direction, intervalNs = 0n } = options;
  const run = new Run(options);
  if (limit <= 0) return [];
  const request = {
    times: { min: startNs, max: endNs - 1n },
    direction,
    plan: planOf(query.matchers, query.stages),
  };
  let entries: LogEntry[] = [];
  let hits: Hit[] = [];
  async function readHits(): Promise<void> {
    const usedBytes = entries.reduce((sum, entry) => sum + bytesOfEntry(entry), 0);
    entries = entries.concat(await readEntries(query, hits, run, usedBytes));
    hits = [];
  }
  let [missing, isLong] = [limit, false];
  let rest: TimeRange = {};
  for await (const window of run.windows({ ...request, mayEndEarly: true })) {
    const search = { range: intersection(window, rest) as BoundedRange, limit: missing, direction, isLong };
    const found = await (intervalNs > 0n
      ? findSpacedRows(query, search, intervalNs, run)
      : findRows(query, search, run));
    hits = hits.concat(found);
    missing -= found.length;
    if (missing === 0) break;
    isLong = missing > limit / 2;
    const lastNs = found.at(-1)?.timeNs;
    if (lastNs !== undefined)
      rest = direction === 'backward' ? { max: lastNs - intervalNs } : { min: lastNs + intervalNs };
    if (new Set(hits.map(({ group }) => group)).size >= hitGroupsMax) await readHits();
  }
  await readHits();
  return entries;
}

/**
 * Yields the rows that pass a query, newest group first. A group or slice may come several times, with other rows.
 * @param counted takes the lines that summaries and roll-ups have. Their rows aren't yielded
 */
export async function* scanLogs(
  query: LogQuery,
  options: ScanOptions,
  run = new Run(options),
  counted?: Omit<SummaryQuery, 'plan'>,
): AsyncGenerator<Part & { readonly group: LogGroup }> {
  const plan = planOf(query.matchers, query.stages);
  const filter = new RowFilter(plan.stages, run);
  const times = { min: options.startNs, max: options.endNs - 1n };
  const readAhead = async ({ isRemote }: LogGroup, slice: RowGroup) =>
    isRemote && Promise.all([options.readAhead?.(slice), filter.readAhead(slice)]);
  const select = { plan, direction: 'backward', readsLines: filter.readsLines, readAhead } as const;
  const summarized = counted && plan.stages.length === 0 ? { ...counted, plan } : undefined;
  const rollUps = summarized && rollUpReader(summarized, run);
  async function* allParts(): AsyncGenerator<Selected> {
    for await (const window of run.windows({ times, direction: 'backward', plan, rollUps })) {
      const duplicates = options.keepsDuplicates ? undefined : new Duplicates(plan, run);
      const { whole, cut } = run.groupsIn(window, times);
      const groups = [...(summarized ? await addSummaries(whole, { ...summarized, duplicates }, run) : whole), ...cut];
      yield* selectParts({ ...select, groups, range: () => window, duplicates }, run);
    }
  }
  for await (const part of allParts()) {
    const rows = await filter.keep(part);
    if (rows.length > 0) yield { group: part.group, slice: part.slice, first: part.first, rows };
  }
}
