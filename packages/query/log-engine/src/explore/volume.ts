// How many lines and bytes a selector has. The bytes are those of the lines, as for `bytes_over_time`.

import type { RowGroup } from '@signaldb/columns';
import type { LogQuery, MetricResult } from '@signaldb/logql';
import {
  cached,
  combinationsOf,
  distinctLabel,
  type LabelColumn,
  type Lines,
  readLines,
  readStreams,
  streamKey,
} from '../labels/index.ts';
import { type ScanOptions, scanLogs } from '../search/search-logs.ts';
import { readLinePages } from '../select/line-pages.ts';
import { codesIn } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { addNew } from './streams.ts';
import { stepsOf, Totals } from './totals.ts';

/** The lengths stay in the cache long after the lines, which take fifty times as much. */
function readLengths(rows: RowGroup, run: Run): Promise<Uint32Array> {
  const { signal } = run;
  return cached(rows, 'lengths of lines', async () => {
    const lengths = new Uint32Array(rows.rows);
    const add = (from: number, { codes, values: { starts, ends } }: Lines) => {
      for (let i = 0; i < codes.length; i++) lengths[from + i] = ends[codes[i]!]! - starts[codes[i]!]!;
    };
    const pages = await readLinePages(rows, 0, rows.rows, signal);
    if (!pages) add(0, await readLines(rows, signal));
    for (const page of pages ?? []) {
      add(page.from, page.decode((size) => run.pageMemory(size)) as Lines);
      await run.pause();
    }
    return { value: lengths, bytes: lengths.byteLength };
  });
}

/** Counts streams, groups (as `chunks`), lines and their bytes. */
export async function countLogs(query: LogQuery, options: ScanOptions) {
  const run = new Run(options);
  const streams = new Set<string>();
  const groups = new Set<string>();
  let [entries, bytes] = [0, 0];
  for await (const { group, rows } of scanLogs(query, options, run)) {
    const { codes, labels } = await readStreams(group.rows, run.signal);
    for (const code of codesIn(codes, labels.length, rows)) addNew(streams, streamKey(labels[code]!), run);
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

/** Rows with equal codes in all `columns` count for the same series. */
interface Grouped {
  readonly columns: readonly Pick<LabelColumn, 'codes' | 'count'>[];
  /** The labels of each series of a row, as names and values in turn. */
  seriesOf(row: number): string[][];
}

async function groupRows(rows: RowGroup, query: LogQuery, options: VolumeOptions): Promise<Grouped> {
  const { targetLabels, aggregateBy, signal } = options;
  const names = [...new Set(targetLabels ?? query.matchers.map(({ name }) => name))].sort();
  if (targetLabels === undefined && (aggregateBy === 'labels' || names.length === 0)) {
    const { codes, labels: streams } = await readStreams(rows, signal);
    const seriesOf = (row: number) => {
      const pairs = [...streams[codes[row]!]!];
      return aggregateBy === 'labels' ? pairs.map(([name]) => [name, '']) : [pairs.flat()];
    };
    return { columns: [{ codes, count: streams.length }], seriesOf };
  }
  const columns = await Promise.all(names.map((name) => distinctLabel(rows, name, signal)));
  const seriesOf = (row: number) => {
    const all = names.map((name, i) => [name, columns[i]?.text(columns[i].codes[row]!) ?? '']);
    const pairs = all.filter(([, value]) => value !== '');
    if (targetLabels && pairs.length < all.length) return [];
    return aggregateBy === 'labels' ? names.map((name) => [name, '']) : [pairs.flat()];
  };
  return { columns: columns.filter((column) => column !== undefined), seriesOf };
}

/** The series with the most bytes, the greatest first. A sample has the last millisecond of its step. */
export async function measureVolume(query: LogQuery, options: VolumeOptions): Promise<MetricResult> {
  const { stepNs, endNs, limit } = options;
  const stepMs = stepNs === undefined ? undefined : Math.max(1, Number(stepNs / 1_000_000n));
  const run = new Run(options);
  const found = new Map<string, Totals>();
  const totalsOf = (labels: readonly string[]): Totals => {
    const key = JSON.stringify(labels);
    if (!found.has(key)) {
      run.addListItem(key.length);
      found.set(key, new Totals());
    }
    return found.get(key)!;
  };
  for await (const { group, rows } of scanLogs(query, options, run)) {
    const { columns, seriesOf } = await groupRows(group.rows, query, options);
    const { numbers } = combinationsOf(columns, rows);
    const lengths = await readLengths(group.rows, run);
    const stepOf = stepMs === undefined ? () => 0 : stepsOf(await run.timesOf(group.rows), stepMs);
    const ofCombination: Totals[][] = [];
    for (let i = 0; i < rows.length; ) {
      const [number, step] = [numbers[i]!, stepOf(rows[i]!)];
      ofCombination[number] ??= seriesOf(rows[i]!).map(totalsOf);
      let bytes = 0;
      for (; i < rows.length && numbers[i] === number && stepOf(rows[i]!) === step; i++) bytes += lengths[rows[i]!]!;
      for (const totals of ofCombination[number]) if (totals.add(step, bytes)) run.addListItem(0);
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
