// Takes lines and bytes from the summaries of row groups. A group is left to a scan if its summary lacks a label that the
// query uses, if a step or an end of the range cuts one of its minutes, or if it has duplicates.

import { namesInFilter } from '@signaldb/logql';
import type { BoundedRange } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { Numbers, Part } from '@signaldb/side-files/summary';
import type { LabelSet } from '../labels/index.ts';
import type { Duplicates } from '../select/duplicates.ts';
import type { LogGroup } from '../select/log-group.ts';
import { type LogSummary, summarizedMetadata, type Unit, unitsNs } from '../select/log-summary.ts';
import { openAhead } from '../select/open-ahead.ts';
import type { Condition, Plan } from '../select/plan.ts';
import type { Run } from '../select/run.ts';
import { readSummarizedStreams, type SummarizedStreams } from '../select/summarized-streams.ts';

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
  /** If true, only `open` matters: it may be called for labels whose lines are never added. */
  readonly listsStreams?: boolean | undefined;
  /** Without it, duplicates count too. */
  readonly duplicates: Duplicates | undefined;
  /** The number of the step or segment that has all of a range, or -1 if none has any of it. Otherwise undefined. */
  bucketOf(range: BoundedRange): number | undefined;
  /** Called once for labels that meet the plan's conditions, before their first lines are added. */
  open(labels: SummarizedLabels): AddLines;
}

/** Summaries are fetched for this many row groups at a time. */
const groupsAtOnce = 96;

interface Fetched extends SummarizedStreams {
  /** Undefined if only the streams are needed, and all of them have lines in the range. */
  readonly cells: Part | undefined;
  /** For each slot of time, its bucket or -1. */
  readonly buckets: Int32Array;
}

/** Adds what the summaries of some groups have. Returns the groups that have to be scanned. */
export async function addSummaries(all: readonly LogGroup[], query: SummaryQuery, run: Run): Promise<LogGroup[]> {
  if (query.plan.lineFilters.length > 0) return [...all];
  const names = new Set([...query.names, ...query.plan.conditions.flatMap(namesInFilter)]);
  const adder = new CellAdder(query, names, run);
  const rest: LogGroup[] = [];
  for (let from = 0; from < all.length; from += groupsAtOnce) {
    const groups = all.slice(from, from + groupsAtOnce);
    const cells = new Map(
      await Promise.all(groups.map(async (own) => [own, await fetchCells(own, names, query)] as const)),
    );
    const open = async (group: LogGroup) => cells.get(group) && query.duplicates?.of(group);
    const selected = groups.filter((group) => cells.get(group) !== 'unselected');
    for await (const [group, duplicates] of openAhead(selected, { open, costOf: (group) => group })) {
      const fetched = cells.get(group) as Fetched | undefined;
      if (!fetched || duplicates?.length) rest.push(group);
      else adder.add(group, fetched);
      await run.pause();
    }
  }
  return rest;
}

/** With a suffix, a name stands for metadata that clashes with a stream label. */
const readsLevels = (names: ReadonlySet<string>): boolean =>
  [...names].some((name) => summarizedMetadata.some((own) => name.startsWith(own)));

async function fetchCells(
  group: LogGroup,
  names: ReadonlySet<string>,
  query: SummaryQuery,
): Promise<Fetched | 'unselected' | undefined> {
  const summary = await group.summary?.();
  if (!summary || summary.info.otherNames.some((name) => names.has(name))) return undefined;
  if (query.listsStreams && !readsLevels(names) && query.bucketOf(group.times) === 0) {
    const streams = await readSummarizedStreams(summary, query.plan);
    return streams && { ...streams, cells: undefined, buckets: new Int32Array() };
  }
  for (const unit of ['hours', 'minutes'] satisfies Unit[]) {
    const buckets = summary.has(unit) && bucketsOf(group.times, summary, unitsNs[unit], query);
    if (!buckets) continue;
    const streams = await readSummarizedStreams(summary, query.plan);
    if (streams?.streams.size === 0) return 'unselected';
    const cells = streams && (await summary.read(unit));
    return cells && { ...streams, cells, buckets: Int32Array.from(buckets) };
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

/** A stream, and by the JSON of each of its levels how lines are added. Undefined for labels that aren't selected. */
interface KnownStream {
  readonly stream: LabelSet;
  readonly adders: Map<string, AddLines | undefined>;
}

class CellAdder {
  readonly #query: SummaryQuery;
  readonly #run: Run;
  readonly #readsLevels: boolean;
  /** By the JSON of the stream. */
  readonly #known = new Cache<KnownStream>({ entriesMax: streamsMax });

  /** @param names the labels that the query reads, besides those of streams */
  constructor(query: SummaryQuery, names: ReadonlySet<string>, run: Run) {
    this.#query = query;
    this.#run = run;
    this.#readsLevels = readsLevels(names);
  }

  add(group: LogGroup, { part, streams, cells, buckets }: Fetched): void {
    this.#run.stats.groupsRead++;
    if (!cells) {
      for (const json of streams.values()) this.#adderOf(this.#streamOf(json), '[]');
      return;
    }
    const [levels, levelCodes] = [part.strings('levels'), part.numbers('levels')];
    const streamNumbers = part.numbers('streamNumbers');
    const [lengths, distances] = [cells.numbers('lengths'), cells.numbers('distances')];
    const sizes = this.#query.needsBytes === false ? undefined : cells.numbers('bytes');
    const all = { group, buckets, distances, counts: cells.numbers('counts'), sizes };
    const known: KnownStream[] = [];
    let total = 0;
    for (let i = 0, from = 0; i < lengths.length; from += lengths[i++]!) {
      const [number, to] = [streamNumbers[i]!, from + lengths[i]!];
      const json = streams.get(number);
      if (json === undefined || !hasBucket(buckets, distances, from, to)) continue;
      known[number] ??= this.#streamOf(json);
      const add = this.#adderOf(known[number], this.#readsLevels ? levels[levelCodes[i]!]! : '[]');
      if (add) total += addCells(all, from, to, add);
    }
    this.#run.stats.lines += total;
  }

  #streamOf(json: string): KnownStream {
    return this.#known.memo(json, () => ({ stream: new Map(JSON.parse(json)), adders: new Map() }));
  }

  #adderOf({ stream, adders }: KnownStream, levels: string): AddLines | undefined {
    if (!adders.has(levels)) {
      const labels: SummarizedLabels = { stream, levels: new Map(JSON.parse(levels)) };
      const isSelected = this.#query.plan.conditions.every((condition) => meets(labels, condition));
      adders.set(levels, isSelected ? this.#query.open(labels) : undefined);
    }
    return adders.get(levels);
  }
}
