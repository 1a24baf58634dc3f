// How many lines and bytes a selector has. The bytes are those of the lines, as for `bytes_over_time`.

import type { Column, RowGroup } from '@signaldb/columns';
import type { LogQuery, MetricResult } from '@signaldb/logql';
import type { TextValues } from '@signaldb/query-kit';
import { cached, GroupLabels, streamKey } from '../labels/index.ts';
import { type ScanOptions, scanLogs } from '../search/search-logs.ts';
import { readLinePages } from '../select/line-pages.ts';
import { Run } from '../select/run.ts';
import { ListMemory } from './list-memory.ts';
import { streamsOfRows } from './streams.ts';
import { readSteps, Totals } from './totals.ts';

/** The lengths stay in the cache long after the lines, which take fifty times as much. */
function readLengths(rows: RowGroup, run: Run): Promise<Uint32Array> {
  const { signal } = run;
  return cached(rows, 'lengths of lines', async () => {
    const lengths = new Uint32Array(rows.rows);
    const add = (from: number, { codes, values }: Pick<Column, 'codes' | 'values'>) => {
      const { starts, ends } = values as TextValues;
      for (let i = 0; i < codes.length; i++)
        if (codes[i] !== 0) lengths[from + i] = ends[codes[i]!]! - starts[codes[i]!]!;
    };
    const pages = await readLinePages(rows, 0, rows.rows, signal);
    if (!pages) add(0, await new GroupLabels(rows, signal).lines());
    for (const page of pages ?? []) {
      add(
        page.from,
        page.decode((size) => run.pageMemory(size)),
      );
      await run.pause();
    }
    return { value: lengths, bytes: lengths.byteLength };
  });
}

/** Counts streams, groups (as `chunks`), lines and their bytes. */
export async function countLogs(query: LogQuery, options: ScanOptions) {
  const memory = new ListMemory(options);
  const run = new Run(options);
  const streams = new Set<string>();
  const groups = new Set<string>();
  let [entries, bytes] = [0, 0];
  for await (const { group, rows } of scanLogs(query, options)) {
    for (const key of (await streamsOfRows(new GroupLabels(group.rows, options.signal), rows)).map(streamKey)) {
      if (!streams.has(key)) memory.add(key.length);
      streams.add(key);
    }
    const lengths = await readLengths(group.rows, run);
    for (const row of rows) bytes += lengths[row]!;
    entries += rows.length;
    groups.add(group.key);
  }
  return { streams: streams.size, chunks: groups.size, entries, bytes };
}

export interface VolumeOptions extends ScanOptions {
  /** Absent: one sample for all of the time. */
  readonly stepNs?: bigint | undefined;
  /** Only lines that have all of these labels count. Default: the labels of the selector, which lines may lack. */
  readonly targetLabels?: readonly string[] | undefined;
  /** `series`: a series for each combination of values. `labels`: one for each name, with an empty value. */
  readonly aggregateBy: 'series' | 'labels';
  readonly limit: number;
}

/** Divides the rows of a group into classes. The bytes of a class count for each of its series. */
interface Classes {
  readonly codes: ArrayLike<number>;
  /** The labels of the series of a row's class, as names and values in turn. */
  seriesOf(row: number): string[][];
}

async function classify(
  labels: GroupLabels,
  query: LogQuery,
  rows: Uint32Array,
  options: VolumeOptions,
): Promise<Classes> {
  const { targetLabels, aggregateBy } = options;
  const names = [...new Set(targetLabels ?? query.matchers.map(({ name }) => name))].sort();
  if (targetLabels === undefined && (aggregateBy === 'labels' || names.length === 0)) {
    const { codes, labels: streams } = await labels.streams();
    const seriesOf = (row: number) => {
      const pairs = [...streams[codes[row]!]!];
      return aggregateBy === 'labels' ? pairs.map(([name]) => [name, '']) : [pairs.flat()];
    };
    return { codes, seriesOf };
  }
  const columns = await Promise.all(names.map((name) => labels.distinctLabel(name)));
  const present = columns.filter((column) => column !== undefined);
  const codes = new Uint32Array(rows.at(-1)! + 1);
  for (const { codes: own, count } of present) {
    const pairs = new Map<number, number>();
    let [lastPair, lastCode] = [-1, 0];
    for (const row of rows) {
      const pair = codes[row]! * (count + 1) + own[row]!;
      if (pair !== lastPair) {
        lastPair = pair;
        lastCode = pairs.get(pair) ?? pairs.size;
        pairs.set(pair, lastCode);
      }
      codes[row] = lastCode;
    }
  }
  const seriesOf = (row: number) => {
    const all = names.map((name, i) => [name, columns[i]?.text(columns[i].codes[row]!) ?? '']);
    const pairs = all.filter(([, value]) => value !== '');
    if (targetLabels && pairs.length < all.length) return [];
    return aggregateBy === 'labels' ? names.map((name) => [name, '']) : [pairs.flat()];
  };
  return { codes, seriesOf };
}

/** The series with the most bytes, the greatest first. A sample has the last millisecond of its step. */
export async function measureVolume(query: LogQuery, options: VolumeOptions): Promise<MetricResult> {
  const { signal, stepNs, endNs, limit } = options;
  const stepMs = stepNs === undefined ? undefined : Math.max(1, Number(stepNs / 1_000_000n));
  const memory = new ListMemory(options);
  const run = new Run(options);
  const found = new Map<string, Totals>();
  const totalsOf = (labels: readonly string[]): Totals => {
    const key = JSON.stringify(labels);
    if (!found.has(key)) {
      memory.add(key.length);
      found.set(key, new Totals());
    }
    return found.get(key)!;
  };
  for await (const { group, rows } of scanLogs(query, options)) {
    const { codes, seriesOf } = await classify(new GroupLabels(group.rows, signal), query, rows, options);
    const lengths = await readLengths(group.rows, run);
    const stepOf = stepMs === undefined ? () => 0 : await readSteps(group.rows, stepMs, signal);
    const ofClass: Totals[][] = [];
    for (let i = 0; i < rows.length; ) {
      const first = rows[i]!;
      const [code, step] = [codes[first]!, stepOf(first)];
      let bytes = 0;
      for (; i < rows.length && codes[rows[i]!] === code && stepOf(rows[i]!) === step; i++) bytes += lengths[rows[i]!]!;
      ofClass[code] ??= seriesOf(first).map(totalsOf);
      for (const totals of ofClass[code]) if (totals.add(step, bytes)) memory.add(0);
    }
  }
  const endMs = Number(endNs / 1_000_000n);
  const timeMsOf = (step: number) => (stepMs === undefined ? endMs : Math.min(endMs, (step + 1) * stepMs - 1));
  const series = [...found]
    .sort(([a, ofA], [b, ofB]) => ofB.total - ofA.total || (a < b ? -1 : 1))
    .slice(0, limit)
    .map(([key, totals]) => ({ labels: JSON.parse(key) as string[], ...totals.samples(timeMsOf) }));
  return { type: stepMs === undefined ? 'vector' : 'matrix', series, warnings: [] };
}
