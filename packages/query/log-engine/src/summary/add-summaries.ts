// Takes lines and bytes from the summaries of row groups. A group is left to a scan if its summary lacks a label that the
// query uses, if a step or an end of the range cuts one of its minutes, or if it has duplicates.

import { namesInFilter } from '@signaldb/logql';
import type { BoundedRange } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { Numbers, Part } from '@signaldb/side-files/summary';
import type { LabelSet } from '../labels/index.ts';
import type { Duplicates } from '../select/duplicates.ts';
import type { LogGroup } from '../select/log-group.ts';
import { type LogSummary, stringsOf, type Unit, unitsNs } from '../select/log-summary.ts';
import { openAhead } from '../select/open-ahead.ts';
import type { Condition, Plan } from '../select/plan.ts';
import type { Run } from '../select/run.ts';

/** The labels of some lines. `levels` has the structured metadata by which summaries group. */
export interface SummarizedLabels {
  readonly stream: LabelSet;
  readonly levels: LabelSet;
}

/** Adds lines of a row group that are in one bucket. */
export type AddLines = (bucket: number, lines: number, bytes: number, group: LogGroup) => void;

export interface SummaryQuery {
  /** It must have no stage that reads lines. */
  readonly plan: Plan;
  /** The labels that it reads, besides those of the plan's conditions and of streams. */
  readonly names: Iterable<string>;
  /** If false, the bytes of lines aren't decoded, and count as 0. */
  readonly needsBytes?: boolean;
  /** Without it, duplicates count too. */
  readonly duplicates: Duplicates | undefined;
  /** The number of the step or segment that has all of a range, or -1 if none has any of it. Otherwise undefined. */
  bucketOf(range: BoundedRange): number | undefined;
  /** Called once for labels that meet the plan's conditions, before their first lines are added. */
  open(labels: SummarizedLabels): AddLines;
}

/** Summaries are fetched for this many row groups at a time. */
const groupsAtOnce = 96;

interface Fetched {
  readonly groups: Part;
  readonly cells: Part;
  /** For each slot of time, its bucket or -1. */
  readonly buckets: Int32Array;
}

/** Adds what the summaries of some groups have. Returns the groups that have to be scanned. */
export async function addSummaries(all: readonly LogGroup[], query: SummaryQuery, run: Run): Promise<LogGroup[]> {
  if (query.plan.lineFilters.length > 0) return [...all];
  const names = new Set([...query.names, ...query.plan.conditions.flatMap(namesInFilter)]);
  const adder = new CellAdder(query, run);
  const rest: LogGroup[] = [];
  for (let from = 0; from < all.length; from += groupsAtOnce) {
    const groups = all.slice(from, from + groupsAtOnce);
    const cells = new Map(
      await Promise.all(groups.map(async (own) => [own, await fetchCells(own, names, query)] as const)),
    );
    const open = async (group: LogGroup) => cells.get(group) && query.duplicates?.of(group);
    for await (const [group, duplicates] of openAhead(groups, { open, costOf: (group) => group })) {
      const fetched = cells.get(group);
      if (!fetched || duplicates?.length) rest.push(group);
      else adder.add(group, fetched);
      await run.pause();
    }
  }
  return rest;
}

async function fetchCells(
  group: LogGroup,
  names: ReadonlySet<string>,
  query: SummaryQuery,
): Promise<Fetched | undefined> {
  const summary = await group.summary?.();
  if (!summary || summary.info.otherNames.some((name) => names.has(name))) return undefined;
  for (const unit of ['hours', 'minutes'] satisfies Unit[]) {
    const buckets = summary.has(unit) && bucketsOf(group.times, summary, unitsNs[unit], query);
    if (!buckets) continue;
    const [groups, cells] = await Promise.all([summary.read('groups'), summary.read(unit)]);
    return groups && cells && { groups, cells, buckets: Int32Array.from(buckets) };
  }
  return undefined;
}

/** Undefined if a slot isn't within one bucket. */
function bucketsOf(
  times: BoundedRange,
  { info }: LogSummary,
  unitNs: bigint,
  query: SummaryQuery,
): number[] | undefined {
  const buckets: number[] = [];
  const whole = query.bucketOf(times);
  const add = (first: bigint, last: bigint): boolean => {
    const [min, max] = [first < times.min ? times.min : first, last > times.max ? times.max : last];
    const bucket = min > max ? -1 : (whole ?? query.bucketOf({ min, max }));
    return bucket !== undefined && buckets.push(bucket) > 0;
  };
  for (let start = BigInt(info.baseNs); start <= times.max; start += unitNs)
    if (!add(start, start) || !add(start + 1n, start + unitNs - 1n)) return undefined;
  return buckets;
}

function meets(labels: SummarizedLabels, condition: Condition): boolean {
  if (condition.type === 'matcher') return condition.matcher.matches(labelOf(labels, condition.matcher.name));
  return [condition.left, condition.right][condition.type === 'and' ? 'every' : 'some']((part) => meets(labels, part));
}

/** The value of a label, or the empty string. */
export const labelOf = ({ stream, levels }: SummarizedLabels, name: string): string =>
  stream.get(name) ?? levels.get(name) ?? '';

/** Remembered streams are forgotten beyond this number. */
const streamsMax = 20_000;

/** The cells of a row group. The slot of a cell is the sum of its distance and those before it in its stream and level. */
interface Cells {
  readonly group: LogGroup;
  readonly buckets: Int32Array;
  readonly distances: Numbers;
  readonly counts: Numbers;
  readonly sizes: Numbers | undefined;
}

function hasBucket(buckets: Int32Array, distances: Numbers, from: number, to: number): boolean {
  for (let cell = from, slot = 0; cell < to; cell++) {
    slot += distances[cell]!;
    if (buckets[slot]! >= 0) return true;
  }
  return false;
}

/** Adds the cells of one stream and level, with one call for consecutive cells of a bucket. Returns their lines. */
function addCells(
  { group, buckets, distances, counts, sizes }: Cells,
  from: number,
  to: number,
  add: AddLines,
): number {
  let total = 0;
  for (let cell = from, slot = distances[from]!; cell < to; ) {
    const bucket = buckets[slot]!;
    let lines = 0;
    let bytes = 0;
    do {
      lines += counts[cell]!;
      if (sizes) bytes += sizes[cell]!;
      if (++cell < to) slot += distances[cell]!;
    } while (cell < to && buckets[slot] === bucket);
    if (bucket < 0) continue;
    add(bucket, lines, bytes, group);
    total += lines;
  }
  return total;
}

class CellAdder {
  readonly #query: SummaryQuery;
  readonly #run: Run;
  /** By the strings of a stream and of its levels. Undefined for labels that aren't selected. */
  readonly #known = new Cache<Map<string, AddLines | undefined>>({ entriesMax: streamsMax });

  constructor(query: SummaryQuery, run: Run) {
    this.#query = query;
    this.#run = run;
  }

  add(group: LogGroup, { groups, cells, buckets }: Fetched): void {
    const [streams, levels] = [stringsOf(groups, 'streams'), stringsOf(groups, 'levels')];
    const streamNumbers = groups.numbers('streamNumbers');
    const [lengths, distances] = [cells.numbers('lengths'), cells.numbers('distances')];
    const counts = cells.numbers('counts');
    const sizes = this.#query.needsBytes === false ? undefined : cells.numbers('bytes');
    let total = 0;
    for (let i = 0, from = 0; i < lengths.length; from += lengths[i++]!) {
      const to = from + lengths[i]!;
      if (!hasBucket(buckets, distances, from, to)) continue;
      const add = this.#adderOf(streams.strings[streams.codes[streamNumbers[i]!]!]!, levels.strings[levels.codes[i]!]!);
      if (add) total += addCells({ group, buckets, distances, counts, sizes }, from, to, add);
    }
    this.#run.stats.lines += total;
    this.#run.stats.groupsRead++;
  }

  #adderOf(stream: string, levels: string): AddLines | undefined {
    const ofStream = this.#known.memo(stream, () => new Map<string, AddLines | undefined>());
    if (!ofStream.has(levels)) {
      const labels = { stream: new Map(JSON.parse(stream)), levels: new Map(JSON.parse(levels)) } as SummarizedLabels;
      const isSelected = this.#query.plan.conditions.every((condition) => meets(labels, condition));
      ofStream.set(levels, isSelected ? this.#query.open(labels) : undefined);
    }
    return ofStream.get(levels);
  }
}
