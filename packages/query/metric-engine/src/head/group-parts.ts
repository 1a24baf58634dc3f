// A row group as a part of a head's answer: the integers of its index, and its samples as runs.

import { type Columns, type RowGroup, sliceColumn } from '@signaldb/columns';
import { viewOf } from '@signaldb/query-kit';
import { signalTableOf } from '@signaldb/tables';
import type { Metric } from '../rows/metric.ts';
import { indexedGroup, type PointGroup, type Times } from '../select/point-groups.ts';
import { GroupIndex } from '../series-index/group-index.ts';
import type { Interval } from '../series-index/intervals.ts';
import { Bytes } from './bytes.ts';
import type { LabelIndex } from './label-index.ts';
import { encodePart, labelNumbers, sampleBytesMax, setNumbers, streamsMax, usedTexts } from './part-bytes.ts';
import type { RequestedPoints } from './requested-points.ts';
import { type DecodedSamples, decodeRuns, RunWriter } from './sample-runs.ts';

const arrayNames = [
  ...['labelNames', 'setSizes', 'setLabels', 'metricStarts'],
  ...['resources', 'attributes', 'rowStarts', 'rowCounts'],
] as const;

/** The JSON object of such a part. */
export interface GroupHeader {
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

const rowsMax = 131_072;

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

  /** Adds a series with its samples, if it has any. */
  addSamples(id: number, points: RequestedPoints): void {
    const rows = points.write(id, this.#samples);
    if (rows > 0) this.#add(id, this.#rows, rows);
    this.#rows += rows;
  }

  addTarget(id: number, intervals: readonly Interval[]): void {
    for (const { startMs, endMs } of intervals) this.#add(id, this.#targetTimesMs.push(startMs, endMs) / 2 - 1, 0);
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
    for (const numbers of [setNumbers, labelNumbers]) numbers.clear();
    setNumbers.numberOf(0);
    const resources = ids.map((id) => setNumbers.numberOf(resourceOf[id]!));
    const attributes = ids.map((id) => setNumbers.numberOf(attributesOf[id]!));
    const { setSizes, setLabels } = this.#usedSets();
    const { names, values, labelNames } = usedTexts(this.#labels);
    const ofSets = [labelNames, setSizes, setLabels, [...metricStarts, ids.length]];
    const arrays = [...ofSets, resources, attributes, this.#rowStarts, this.#rowCounts];
    const header: GroupHeader = {
      table: this.#table,
      metrics,
      minTimeMs: this.#times.startMs,
      maxTimeMs: this.#times.endMs,
      names,
      values,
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

const none = new Uint8Array(0);

/** @param bytes those after the header */
export function decodeGroup(header: GroupHeader, bytes: Uint8Array): PointGroup {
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
