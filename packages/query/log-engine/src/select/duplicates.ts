// Finds duplicates: lines with the stream, time, content and metadata of a line that arrived earlier. An agent sends
// them when it resumes from its last saved position.
//
// The search is a partition refinement. Only rows that share their service and time with another row are candidates. They
// are divided into classes by time, then by stream, then by a hash of the line, and a row that is alone in its class drops
// out. So lines are read only if they share their stream and time with another one. The result for a group is cached.

import { hash } from 'node:crypto';
import { countBelow } from '@signaldb/columns';
import { hashBytes, PairIndex } from '@signaldb/hash';
import { textOf } from '@signaldb/query-kit';
import type { TimeRange } from '@signaldb/query-kit/time';
import { cached, readLines, readRowLabels, readStreams, streamKey } from '../labels/index.ts';
import { compareOrders, hashOfString, type LineOrder, readOrders } from './line-order.ts';
import type { LogGroup } from './log-group.ts';
import type { LogSummary } from './log-summary.ts';
import type { Plan } from './plan.ts';
import { narrowed, type Part, type Rows } from './rows.ts';
import type { Run } from './run.ts';
import { matchingParts } from './select-rows.ts';
import { boundsOfStreams, haveOverlap, readSummarizedStreams, type StreamBounds } from './summarized-streams.ts';
import { joinKeys, type Outline, readKeys } from './time-keys.ts';

/** Rows that may have an equal row, with the class of each. */
interface Candidates extends Part {
  readonly group: LogGroup;
  readonly classes: Int32Array;
}

const noRows: Rows = new Uint32Array(0);
/** The memory of an entry of the cache, besides its arrays. */
const entryBytes = 400;
const spanOf = ({ times }: LogGroup): bigint => times.max - times.min;
const digestOf = (text: string): string => hash('sha1', text, 'base64');

/** The duplicates among the rows that a plan selects, in all groups of a query. */
export class Duplicates {
  readonly #plan: Plan;
  readonly #run: Run;
  /** Stands for the selected rows in the keys of the cache. */
  readonly #selection: string;
  readonly #reading = new Map<LogGroup, ReturnType<typeof readKeys>>();
  readonly #found = new Map<LogGroup, Promise<Rows>>();

  constructor(plan: Plan, run: Run) {
    this.#plan = plan;
    this.#run = run;
    const fields = ['type', 'left', 'right', 'matcher', 'name', 'operator', 'value'];
    this.#selection = digestOf(JSON.stringify(plan.conditions, fields) + JSON.stringify(plan.textNeeds));
  }

  /** The duplicates of a group. */
  of(group: LogGroup): Promise<Rows> {
    if (!this.#found.has(group)) this.#found.set(group, this.#cachedOf(group));
    return this.#found.get(group)!;
  }

  /** The rows that aren't duplicates. They are counted from the group's row `first`. */
  async removeFrom(rows: Rows, group: LogGroup, first = 0): Promise<Rows> {
    const duplicates = await this.of(group);
    let next = countBelow(duplicates, first + rows[0]!);
    if (next === duplicates.length) return rows;
    return rows.filter((row) => {
      while (duplicates[next]! < first + row) next++;
      return duplicates[next] !== first + row;
    });
  }

  /** Whether a group may have selected rows in a range. One late line makes its bounds far wider than its rows. */
  async mayHaveRowsIn(group: LogGroup, range: TimeRange): Promise<boolean> {
    const bounds = { min: Number(range.min ?? -Infinity), max: Number(range.max ?? Infinity) };
    return (await this.#outlineOf(group)).hasRowsIn(bounds);
  }

  async #cachedOf(group: LogGroup): Promise<Rows> {
    const around = this.#run.overlapping(group).filter((other) => other !== group);
    const bounds = around.length > 0 ? await this.#streamBoundsOf(group) : undefined;
    const others: LogGroup[] = [];
    for (const other of around) if (await this.#mayShare(group, bounds, other)) others.push(other);
    const isDistinct = group.hasDistinctRows || isSummaryDistinct(await group.summary?.());
    if (others.length === 0 && isDistinct) return noRows;
    // The order of groups decides between lines that arrived together.
    const all = [group, ...others].sort((a, b) => this.#run.numberOf(a) - this.#run.numberOf(b));
    const context = digestOf(all.map(({ key, rows }) => `${key} ${rows.rows}`).join());
    return cached(group.rows, `duplicates ${this.#selection} ${context}`, async () => {
      const value = await this.#find(group, others, isDistinct);
      return { value, bytes: entryBytes + value.byteLength };
    });
  }

  /** Whether two groups may have equal lines. Their summaries can rule that out without any column. */
  async #mayShare(a: LogGroup, ofA: StreamBounds | undefined, b: LogGroup): Promise<boolean> {
    const ofB = ofA && (await this.#streamBoundsOf(b));
    if (ofB && !haveOverlap(ofA, ofB)) return false;
    const [wider, narrower] = spanOf(a) > spanOf(b) ? [a, b] : [b, a];
    if (!(await this.mayHaveRowsIn(wider, narrower.times))) return false;
    const outline = await this.#outlineOf(narrower);
    return (await this.#outlineOf(wider)).blocks.some((block) => outline.meets(block));
  }

  /** Of the streams that may be selected. Undefined without a summary, which maintenance may add later. */
  async #streamBoundsOf(group: LogGroup): Promise<StreamBounds | undefined> {
    const key = `stream bounds ${this.#selection}`;
    const known = group.rows.known<StreamBounds>(key);
    if (known) return known.value;
    const summary = await group.summary?.();
    const streams = summary && (await readSummarizedStreams(summary, this.#plan));
    if (!streams) return undefined;
    return group.rows.derived(key, () => {
      const value = boundsOfStreams(summary, streams);
      return { value, bytes: entryBytes + value.byteLength };
    });
  }

  async #find(group: LogGroup, others: readonly LogGroup[], isDistinct: boolean): Promise<Rows> {
    const all = [group, ...others];
    const [own, ...outlines] = await Promise.all(all.map((each) => this.#outlineOf(each)));
    const keys = await Promise.all(all.map((each) => this.#keysOf(each)));
    const blocks = own!.blocks.filter((block) => !isDistinct || outlines.some((outline) => outline.meets(block)));
    const found = joinKeys(
      { keys: keys[0]!, blocks },
      outlines.map(({ blocks }, i) => ({ keys: keys[i + 1]!, blocks: blocks.filter((block) => own!.meets(block)) })),
      isDistinct,
    );
    if (isDistinct && found.slice(1).every(({ length }) => length === 0)) return noRows;
    let candidates: Candidates[] = found.flatMap((rows, i) => {
      const classes = new Int32Array(rows.length).map((_, at) => keys[i]![rows[at]!]!);
      return inPages({ group: all[i]!, slice: all[i]!.rows, first: 0, rows, classes });
    });
    for (const keysOf of [timeKeys, streamKeys, lineKeys])
      candidates = await refine(candidates, group, keysOf, this.#run);
    return duplicatesAmong(candidates, group, this.#run);
  }

  /** An outline is small, so it stays in the cache longer than the keys. */
  #outlineOf(group: LogGroup): Promise<Outline> {
    return cached(group.rows, `outline ${this.#selection}`, async () => {
      const { outline } = await this.#readKeys(group);
      return { value: outline, bytes: entryBytes + outline.bytes };
    });
  }

  async #keysOf(group: LogGroup): Promise<Int32Array> {
    return (await this.#readKeys(group)).keys;
  }

  /** The searches of neighbouring groups run concurrently, and share this. */
  #readKeys(group: LogGroup): ReturnType<typeof readKeys> {
    const read = async () => {
      const value = await readKeys(group, (await matchingParts(group, this.#plan, this.#run)) ?? [], this.#run);
      return { value, bytes: entryBytes + value.keys.byteLength };
    };
    if (!this.#reading.has(group))
      this.#reading.set(
        group,
        cached(group.rows, `keys ${this.#selection}`, read).finally(() => this.#reading.delete(group)),
      );
    return this.#reading.get(group)!;
  }
}

const isSummaryDistinct = (summary: LogSummary | undefined): boolean =>
  summary?.info.columns !== undefined && summary.info.isDistinct;

/** Divides candidates into the runs of pages that have them. */
function inPages({ group, classes, ...part }: Candidates): Candidates[] {
  let end = 0;
  return narrowed(part).map((pages) => {
    end += pages.rows.length;
    return { ...pages, group, classes: classes.subarray(end - pages.rows.length, end) };
  });
}

/** Reads a number for each row of a part that is the same for equal rows. */
type ReadKeys = (part: Part, run: Run) => Promise<(row: number) => number>;

const timeKeys: ReadKeys = async ({ slice }, run) => {
  const { codes, words } = await run.timesOf(slice);
  return (row) => words[2 * codes[row]!]!;
};

const streamKeys: ReadKeys = async ({ slice }, run) => {
  const { codes, labels } = await readStreams(slice, run.signal);
  const hashes = labels.map((stream) => hashOfString(streamKey(stream)));
  return (row) => hashes[codes[row]!]!;
};

const lineKeys: ReadKeys = async ({ slice }, run) => {
  const { codes, values } = await readLines(slice, run.signal);
  const { bytes, starts, ends } = values;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return (row) => hashBytes(view, starts[codes[row]!]!, ends[codes[row]!]! - starts[codes[row]!]!, 0);
};

/** Divides the classes by a key. Keeps those that have several rows, at least one of which is in `group`. */
async function refine(all: readonly Candidates[], group: LogGroup, keysOf: ReadKeys, run: Run): Promise<Candidates[]> {
  const pairs = new PairIndex();
  for (const part of all) {
    const keyOf = await keysOf(part, run);
    const { rows, classes } = part;
    for (let i = 0; i < rows.length; i++) classes[i] = pairs.numberOf(classes[i]!, keyOf(rows[i]!));
    await run.pause();
  }
  const [sizes, isInGroup] = [new Uint32Array(pairs.size), new Uint8Array(pairs.size)];
  for (const part of all)
    for (const number of part.classes) {
      sizes[number]!++;
      if (part.group === group) isInGroup[number] = 1;
    }
  const isKept = (number: number) => sizes[number]! > 1 && isInGroup[number] === 1;
  return all.flatMap((part) =>
    inPages({
      ...part,
      rows: part.rows.filter((_, i) => isKept(part.classes[i]!)),
      classes: part.classes.filter(isKept),
    }),
  );
}

/** Compares the remaining rows exactly. An agent that reads a file again observes its lines at another time. */
async function duplicatesAmong(all: readonly Candidates[], group: LogGroup, run: Run): Promise<Rows> {
  /** `row` is undefined in other groups. */
  const firsts = new Map<string, { readonly order: LineOrder; readonly row: number | undefined }>();
  const duplicates: number[] = [];
  for (const part of all) {
    const { slice, first, rows } = part;
    const [lines, labelsOf, orderOf] = await Promise.all([
      readLines(slice, run.signal),
      readRowLabels(slice, run.signal),
      readOrders(part.group, part, run),
    ]);
    await run.inChunks(rows.length, 1024, (from, to) => {
      for (let i = from; i < to; i++) {
        const line = { order: orderOf(rows[i]!), row: part.group === group ? first + rows[i]! : undefined };
        const { stream, metadata } = labelsOf(rows[i]!);
        const sent = [...metadata].filter(([name]) => name !== 'observed_timestamp');
        const header = JSON.stringify([line.order[0], line.order[1], [...stream], sent]);
        const identity = digestOf(header + textOf(lines.values, lines.codes[rows[i]!]!));
        const known = firsts.get(identity);
        const [earlier, later] = known && compareOrders(known.order, line.order) < 0 ? [known, line] : [line, known];
        firsts.set(identity, earlier);
        if (later?.row !== undefined) duplicates.push(later.row);
      }
    });
  }
  return Uint32Array.from(duplicates).sort();
}
