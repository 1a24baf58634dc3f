// Finds duplicates: lines with the stream, time, content and metadata of a line that arrived earlier. An agent sends
// them when it resumes from its last saved position.
//
// The search is a partition refinement. Time is divided into buckets of a service and about a second. Only rows in a
// bucket that another group has too, or that has rows out of order, are candidates. They are divided into classes by
// time, then by stream, then by a hash of the line, and a row that is alone in its class drops out. So lines are read
// only if they share their stream and time with another one. The result for a group is cached.
import { hash } from 'node:crypto';
import { countBelow } from '@signaldb/columns';
import { hashBytes, PairIndex } from '@signaldb/hash';
import { textOf } from '@signaldb/query-kit';
import type { TimeRange } from '@signaldb/query-kit/time';
import { cached, readLines, readRowLabels, readStreams, streamKey } from '../labels/index.ts';
import { type Buckets, bucketsOf, rowsInBuckets } from './buckets.ts';
import { compareOrders, hashOfString, type LineOrder, readOrders } from './line-order.ts';
import type { LogGroup } from './log-group.ts';
import type { Plan } from './plan.ts';
import { byPages, type Part, type Rows } from './rows.ts';
import type { Run } from './run.ts';
import { matchingParts } from './select-rows.ts';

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
    const [min, max] = [Number(range.min ?? -Infinity), Number(range.max ?? Infinity)];
    const { mins, maxes } = await this.#bucketsOf(group);
    return mins.some((own, period) => own <= max && maxes[period]! >= min);
  }

  async #cachedOf(group: LogGroup): Promise<Rows> {
    const overlapping: LogGroup[] = [];
    for (const other of this.#run.overlapping(group)) {
      const [wider, narrower] = spanOf(other) > spanOf(group) ? [other, group] : [group, other];
      if (other === group || (await this.mayHaveRowsIn(wider, narrower.times))) overlapping.push(other);
    }
    if (overlapping.length === 1 && group.hasDistinctRows) return noRows;
    const context = digestOf(overlapping.map(({ key, rows }) => `${key} ${rows.rows}`).join());
    return cached(group.rows, `duplicates ${this.#selection} ${context}`, async () => {
      const value = await this.#find(group, overlapping);
      return { value, bytes: entryBytes + value.byteLength };
    });
  }

  async #find(group: LogGroup, overlapping: readonly LogGroup[]): Promise<Rows> {
    const run = this.#run;
    const own = await this.#bucketsOf(group);
    const ownBuckets = new Set(own.all);
    const suspect = new Set(group.hasDistinctRows ? [] : own.unordered);
    let candidates: Candidates[] = [];
    for (const other of overlapping.filter((each) => each !== group)) {
      const shared = (await this.#bucketsOf(other)).all.filter((bucket) => ownBuckets.has(bucket));
      for (const bucket of shared) suspect.add(bucket);
      candidates.push(...(await this.#rowsIn(other, new Set(shared))));
    }
    candidates.push(...(await this.#rowsIn(group, suspect)));
    for (const readKeys of [timeKeys, streamKeys, lineKeys])
      candidates = await refine(candidates, group, readKeys, run);
    return duplicatesAmong(candidates, group, run);
  }

  #bucketsOf(group: LogGroup): Promise<Buckets> {
    return cached(group.rows, `buckets ${this.#selection}`, async () => {
      const value = await bucketsOf((await matchingParts(group, this.#plan, this.#run)) ?? [], this.#run);
      return {
        value,
        bytes: entryBytes + 2 * value.mins.byteLength + value.all.byteLength + value.unordered.byteLength,
      };
    });
  }

  /** The selected rows of a group that are in some buckets. The first class of a row is its bucket. */
  async #rowsIn(group: LogGroup, buckets: ReadonlySet<number>): Promise<Candidates[]> {
    if (buckets.size === 0) return [];
    const found: Candidates[] = [];
    for (const part of (await matchingParts(group, this.#plan, this.#run)) ?? []) {
      const { rows, buckets: classes } = await rowsInBuckets(part, buckets, this.#run);
      if (rows.length > 0) found.push({ ...part, group, rows, classes });
      await this.#run.pause();
    }
    return found;
  }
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
async function refine(
  all: readonly Candidates[],
  group: LogGroup,
  readKeys: ReadKeys,
  run: Run,
): Promise<Candidates[]> {
  const pairs = new PairIndex();
  for (const part of all) {
    const keyOf = await readKeys(part, run);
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
  return all.flatMap((part) => {
    const classes = part.classes.filter(isKept);
    let end = 0;
    return byPages({ ...part, rows: part.rows.filter((_, i) => isKept(part.classes[i]!)) }).map((pages) => {
      end += pages.rows.length;
      return { ...pages, group: part.group, classes: classes.subarray(end - pages.rows.length, end) };
    });
  });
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
