// The parts of a head's answer as bytes. Each begins with the length of a JSON object, and that object. For a list, that is
// all. A row group goes on with the integers of its index, and with its samples as runs. A change of these
// bytes needs a new `headVersion` in @signaldb/protocol.

import { type Columns, type RowGroup, sliceColumn } from '@signaldb/columns';
import { withCapacity } from '@signaldb/hash';
import { viewOf } from '@signaldb/query-kit';
import { signalTableOf } from '@signaldb/tables';
import type { Metric } from '../rows/metric.ts';
import { type HeadAnswer, indexedGroup, type PointGroup, type Times } from '../select/point-groups.ts';
import { GroupIndex } from '../series-index/group-index.ts';
import type { Span } from '../series-index/spans.ts';
import { Bytes } from './bytes.ts';
import { type Generation, writeBase } from './generation.ts';
import type { LabelIndex } from './label-index.ts';
import type { SampleBuffer } from './sample-buffer.ts';
import { type DecodedSamples, decodeRuns, RunWriter } from './sample-runs.ts';

const arrayNames = [
  ...['labelNames', 'setSizes', 'setLabels', 'metricStarts'],
  ...['resources', 'attributes', 'rowStarts', 'rowCounts'],
] as const;

interface ListHeader {
  readonly metrics: readonly Metric[];
  readonly entries: readonly string[];
}

interface GroupHeader {
  readonly table: string;
  readonly metrics: readonly Metric[];
  readonly minTimeMs: number;
  readonly maxTimeMs: number;
  readonly names: readonly string[];
  readonly values: readonly string[];
  readonly targetTimesMs: readonly number[];
  /** Those of `arrayNames`. */
  readonly lengths: readonly number[];
}

const [rowsMax, streamsMax, sampleBytesMax] = [131_072, 16_384, 2 << 20];

function encodePart(header: object, arrays: readonly (readonly number[])[] = [], samples?: Uint8Array): Uint8Array {
  const json = Buffer.from(JSON.stringify(header));
  const intsAt = 4 + 4 * Math.ceil(json.length / 4);
  const count = arrays.reduce((sum, { length }) => sum + length, 0);
  const bytes = new Uint8Array(intsAt + 4 * count + (samples?.length ?? 0));
  viewOf(bytes).setUint32(0, json.length, true);
  bytes.set(json, 4);
  const ints = new Uint32Array(bytes.buffer, intsAt, count);
  let at = 0;
  for (const array of arrays) {
    ints.set(array, at);
    at += array.length;
  }
  if (samples) bytes.set(samples, intsAt + 4 * count);
  return bytes;
}

export const encodeList = (list: ListHeader): Uint8Array => encodePart(list);

/** Gives some of the numbers of an index new ones from 0. */
class Renumbering {
  /** The old numbers, in the order of the new ones. */
  readonly used: number[] = [];
  #numbers = new Int32Array(1024);

  numberOf(old: number): number {
    if (old >= this.#numbers.length) this.#numbers = withCapacity(this.#numbers, old + 1);
    this.#numbers[old] ||= this.used.push(old);
    return this.#numbers[old]! - 1;
  }

  clear(): void {
    for (const old of this.used) this.#numbers[old] = 0;
    this.used.length = 0;
  }
}

/** Shared by all groups, because their arrays are as long as those of the head. */
const [setNumbers, labelNumbers, nameNumbers] = [new Renumbering(), new Renumbering(), new Renumbering()];

/** Collects series, in the order of their metrics, into row groups. */
export class GroupWriter {
  readonly #table: string;
  readonly #labels: LabelIndex;
  readonly #times: Times;
  readonly #samples = new RunWriter(new Bytes(4096));
  #ids: number[] = [];
  #rowStarts: number[] = [];
  #rowCounts: number[] = [];
  #targetTimesMs: number[] = [];
  #rows = 0;

  /** @param times the groups say that all their series have these times */
  constructor(table: string, labels: LabelIndex, times: Times) {
    this.#table = table;
    this.#labels = labels;
    this.#times = times;
  }

  get isEmpty(): boolean {
    return this.#ids.length === 0;
  }

  get isFull(): boolean {
    return this.#rows >= rowsMax || this.#ids.length >= streamsMax || this.#samples.out.length >= sampleBytesMax;
  }

  /** Adds a series without rows. */
  addSeries(id: number): void {
    this.#add(id, this.#rows, 0);
  }

  /** Adds a series with its samples in some generations, if it has any. Those before `fromMs` may be left out. */
  addSamples(id: number, generations: readonly Generation[], fromMs: number): void {
    let rows = 0;
    for (const generation of generations) rows += generation.write(id, this.#samples, fromMs);
    if (rows > 0) this.#add(id, this.#rows, rows);
    this.#rows += rows;
  }

  /** Adds a series with the current samples of a buffer, if it has any. */
  addBuffered(id: number, { timesMs, values, start, end, stale }: SampleBuffer): void {
    if (start === end) return;
    writeBase(this.#samples, timesMs[start]!);
    this.#samples.begin(end - start, timesMs[start]!);
    for (let i = start; i < end; i++) this.#samples.add(timesMs[i]!, values[i]!, !stale.includes(i - start));
    this.#add(id, this.#rows, end - start);
    this.#rows += end - start;
  }

  addTarget(id: number, spans: readonly Span[]): void {
    for (const { startMs, endMs } of spans) this.#add(id, this.#targetTimesMs.push(startMs, endMs) / 2 - 1, 0);
  }

  #add(id: number, rowStart: number, rows: number): void {
    this.#ids.push(id);
    this.#rowStarts.push(rowStart);
    this.#rowCounts.push(rows);
  }

  /** Returns the group, and starts another one. */
  take(): Uint8Array {
    const { metricOf, resourceOf, attributesOf } = this.#labels;
    const ids = this.#ids;
    const metricStarts: number[] = [];
    for (let i = 0; i < ids.length; i++)
      if (i === 0 || metricOf[ids[i]!] !== metricOf[ids[i - 1]!]) metricStarts.push(i);
    const metrics = metricStarts.map((first) => this.#labels.metrics[metricOf[ids[first]!]!]!);
    for (const numbers of [setNumbers, labelNumbers, nameNumbers]) numbers.clear();
    setNumbers.numberOf(0);
    const resources = ids.map((id) => setNumbers.numberOf(resourceOf[id]!));
    const attributes = ids.map((id) => setNumbers.numberOf(attributesOf[id]!));
    const { setSizes, setLabels } = this.#usedSets();
    const labelNames = labelNumbers.used.map((label) => nameNumbers.numberOf(this.#labels.labelNames[label]!));
    const ofSets = [labelNames, setSizes, setLabels, [...metricStarts, ids.length]];
    const arrays = [...ofSets, resources, attributes, this.#rowStarts, this.#rowCounts];
    const header: GroupHeader = {
      table: this.#table,
      metrics,
      minTimeMs: this.#times.startMs,
      maxTimeMs: this.#times.endMs,
      names: nameNumbers.used.map((name) => this.#labels.names[name]!),
      values: labelNumbers.used.map((label) => this.#labels.values[label]!),
      targetTimesMs: this.#targetTimesMs,
      lengths: arrays.map(({ length }) => length),
    };
    const { out } = this.#samples;
    const part = encodePart(header, arrays, out.bytes.subarray(0, out.length));
    [this.#ids, this.#rowStarts, this.#rowCounts, this.#targetTimesMs] = [[], [], [], []];
    this.#rows = out.length = 0;
    return part;
  }

  #usedSets(): { setSizes: number[]; setLabels: number[] } {
    const labels = this.#labels;
    const all = labels.setLabels;
    const setLabels: number[] = [];
    const setSizes = setNumbers.used.map((set) => {
      const [start, end] = [labels.startOf(set), labels.startOf(set + 1)];
      for (let at = start; at < end; at++) setLabels.push(labelNumbers.numberOf(all[at]!));
      return end - start;
    });
    return { setSizes, setLabels };
  }
}

/** Reads the parts that heads have yielded for one request. The bytes must not change. */
export function decodeHeadParts(parts: readonly Uint8Array[]): HeadAnswer {
  const groups: PointGroup[] = [];
  const lists: ListHeader[] = [];
  for (const part of parts) {
    const bytes = part.byteOffset % 4 === 0 ? part : new Uint8Array(part);
    const size = viewOf(bytes).getUint32(0, true);
    const header = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset + 4, size).toString());
    if ('entries' in header) lists.push(header);
    else groups.push(decodeGroup(header, bytes.subarray(4 + 4 * Math.ceil(size / 4))));
  }
  return { groups, metrics: lists.flatMap(({ metrics }) => metrics), entries: lists.flatMap(({ entries }) => entries) };
}

const none = new Uint8Array(0);

function decodeGroup(header: GroupHeader, bytes: Uint8Array): PointGroup {
  const { table, metrics, minTimeMs, maxTimeMs, names, values, targetTimesMs, lengths } = header;
  let at = 0;
  const arrays = Object.fromEntries(
    arrayNames.map((name, i) => {
      const array = new Uint32Array(bytes.buffer, bytes.byteOffset + at, lengths[i]!);
      at += array.byteLength;
      return [name, array];
    }),
  ) as Record<(typeof arrayNames)[number], Uint32Array>;
  const streams = arrays.rowCounts.length;
  const ticks = { firstTicks: new Uint8Array(streams), lastTicks: new Uint16Array(streams).fill(0xffff) };
  const data = { ...arrays, ...ticks, names, values, targetTimesMs, isAscending: false, order: none, startKeys: none };
  const index = new GroupIndex({ metrics, minTimeMs, maxTimeMs }, data);
  return indexedGroup(table, index, rowsOfRuns(table, viewOf(bytes.subarray(at)), index.rows));
}

/** Samples take several times as much memory when they are decoded, so the garbage collector may take that back. */
function rowsOfRuns(table: string, view: DataView, rows: number): RowGroup {
  let decoded: WeakRef<DecodedSamples> | undefined;
  async function read(paths: readonly string[]): Promise<Columns> {
    const samples = decoded?.deref() ?? decodeRuns(signalTableOf(table)!, view, rows);
    decoded = new WeakRef(samples);
    return samples.others ? new Map([...samples.columns, ...(await samples.others.read(paths))]) : samples.columns;
  }
  return {
    rows,
    leaves: new Map(),
    range: () => undefined,
    read,
    readRows: async (paths, from, to) =>
      new Map(Array.from(await read(paths), ([path, column]) => [path, sliceColumn(column, from, to)])),
    derived: (_, make) => make().value,
    known: () => undefined,
  };
}
