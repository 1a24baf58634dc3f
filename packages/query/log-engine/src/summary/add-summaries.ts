// Takes lines and bytes from the summaries of row groups. A group is left to a scan if its summary lacks a label that the
// query uses, if a step or an end of the range cuts one of its minutes, or if it has duplicates.

import { namesInFilter } from '@signaldb/logql';
import type { BoundedRange } from '@signaldb/query-kit/time';
import type { Numbers, Part } from '@signaldb/side-files/summary';
import type { LabelSet } from '../labels/index.ts';
import type { Duplicates } from '../select/duplicates.ts';
import type { LogGroup } from '../select/log-group.ts';
import { type LogSummary, summarizedMetadata, type Unit, unitsNs } from '../select/log-summary.ts';
import { openAhead } from '../select/open-ahead.ts';
import type { Condition, Plan } from '../select/plan.ts';
import type { Run } from '../select/run.ts';
import { type Selection, selectStreams } from '../select/summarized-streams.ts';
import { LabelNumbers } from './label-numbers.ts';

/** The labels of some lines, as far as the query reads them. `levels` has the structured metadata by which summaries group. */
export interface SummarizedLabels {
  readonly stream: LabelSet;
  readonly levels: LabelSet;
}

/** Adds lines of a row group that are in one bucket. */
export type AddLines = (bucket: number, lines: number, bytes: number, group: LogGroup) => void;

export interface SummaryQuery {
  /** It must have no stage that reads lines. */
  readonly plan: Plan;
  /** The labels that it reads, besides those of the plan's conditions. */
  readonly names: Iterable<string>;
  /** The stream labels that it also reads. Structured metadata with such a name doesn't matter. */
  readonly readsStreamLabel?: ((name: string) => boolean) | undefined;
  /** If false, the bytes of lines aren't decoded, and count as 0. */
  readonly needsBytes?: boolean;
  /** If set, the query only lists the labels that have lines in this range. Their lines may never be added. */
  readonly listedTimes?: BoundedRange | undefined;
  /** Without it, duplicates count too. */
  readonly duplicates: Duplicates | undefined;
  /** The number of the step or segment that has all of a range, or -1 if none has any of it. Otherwise undefined. */
  bucketOf(range: BoundedRange): number | undefined;
  /** Called for labels that meet the plan's conditions before their lines are added, and mostly once. */
  open(labels: SummarizedLabels): AddLines;
}

/** Summaries are fetched for this many row groups at a time. */
const groupsAtOnce = 96;

interface Fetched {
  readonly selection: Selection;
  /** Undefined if the query needs only the totals of streams, which are all in the first of the buckets. */
  readonly cells: Part | undefined;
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
  const whole = query.bucketOf(group.times);
  const byUnit = coarsestUnit(group.times, summary, query);
  const mayUseTotals = !readsLevels(names) && (whole !== undefined || query.listedTimes !== undefined);
  const selection = (byUnit || mayUseTotals) && (await selectStreams(summary, query.plan.conditions));
  if (!selection) return undefined;
  if (selection.streams.length === 0 || whole === -1) return 'unselected';
  if (mayUseTotals) {
    const streams = whole === undefined ? streamsWithLines(selection, query.listedTimes!) : selection.streams;
    if (streams && (query.listedTimes || selection.table.part.has('lines')))
      return { selection: { ...selection, streams }, cells: undefined, buckets: Int32Array.of(whole ?? 0) };
  }
  const cells = byUnit && (await summary.read(byUnit.unit));
  return cells && { selection, cells, buckets: Int32Array.from(byUnit.buckets) };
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
    const buckets = summary.has(unit) && bucketsOf(times, summary, unitsNs[unit], query);
    if (buckets) return { unit, buckets };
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

/** The sets of labels are forgotten beyond this number. */
const numbersMax = 200_000;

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
  #numbers = new LabelNumbers();
  /** By the number of some labels, how their lines are added. False if they aren't selected. */
  #adders = new Map<number, AddLines | false>();

  constructor(query: SummaryQuery, run: Run) {
    this.#query = query;
    this.#run = run;
  }

  add(group: LogGroup, { selection, cells, buckets }: Fetched): void {
    if (this.#numbers.size > numbersMax) {
      this.#numbers = new LabelNumbers();
      this.#adders = new Map();
    }
    const { table, streams, rest } = selection;
    const wanted = new Set([...this.#query.names, ...rest.flatMap(namesInFilter)]);
    const names = table.names.filter((name) => this.#query.readsStreamLabel?.(name) || wanted.has(name));
    const numbers = this.#numbers.ofStreams(table, streams, names);
    const open = (number: number, stream: number, levels: string) => {
      const add = this.#open(selection, names, stream, levels);
      this.#adders.set(number, add);
      return add;
    };
    const numbered = { group, selection, buckets, numbers, open };
    this.#run.stats.groupsRead++;
    this.#run.stats.lines += cells ? this.#addCells(numbered, cells, readsLevels(wanted)) : this.#addTotals(numbered);
  }

  #open({ table, rest }: Selection, names: readonly string[], number: number, levels: string): AddLines | false {
    const stream = new Map<string, string>();
    for (const name of names) {
      const { codes, texts } = table.label(name)!;
      if (codes[number] !== 0) stream.set(name, texts[codes[number]!]!);
    }
    const labels: SummarizedLabels = { stream, levels: levels ? new Map(JSON.parse(levels)) : noLabels };
    return rest.every((condition) => meets(labels, condition)) && this.#query.open(labels);
  }

  #addTotals({ group, selection: { table, streams }, buckets, numbers, open }: Numbered): number {
    const lines = this.#query.listedTimes ? undefined : table.part.numbers('lines');
    const sizes = lines && this.#query.needsBytes !== false ? table.part.numbers('bytes') : undefined;
    let total = 0;
    for (let i = 0; i < streams.length; i++) {
      const stream = streams[i]!;
      const add = this.#adders.get(numbers[stream]!) ?? open(numbers[stream]!, stream, '');
      if (!add || !lines) continue;
      add(buckets[0]!, lines[stream]!, sizes ? sizes[stream]! : 0, group);
      total += lines[stream]!;
    }
    return total;
  }

  #addCells({ group, selection: { table, streams }, buckets, ...numbered }: Numbered, cells: Part, byLevel: boolean) {
    const [streamNumbers, lengths] = [table.part.numbers('streamNumbers'), cells.numbers('lengths')];
    const isSelected = new Uint8Array(table.count);
    for (let i = 0; i < streams.length; i++) isSelected[streams[i]!] = 1;
    const chosen = new Uint32Array(lengths.length);
    const numbers = new Uint32Array(lengths.length);
    const starts = new Uint32Array(lengths.length);
    let count = 0;
    for (let i = 0, from = 0; i < lengths.length; from += lengths[i++]!) {
      if (isSelected[streamNumbers[i]!] === 0) continue;
      chosen[count++] = i;
      numbers[i] = numbered.numbers[streamNumbers[i]!]!;
      starts[i] = from;
    }
    const levels = byLevel ? { codes: table.part.numbers('levels'), texts: table.part.strings('levels') } : undefined;
    if (levels) this.#numbers.addLabel(numbers, chosen.subarray(0, count), '', levels);
    const distances = cells.numbers('distances');
    const sizes = this.#query.needsBytes === false ? undefined : cells.numbers('bytes');
    const all = { group, buckets, distances, counts: cells.numbers('counts'), sizes };
    let total = 0;
    for (let at = 0; at < count; at++) {
      const i = chosen[at]!;
      const from = starts[i]!;
      const to = from + lengths[i]!;
      let add = this.#adders.get(numbers[i]!);
      if (add === undefined && hasBucket(buckets, distances, from, to))
        add = numbered.open(numbers[i]!, streamNumbers[i]!, levels ? levels.texts[levels.codes[i]!]! : '');
      if (add) total += addCells(all, from, to, add);
    }
    return total;
  }
}

const noLabels: LabelSet = new Map();

/** The selected streams of a row group, with the numbers of their labels. */
interface Numbered extends Omit<Fetched, 'cells'> {
  readonly group: LogGroup;
  readonly numbers: Uint32Array;
  /** Call it for a number that has no adder yet. `levels` is JSON, or empty if the query doesn't read them. */
  open(number: number, stream: number, levels: string): AddLines | false;
}
