// Exact lists of streams, labels and values. They come from summaries or from the columns of labels, so no line is read.

import type { RowGroup } from '@signaldb/columns';
import type { LogQuery } from '@signaldb/logql';
import { type LabelSet, readStreamLabel, readStreams, streamKey } from '../labels/index.ts';
import type { ScanOptions } from '../search/search-logs.ts';
import { gatheredRows } from '../select/gathered-rows.ts';
import { codesIn } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { type StreamTable, streamLabels } from '../select/streams/stream-table.ts';
import { scanUnsummarized } from './summarized.ts';

/** Takes the streams of a query, some of them repeatedly. */
interface Visitor {
  /** The only label that it needs. */
  readonly name?: string;
  addStream(stream: LabelSet): void;
  addStreams(table: StreamTable, streams: Uint32Array): void;
}

/** Yields the rows of a query that no summary covers. The visitor gets the streams of the others. */
function scanStreams(query: LogQuery, options: ScanOptions, run: Run, { name, addStream, addStreams }: Visitor) {
  const readsStreamLabel = (own: string) => name === undefined || own === name;
  const readAhead = (slice: RowGroup) =>
    name === undefined ? readStreams(slice, run.signal) : readStreamLabel(slice, name, run.signal);
  return scanUnsummarized(
    query,
    { ...options, readsStreamLabel, readAhead, keepsDuplicates: true, addStreams },
    run,
    ({ stream }) => {
      addStream(stream);
      return () => {};
    },
  );
}

async function forEachStream(query: LogQuery, options: ScanOptions, run: Run, visitor: Visitor) {
  for await (const part of scanStreams(query, options, run, visitor)) {
    // In a file that isn't sorted by stream, hundreds of other streams lie between the selected rows.
    const selected = part.rows.length === part.slice.rows ? part.slice : gatheredRows([part]);
    for (const stream of (await readStreams(selected, run.signal)).labels) visitor.addStream(stream);
  }
}

/** The streams that have lines of one of the queries, sorted. */
export async function listStreams(queries: readonly LogQuery[], options: ScanOptions): Promise<LabelSet[]> {
  const run = new Run(options);
  const found = new Map<string, LabelSet>();
  function addStream(stream: LabelSet): void {
    const key = streamKey(stream);
    if (!found.has(key)) run.addListItem(key.length);
    found.set(key, stream);
  }
  function addStreams(table: StreamTable, streams: Uint32Array): void {
    const labelsOf = streamLabels(table);
    for (const stream of streams) addStream(labelsOf(stream));
  }
  for (const query of queries) await forEachStream(query, options, run, { addStream, addStreams });
  return [...found.keys()].sort().map((key) => found.get(key)!);
}

/** The distinct values that some streams have for a label. */
function valuesIn(table: StreamTable, streams: Uint32Array, name: string): string[] {
  const label = table.label(name);
  if (!label) return [];
  const isUsed = new Uint8Array(label.texts.length);
  for (let i = 0; i < streams.length; i++) isUsed[label.codes[streams[i]!]!] = 1;
  return label.texts.filter((_, code) => code !== 0 && isUsed[code] === 1);
}

/** The names of the stream labels, sorted. Their cardinality is 0 unless `countsValues` is set. */
export async function listLabels(
  query: LogQuery,
  options: ScanOptions & { readonly countsValues: boolean },
): Promise<{ label: string; cardinality: number }[]> {
  const run = new Run(options);
  const found = new Map<string, Set<string>>();
  function add(name: string, value: string): void {
    if (!found.has(name)) {
      run.addListItem(name.length);
      found.set(name, new Set());
    }
    if (options.countsValues) addNew(found.get(name)!, value, run);
  }
  await forEachStream(query, options, run, {
    addStream(stream) {
      for (const [name, value] of stream) add(name, value);
    },
    addStreams(table, streams) {
      for (const name of table.names.filter((own) => options.countsValues || !found.has(own)))
        for (const value of valuesIn(table, streams, name)) add(name, value);
    },
  });
  return [...found.keys()].sort().map((label) => ({ label, cardinality: found.get(label)!.size }));
}

/** The values of a stream label, sorted. */
export async function listLabelValues(query: LogQuery, name: string, options: ScanOptions): Promise<string[]> {
  const run = new Run(options);
  const found = new Set<string>();
  const visitor: Visitor = {
    name,
    addStream: (stream) => stream.has(name) && addNew(found, stream.get(name)!, run),
    addStreams(table, streams) {
      for (const value of valuesIn(table, streams, name)) addNew(found, value, run);
    },
  };
  for await (const { slice, rows } of scanStreams(query, options, run, visitor)) {
    const column = await readStreamLabel(slice, name, run.signal);
    if (!column) continue;
    for (const code of codesIn(column.codes, column.count, rows)) if (code !== 0) addNew(found, column.text(code), run);
  }
  return [...found].sort();
}

/** Adds a value to a list, and counts its memory if it is new. */
export function addNew(values: Set<string>, value: string, run: Run): void {
  if (!values.has(value)) run.addListItem(value.length);
  values.add(value);
}
