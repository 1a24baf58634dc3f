// Checks that no row of a sorted row group repeats another one, so that readers needn't look for duplicates.
import { HashIndex, hashBytes } from '@signaldb/hash';
import type { PackedColumn, PackedRows } from './pack.ts';
import { compareText } from './series-order.ts';
import { columnNamed } from './sort.ts';

/** What makes two rows distinct. The order of the rows must put possible duplicates into one run of equal times. */
export interface RowIdentity {
  /** A column of 64-bit integers. Its chunks get the mark. */
  readonly time: string;
  /** The column of strings that differs most often. */
  readonly content: string;
  /** The prefixes of other columns of strings. They count if both rows have a value, and no other column can hide it. */
  readonly labels: readonly string[];
  /** The names of labels that readers ignore or normalize, without a prefix. */
  readonly ignored?: readonly string[];
  /** Columns of maps whose entries may hide any label of their row. */
  readonly overflows?: readonly string[];
}

/** With more rows of one time, content and common labels, the check gives up, because it compares each pair of them. */
const comparisonsMax = 256;

const isEmpty = ({ offsets }: PackedColumn, row: number): boolean => offsets![row] === offsets![row + 1];

type Hasher = (row: number, seed: number) => number;

function hasherOf({ values, offsets }: PackedColumn): Hasher {
  const view = new DataView(values!.buffer, values!.byteOffset, values!.byteLength);
  return (row, seed) => hashBytes(view, offsets![row]!, offsets![row + 1]! - offsets![row]!, seed);
}

/** Equal for all columns that may give the same label: without the scope, punctuation, and what readers add to a name. */
const stemOf = (name: string): string =>
  name
    .slice(name.indexOf('.') + 1)
    .replace(/[^a-zA-Z0-9]/g, '')
    .replace(/^(key)+/, '')
    .replaceAll('extracted', '');

/** The names of the columns whose values readers show as they are. */
function shownLabels(names: readonly string[], { labels, ignored = [] }: RowIdentity): Set<string> {
  const byStem = Map.groupBy([...names, ...ignored], stemOf);
  const isShown = (name: string) =>
    labels.some((prefix) => name.startsWith(prefix)) && byStem.get(stemOf(name))!.length === 1;
  return new Set(names.filter(isShown));
}

/** Whether readers show all labels as they are, if only the named columns have values. */
export function showsAllLabels(names: readonly string[], identity: RowIdentity): boolean {
  const shown = shownLabels(names, identity);
  const isLabel = (name: string) => identity.labels.some((prefix) => name.startsWith(prefix));
  return names.every((name) => (isLabel(name) ? shown.has(name) : !identity.overflows?.includes(name)));
}

/** Returns a test of the row groups of some rows. False means that a group may have duplicates. */
export function distinctRowsTest(packed: PackedRows, identity: RowIdentity): (rows: Int32Array) => boolean {
  const stringsNamed = (isWanted: (name: string) => boolean) =>
    packed.data.filter(({ offsets, values }, i) => offsets && values && isWanted(packed.columns[i]!.name));
  const [content] = stringsNamed((name) => name === identity.content);
  if (!content) return () => false;
  const names = packed.columns.map(({ name }) => name);
  const shown = shownLabels(names, identity);
  const labels = stringsNamed((name) => shown.has(name));
  const overflows = packed.data.filter((_, i) => identity.overflows?.includes(packed.columns[i]!.name));
  const differIn = (column: PackedColumn, a: number, b: number) =>
    !isEmpty(column, a) && !isEmpty(column, b) && compareText(column, a, b) !== 0;
  const differ = (a: number, b: number) =>
    differIn(content, a, b) ||
    (overflows.every((column) => isEmpty(column, a) && isEmpty(column, b)) &&
      labels.some((column) => differIn(column, a, b)));
  const words = columnNamed(packed, identity.time).column.values as Int32Array;
  const haveSameTime = (a: number, b: number) => words[2 * a] === words[2 * b] && words[2 * a + 1] === words[2 * b + 1];
  const index = new HashIndex();
  const ofContent = [hasherOf(content)];
  const ofLabels = labels.map(hasherOf);

  /** Compares the rows whose hashes are equal. Undefined if a row has more than `max` such rows before it. */
  function compareRun(run: Int32Array, hashers: readonly Hasher[], max: number): boolean | undefined {
    index.clear();
    for (let i = 0; i < run.length; i++) {
      let [hash, comparisons] = [0, 0];
      for (const hashOf of hashers) hash = hashOf(run[i]!, hash);
      for (let earlier = index.find(hash); earlier >= 0; earlier = index.findNext(earlier)) {
        if (++comparisons > max) return undefined;
        if (!differ(run[i]!, run[earlier]!)) return false;
      }
      index.add(hash);
    }
    return true;
  }

  /** Many pods may write the same line in one second. Labels that every row has tell them apart. */
  function isDistinctRun(run: Int32Array): boolean {
    const byContent = compareRun(run, ofContent, 1);
    if (byContent !== undefined) return byContent;
    const mayHide = overflows.some((column) => run.some((row) => !isEmpty(column, row)));
    const isTelling = (column: PackedColumn) =>
      !mayHide && differIn(column, run[0]!, run.at(-1)!) && run.every((row) => !isEmpty(column, row));
    const hashers = [...ofContent, ...ofLabels.filter((_, i) => isTelling(labels[i]!))];
    return compareRun(run, hashers, comparisonsMax) ?? false;
  }

  return (rows) => {
    for (let from = 0, to = 1; from < rows.length; from = to++) {
      while (to < rows.length && haveSameTime(rows[from]!, rows[to]!)) to++;
      if (to - from > 1 && !isDistinctRun(rows.subarray(from, to))) return false;
    }
    return true;
  };
}
