// The index of one row group. A stream is the rows with the same metric, resource and attributes. It is one series, or
// several for a classic histogram or a summary. packages/query/metric-engine/docs/series-index-format.md describes the stored form.
import type { Codes } from '@signaldb/columns';
import type { Metric } from '../rows/metric.ts';
import { hashLabel } from './hashes.ts';

export type FileLabels = ReadonlyMap<string, readonly string[] | null>;

/** What decides whether a query needs the rest of a group's index. */
export interface GroupSummary {
  readonly metrics: readonly Metric[];
  readonly minTimeMs: number;
  readonly maxTimeMs: number;
  /** The names of its labels. Only stored indexes from version 3 on have it. */
  readonly labelNames?: readonly string[] | undefined;
  /** Only stored indexes before version 3 have it. See `mayHaveLabel`. */
  readonly labelFilter?: Uint8Array | undefined;
  /** The values of each label in the group's whole file; null if they are too many. As `labelFilter`. */
  readonly fileLabels?: FileLabels | undefined;
}

/** The arrays of an index, in the order in which they are stored. */
export const arrayNames = [
  'labelNames',
  'setSizes',
  'setLabels',
  'metricStarts',
  'resources',
  'attributes',
  'rowStarts',
  'rowCounts',
  'firstTicks',
  'lastTicks',
  'order',
  'startKeys',
  'timeLists',
  'timeSteps',
] as const;

/** In `startKeys`: the rows of the stream have several start times. Equal start times have equal keys. */
export const severalStarts = 0;

/** About 50 days, in milliseconds. */
const startKeyModulus = 0xffff_fffb;

/** The key of a start time. That of an unknown one is 1. */
export const startKeyOf = (startMs: number): number => (startMs % startKeyModulus) >>> 0 || 1;

/** The last start time up to `timeMs` that has this key, or 0. The stored one may be a multiple of 50 days earlier. */
export const startWithKey = (key: number, timeMs: number): number =>
  key <= 1 ? 0 : timeMs - ((timeMs - key) % startKeyModulus);

/** An index as plain data. */
export interface IndexData
  extends Readonly<Record<Exclude<(typeof arrayNames)[number], 'timeLists' | 'timeSteps'>, Codes>> {
  /** The distinct names of labels. */
  readonly names: readonly string[];
  /** The distinct labels: label `i` has the name `names[labelNames[i]]` and the value `values[i]`. */
  readonly values: readonly string[];
  /** The first and the last time of each stream of `target_info`, at twice its row start. */
  readonly targetTimesMs: readonly number[];
  /** Whether the rows of each stream are in the order of time. */
  readonly isAscending: boolean;
  /** For each stream, the position of its times in `timeSteps`. Only some stored indexes have both: see `TimeLists`. */
  readonly timeLists?: Codes;
  readonly timeSteps?: Codes;
}

/** In place of the number of a label that a set lacks. */
export const noLabel = -1;

/** The times of a stream are kept as ticks: this many equal parts of the group's time range. */
const ticks = 0xffff;

/** The tick of a time. It never decreases as the time grows. */
export const tickOf = ({ minTimeMs, maxTimeMs }: GroupSummary, timeMs: number): number =>
  Math.floor(((timeMs - minTimeMs) / (maxTimeMs - minTimeMs + 1)) * ticks);

/** Copies numbers into the smallest array that holds them. */
export function narrow(numbers: Uint32Array): Codes {
  let bits = 0;
  for (let i = 0; i < numbers.length; i++) bits |= numbers[i]!;
  return new (bits >>> 16 ? Uint32Array : bits >>> 8 ? Uint16Array : Uint8Array)(numbers);
}

/** For each name, its position among the sorted names. */
export function ranksOf(names: readonly string[]): Uint32Array {
  const ranks = new Uint32Array(names.length);
  for (const [rank, name] of [...names.keys()].sort((a, b) => (names[a]! < names[b]! ? -1 : 1)).entries())
    ranks[name] = rank;
  return ranks;
}

/**
 * The streams of a row group. Those of metric `m` have the numbers from `metricStarts[m]` to `metricStarts[m + 1]`. A stream
 * has two sets of labels, `resources[s]` and `attributes[s]`, and `rowCounts[s]` rows from `rowStarts[s]` on. If `order`
 * isn't empty, these are positions in `order`, which has the rows. Two streams may have the same labels.
 */
export class GroupIndex {
  readonly summary: GroupSummary;
  readonly data: IndexData;
  /** Set `i` has the elements of `setLabels` from `setStarts[i]` to `setStarts[i + 1]`, sorted by name. Set 0 is empty. */
  readonly setStarts: Uint32Array;
  /** At twice the number of a label, once `hashSet` was called for a set that has it. */
  readonly labelHashes: Int32Array;
  /** At twice the number of a set, after `hashSet`. They are equal for equal sets of all groups. */
  readonly setHashes: Int32Array;

  /** For each name, its position among the sorted names. */
  readonly nameRanks: Uint32Array;

  /** The number of rows that it has. */
  readonly rows: number;

  constructor(summary: GroupSummary, data: IndexData) {
    const { setSizes, names, values } = data;
    this.summary = summary;
    this.data = data;
    let rows = 0;
    for (let stream = 0; stream < data.rowCounts.length; stream++) rows += data.rowCounts[stream]!;
    this.rows = rows;
    this.setStarts = new Uint32Array(setSizes.length + 1);
    for (let set = 0; set < setSizes.length; set++) this.setStarts[set + 1] = this.setStarts[set]! + setSizes[set]!;
    this.nameRanks = ranksOf(names);
    this.labelHashes = new Int32Array(2 * values.length);
    this.setHashes = new Int32Array(2 * setSizes.length);
  }

  /** The memory of the index, without its summary. */
  get bytes(): number {
    const { data } = this;
    let bytes = 2048 + 8 * data.targetTimesMs.length + 12 * data.setSizes.length;
    for (const texts of [data.names, data.values]) for (const text of texts) bytes += 40 + text.length;
    return arrayNames.reduce((sum, name) => sum + (data[name]?.byteLength ?? 0), bytes);
  }

  /** Computes the hash of a set and of its labels, unless it is known. Returns its position in `setHashes`. */
  hashSet(set: number): number {
    const { setHashes, labelHashes, setStarts } = this;
    if (setHashes[2 * set] !== 0) return 2 * set;
    const { names, labelNames, values, setLabels } = this.data;
    let low = 0;
    let high = 0;
    for (let i = setStarts[set]!; i < setStarts[set + 1]!; i++) {
      const label = setLabels[i]!;
      if (labelHashes[2 * label] === 0) hashLabel(names[labelNames[label]!]!, values[label]!, labelHashes, label);
      low = (low + labelHashes[2 * label]!) | 0;
      high = (high + labelHashes[2 * label + 1]!) | 0;
    }
    setHashes[2 * set] = low;
    setHashes[2 * set + 1] = high;
    return 2 * set;
  }

  nameOf(label: number): string {
    return this.data.names[this.data.labelNames[label]!]!;
  }

  /** The span of time of a stream of `target_info`. */
  targetTimes(stream: number): { startMs: number; endMs: number } {
    const { targetTimesMs, rowStarts } = this.data;
    return { startMs: targetTimesMs[2 * rowStarts[stream]!]!, endMs: targetTimesMs[2 * rowStarts[stream]! + 1]! };
  }

  /** The label of a set that has this name, by its number in `names`, or `noLabel`. */
  labelIn(set: number, name: number): number {
    const { setLabels, labelNames } = this.data;
    for (let i = this.setStarts[set]!, end = this.setStarts[set + 1]!; i < end; i++)
      if (labelNames[setLabels[i]!] === name) return setLabels[i]!;
    return noLabel;
  }
}

/** The memory of a summary. */
export const bytesOfSummary = ({ metrics }: GroupSummary): number =>
  metrics.reduce((sum, { name, help, bounds }) => sum + 256 + name.length + help.length + 32 * bounds.length, 128);
