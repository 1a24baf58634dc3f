// Applies a selector and a policy to a segment: first to its postings, and then to the label columns of each block.
import { PairIndex } from '@signaldb/hash';
import { isBoundName, type Labels, type Matcher } from '@signaldb/promql';
import { metricNameLabel, ownerLabel } from '@signaldb/query-kit/policy';
import type { Part } from '@signaldb/side-files/summary';
import { permittedSeries, type SeriesTest } from '../select/permitted-series.ts';
import type { MetricStore, StoredSegment } from '../select/point-groups.ts';
import { labelMatchersOf } from '../select/selector.ts';
import { isPromoted, type LabelRules } from '../select/stream-labels.ts';
import { noLabel } from '../series-index/group-index.ts';
import {
  type Block,
  labelOfColumn,
  nameColumn,
  openSegment,
  pointPrefix,
  resourcePrefix,
  type Segment,
  targetKind,
} from './segment.ts';

/** Opens a segment, and keeps its directory in the cache. */
export async function openStored({ rollUps }: MetricStore, { key, file }: StoredSegment): Promise<Segment> {
  const { cache } = rollUps!;
  const own = `${key}\0metric directory`;
  const segment = await openSegment(file, cache.get(own));
  if (!cache.has(own)) cache.set(own, segment.head, segment.head.bytes);
  return segment;
}

/** The columns from which a series gets a label, in the order of their precedence. */
export const columnsOf = (rules: LabelRules, name: string): string[] =>
  isPromoted(rules, name) ? [pointPrefix + name, resourcePrefix + name] : [pointPrefix + name];

/** Whether a part is the column of a label that series have. */
export function isShown(rules: LabelRules, part: string): boolean {
  const name = labelOfColumn(part);
  return (
    name !== undefined &&
    !rules.replicaLabels?.includes(name) &&
    (part.startsWith(pointPrefix) || isPromoted(rules, name))
  );
}

/** Whether a part is the column of a label that a result uses. Without `usedLabels`, it uses all. */
export const isUsedColumn = (rules: LabelRules, usedLabels: readonly string[] | undefined, part: string): boolean =>
  part === nameColumn || (isShown(rules, part) && (usedLabels?.includes(labelOfColumn(part)!) ?? true));

/** A label of a block's rows, as one column. Undefined if no row has it. */
export function labelIn(rules: LabelRules, block: Block, name: string): ReturnType<Block['column']> | undefined {
  const [first, second] = columnsOf(rules, name)
    .filter((column) => block.has(column))
    .map((column) => block.column(column));
  if (!first || !second) return first;
  return {
    codes: Uint32Array.from(first.codes, (code, row) => code || first.strings.length + second.codes[row]!),
    strings: first.strings.concat(second.strings),
  };
}

/** Divides the sets of some rows by a further column. */
function refineSets(setOf: Int32Array, rows: Uint32Array, codes: ArrayLike<number>): void {
  const pairs = new PairIndex();
  for (let i = 0, lastSet = -1, lastCode = -1, next = 0; i < rows.length; setOf[i++] = next) {
    if (setOf[i] === lastSet && codes[rows[i]!] === lastCode) continue;
    lastSet = setOf[i]!;
    lastCode = codes[rows[i]!]!;
    next = pairs.numberOf(lastSet, lastCode);
  }
}

/** Numbers the distinct label sets of some rows. They have the labels of the used columns, which must have been fetched. */
export function labelSetsIn(rules: LabelRules, block: Block, rows: Uint32Array, isUsed: (column: string) => boolean) {
  const names = [...new Set(block.columns.filter(isUsed).map((column) => labelOfColumn(column)!))].sort();
  const columns = names.map((name) => ({ name, ...labelIn(rules, block, name)! }));
  const setOf = new Int32Array(rows.length);
  for (const { codes } of columns) refineSets(setOf, rows, codes);
  const labelsOf = (row: number): Labels => {
    const labels: string[] = [];
    for (const { name, codes, strings } of columns)
      if (strings[codes[row]!] !== '') labels.push(name, strings[codes[row]!]!);
    return labels;
  };
  return { setOf, labelsOf };
}

/** Adds the blocks that have a wanted value. Returns false if that isn't known, because postings are left out. */
export async function addBlocks(
  segment: Segment,
  columns: readonly string[],
  isWanted: (value: string) => boolean,
  into: Set<number>,
): Promise<boolean> {
  const present = columns.filter((column) => segment.directory.columns.some(([name]) => name === column));
  for (const postings of await Promise.all(present.map((column) => segment.postings(column)))) {
    if (!postings) return false;
    const [values, counts] = [postings.strings('values'), postings.numbers('counts')];
    for (let i = 0, start = 0; i < counts.length; start += counts[i++]!) {
      if (!isWanted(values[i + 1]!)) continue;
      for (let at = start, block = 0, steps = postings.numbers('blocks'); at < start + counts[i]!; at++) {
        block += steps[at]!;
        into.add(block);
      }
    }
  }
  return true;
}

/** Keeps the rows that pass a test, in place. */
function keepRows(rows: Uint32Array, passes: (row: number) => boolean): Uint32Array {
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (passes(rows[i]!)) rows[count++] = rows[i]!;
  return rows.subarray(0, count);
}

/** The matchers of one selector, with the account's policy. */
export class RowSelector {
  readonly #rules: LabelRules;
  /** Those of the name come first. */
  readonly #matchers: readonly Matcher[];
  readonly #policyKeys: readonly string[];
  readonly #parts: ReadonlySet<string>;

  constructor(rules: LabelRules, matchers: readonly Matcher[]) {
    const { policy } = rules;
    this.#rules = rules;
    this.#matchers = [
      ...matchers.filter(({ name }) => name === '__name__'),
      ...labelMatchersOf(rules, matchers),
    ].filter(({ operator, value }) => operator !== '=~' || value !== '.*');
    const tests = policy ? [...policy.selectors.flat(), ...policy.owners] : [];
    this.#policyKeys = [...new Set(tests.flatMap((test) => [ownerLabel, ...test.pointKeys, ...test.resourceKeys]))];
    this.#parts = new Set([
      'series',
      ...this.#matchers.flatMap(({ name }) => columnsOf(rules, name)),
      ...this.#policyKeys.flatMap(bothColumns),
    ]);
  }

  /** Whether every row matches. */
  get takesAll(): boolean {
    return !this.#rules.policy && this.#matchers.length === 0;
  }

  /** Whether `rowsIn` reads a part. */
  needs(part: string): boolean {
    return this.#parts.has(part);
  }

  /** The blocks that may have matching rows, in order. */
  async blocksIn(segment: Segment): Promise<number[]> {
    let blocks = [...segment.directory.blocks.keys()];
    /** Keeps the blocks that pass any of the tests. */
    const narrow = async (tests: readonly (readonly [columns: string[], matcher: Matcher])[]) => {
      // One block costs about as much as the postings of a label.
      if (blocks.length <= 1) return;
      const found = new Set<number>();
      const known = await Promise.all(
        tests.map(([columns, { matches }]) => addBlocks(segment, columns, matches, found)),
      );
      if (known.every(Boolean)) blocks = blocks.filter((block) => found.has(block));
    };
    // `pod!=""` excludes few blocks of a metric, and has large postings.
    for (const matcher of this.#matchers)
      if (!matcher.matches('') && (matcher.operator !== '!=' || matcher === this.#matchers[0]))
        await narrow([[columnsOf(this.#rules, matcher.name), matcher]]);
    const { policy } = this.#rules;
    const firsts = policy && [
      ...policy.selectors.map((tests) => tests.find(({ name }) => name !== metricNameLabel)),
      ...policy.owners,
    ];
    if (firsts?.every((test) => test !== undefined))
      await narrow(
        firsts.map((test) => [[...new Set([...test.pointKeys, ...test.resourceKeys])].flatMap(bothColumns), test]),
      );
    return blocks;
  }

  /** The matching rows that have any of these hours, in order. */
  rowsIn(block: Block, series: Part, hours: number): Uint32Array {
    const masks = series.numbers('hours');
    let rows: Uint32Array = new Uint32Array(masks.length);
    let count = 0;
    for (let row = 0; row < masks.length; row++) if (masks[row]! & hours) rows[count++] = row;
    rows = rows.subarray(0, count);
    for (const { name, matches } of this.#matchers) {
      const column = rows.length > 0 ? labelIn(this.#rules, block, name) : undefined;
      const isMatch = (column?.strings ?? ['']).map((value) => matches(value));
      rows = keepRows(rows, (row) => isMatch[column ? column.codes[row]! : 0]!);
    }
    return this.#rules.policy && rows.length > 0 ? keepRows(rows, this.#permittedIn(block, series)) : rows;
  }

  /** The labels of a row's point are the set `2 * row`, and those of its resource the next one. */
  #permittedIn(block: Block, series: Part): (row: number) => boolean {
    let values: string[] = [];
    const columns = this.#policyKeys.flatMap(bothColumns).map((name) => {
      if (!block.has(name)) return undefined;
      const { codes, strings } = block.column(name);
      values = values.concat(strings);
      return { codes, first: values.length - strings.length };
    });
    const sets = {
      values,
      nameNumber: (name: string) => this.#policyKeys.indexOf(name),
      labelIn(set: number, name: number) {
        const column = columns[2 * name + (set & 1)];
        return column?.codes[set >> 1] ? column.first + column.codes[set >> 1]! : noLabel;
      },
    };
    const [metrics, kinds] = [series.numbers('metrics'), series.numbers('kinds')];
    const tests: SeriesTest[] = [];
    return (row) => {
      const isTarget = kinds[row] === targetKind;
      const at = 2 * metrics[row]! + Number(isTarget);
      tests[at] ??= permittedSeries(this.#rules.policy!, sets, {
        name: series.strings('metrics')[metrics[row]!]!,
        kind: isTarget ? 'target' : 'float',
      });
      return tests[at](2 * row, 2 * row + 1);
    };
  }
}

const bothColumns = (name: string): string[] => [pointPrefix + name, resourcePrefix + name];

/** A policy tests stored labels. A segment can't tell those from the bounds of OTLP's histograms. */
export const appliesToSegments = (policy: LabelRules['policy']): boolean =>
  !policy?.selectors.flat().some(({ name }) => isBoundName(name));
