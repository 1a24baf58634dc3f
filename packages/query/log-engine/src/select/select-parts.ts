// Finds the rows that pass the filters of a plan, from the cheapest test to the dearest: bounds of times, the side file,
// labels, times, lines, duplicates. Each step reads only the pages that have rows left.

import type { RowGroup, TextPage } from '@signaldb/columns';
import { type BoundedRange, isWithin, overlaps } from '@signaldb/query-kit/time';
import { type Lines, readLines } from '../labels/index.ts';
import type { Duplicates } from './duplicates.ts';
import { markByLabels, planForGroup } from './filters/label-tests.ts';
import { filterLines, openImplied } from './filters/line-filter.ts';
import { candidatesOf, clausesForGroup, searchesLines } from './filters/search-clauses.ts';
import { compileLineSearch, type LineSearch } from './filters/search-lines.ts';
import { PagesAhead, type Portion, portionsOf, readLinePages } from './line-pages.ts';
import type { LogGroup } from './log-group.ts';
import { openAhead } from './open-ahead.ts';
import type { Plan } from './plan.ts';
import type { Selected } from './row-pipeline.ts';
import type { Part, Rows } from './rows.ts';
import type { Run } from './run.ts';
import { matchingParts } from './select-rows.ts';
import { rowsWithin } from './times.ts';

/** A part, with the pages of its lines if these are scanned without the cache. */
type OpenPart = Part & {
  readonly pages?: readonly TextPage[] | undefined;
  /** Whether the plan's clauses have to be tested on its lines. */
  readonly isSearched?: boolean;
};

/** The parts of a group whose labels match. */
async function openGroup(group: LogGroup, options: SelectOptions, run: Run): Promise<OpenPart[]> {
  const { plan, range, readAhead, duplicates } = options;
  const clauses = await clausesForGroup(plan, group);
  const candidates = await candidatesOf({ type: 'and', parts: clauses }, group, run);
  const mask = typeof candidates === 'boolean' ? undefined : candidates;
  const matching = candidates && (await matchingParts(group, await planForGroup(plan, group, run), run, range(), mask));
  if (matching) run.stats.groupsRead++;
  else run.stats.groupsSkipped++;
  if (!matching || matching.length === 0) return [];
  let parts: OpenPart[] = await Promise.all(
    matching.map(async (part) => ({ ...part, isSearched: await searchesLines(clauses, part, run) })),
  );
  const isSearched = parts.some((part) => part.isSearched);
  // A sorted group spans minutes, of which a query may need only seconds.
  if ((isSearched || needsLines(options)) && !group.isRemote && !isWithin(group.times, range())) {
    const times = await Promise.all(parts.map(({ slice }) => run.timesOf(slice)));
    parts = parts.map((part, i) => ({ ...part, rows: rowsWithin(times[i]!, part.rows, range()) }));
    parts = parts.filter(({ rows }) => rows.length > 0);
  }
  const withLines = async (part: OpenPart): Promise<OpenPart> => {
    if (!part.isSearched && !needsLines(options)) return part;
    const pages = await readLinePages(group.rows, part.first, part.rows, run.signal);
    if (!pages) await part.slice.read(['body'], run.signal);
    return { ...part, pages };
  };
  // Line filters may leave no row of a part. But waiting for a remote store later costs more than a needless read.
  const isUsed = (plan.lineFilters.length === 0 && !isSearched) || group.isRemote === true;
  const [opened] = await Promise.all([
    Promise.all(parts.map(withLines)),
    isUsed && duplicates?.of(group),
    isUsed && readAhead && Promise.all(parts.map((part) => readAhead(group, part.slice))),
  ]);
  return opened;
}

export interface SelectOptions {
  /** Default: all groups of the query. */
  readonly groups?: readonly LogGroup[];
  readonly plan: Plan;
  /** The times that are of interest. It is asked again for each part, because a search narrows it. */
  readonly range: () => BoundedRange;
  /** Whether the caller narrows `range` when it has enough rows. */
  readonly narrowsRange?: boolean;
  /** The share of these rows that it has. */
  readonly foundShare?: () => number;
  /** Whether such a caller is unlikely to have enough rows soon. */
  readonly isLong?: boolean | undefined;
  readonly direction: 'backward' | 'forward';
  /** Whether the caller reads the lines of the parts. */
  readonly readsLines: boolean;
  /** Finds the duplicates to leave out. If it is undefined, duplicates are selected too. */
  readonly duplicates: Duplicates | undefined;
  /** Brings the other columns that the caller will read of a slice into the cache. */
  readonly readAhead?: (group: LogGroup, slice: RowGroup) => Promise<unknown>;
}

/** Reads the lines of a part, and counts their bytes. */
export async function readLinesOf({ slice, rows }: Omit<Part, 'first'>, run: Run): Promise<Lines> {
  return counted(await readLines(slice, run.signal), rows, run);
}

function counted(lines: Lines, rows: Rows, { stats }: Run): Lines {
  const { codes } = lines;
  const { starts, ends } = lines.values;
  let bytes = 0;
  for (let i = 0; i < rows.length; i++) bytes += ends[codes[rows[i]!]!]! - starts[codes[rows[i]!]!]!;
  stats.bytes += bytes;
  return lines;
}

/** Reading the times to skip some of these would not pay. */
const fewPages = 4;

/** Each stream has its own pages. If a search begins with the newest of each, it can skip most others. */
async function byTime(portions: Portion[], { slice }: Part, run: Run): Promise<Portion[]> {
  const { codes, longs } = await run.timesOf(slice);
  const timeOf = ({ rows }: Portion) => longs[codes[rows.at(-1)!]!]!;
  return portions.sort((a, b) => Number(timeOf(a) - timeOf(b)));
}

async function* narrow(
  group: LogGroup,
  { pages, isSearched, ...part }: OpenPart,
  options: SelectOptions,
  search: LineSearch | undefined,
  run: Run,
): AsyncGenerator<Selected> {
  const { plan, range, direction, duplicates } = options;
  const portions = pages ? portionsOf(part, pages, run) : [{ rows: part.rows, decode: undefined }];
  const inOrder =
    options.narrowsRange && portions.length > fewPages ? await byTime(portions as Portion[], part, run) : portions;
  let implied: Awaited<ReturnType<typeof openImplied>>[] | undefined;
  if (direction === 'backward') inOrder.reverse();
  using ahead = pages && new PagesAhead(inOrder as Portion[]);
  for (let { rows, decode } of inOrder) {
    // A search that has enough lines skips most pages.
    await ahead?.next(!options.narrowsRange || isWithin(group.times, range()));
    if (!isWithin(group.times, range())) rows = rowsWithin(await run.timesOf(part.slice), rows, range());
    run.stats.lines += rows.length;
    let lines: Lines | undefined;
    if (rows.length > 0 && (isSearched || needsLines(options)))
      lines = decode ? counted(decode(), rows, run) : await readLinesOf({ ...part, rows }, run);
    for (const filter of plan.lineFilters)
      if (rows.length > 0)
        rows = await filterLines(lines!, rows, filter, run, await markByLabels(group, part.first, rows, filter, run));
    if (rows.length > 0 && isSearched) rows = await search!({ ...part, group, rows, lines });
    if (rows.length > 0 && lines) {
      implied ??= await Promise.all(plan.implied.map((filter) => openImplied(part.slice, filter, run)));
      for (const keep of implied) if (rows.length > 0) rows = keep(lines, rows);
    }
    if (rows.length > 0 && duplicates) rows = await duplicates.removeFrom(rows, group, part.first);
    if (rows.length > 0) yield { ...part, group, rows, lines };
    await run.pause();
  }
}

/** Whether a selection reads the lines of its rows. */
const needsLines = ({ plan, readsLines }: SelectOptions): boolean => readsLines || plan.lineFilters.length > 0;

/** How many groups a search opens ahead for each one in which it has found nothing. */
const growthMax = 32;

/** Yields the rows that pass the conditions, line filters and clauses of a plan, group by group in the order of the direction. */
export async function* selectParts(options: SelectOptions, run: Run): AsyncGenerator<Selected> {
  const { range, direction, plan } = options;
  const search = plan.clauses.length > 0 ? compileLineSearch({ type: 'and', parts: plan.clauses }, run) : undefined;
  const isNeeded = ({ times }: LogGroup) => overlaps(times, range());
  const groups = (options.groups ?? run.groups)
    .filter(isNeeded)
    .sort(({ times: a }, { times: b }) => Number(direction === 'backward' ? b.max - a.max : a.min - b.min));
  const open = (group: LogGroup) => openGroup(group, options, run);
  const isEmpty = (parts: OpenPart[]) => parts.length === 0;
  const isRemote = groups.some((group) => group.isRemote);
  const { foundShare, isLong } = options;
  let done = 0;
  // Each step of a slow start takes several requests in sequence, so a search extrapolates from what it has found.
  // With enough rows, it still needs the groups that overlap them, such as the other services of a sorted day.
  function expected(): number {
    const share = isRemote && foundShare && !isLong ? foundShare() : 1;
    return share < 1 ? done * Math.min(growthMax, Math.max(1, 1 / share - 1)) : Infinity;
  }
  const ahead = { open, isEmpty, isNeeded, costOf: (group: LogGroup) => group, startsSlowly: !isRemote, expected };
  for await (const [group, parts] of openAhead(groups, ahead)) {
    done++;
    for (const part of direction === 'backward' ? parts.reverse() : parts)
      yield* narrow(group, part, options, search, run);
  }
}
