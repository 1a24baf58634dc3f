// Exact lists of streams, labels and values. They come from summaries or from the columns of labels, so no line is read.

import type { RowGroup } from '@signaldb/columns';
import type { LogQuery } from '@signaldb/logql';
import { type LabelSet, readStreamLabel, readStreams, streamKey } from '../labels/index.ts';
import type { ScanOptions } from '../search/search-logs.ts';
import { gatheredRows } from '../select/gathered-rows.ts';
import { codesIn } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { scanUnsummarized } from './summarized.ts';

/**
 * Yields the rows of a query that no summary covers. `visit` gets the streams of the others, some of them repeatedly.
 * @param name the only label that `visit` needs
 */
function scanStreams(
  query: LogQuery,
  options: ScanOptions,
  run: Run,
  visit: (stream: LabelSet) => void,
  name?: string,
) {
  const readsStreamLabel = (own: string) => name === undefined || own === name;
  const readAhead = (slice: RowGroup) =>
    name === undefined ? readStreams(slice, run.signal) : readStreamLabel(slice, name, run.signal);
  return scanUnsummarized(
    query,
    { ...options, readsStreamLabel, readAhead, keepsDuplicates: true, isList: true },
    run,
    ({ stream }) => {
      visit(stream);
      return () => {};
    },
  );
}

async function forEachStream(query: LogQuery, options: ScanOptions, run: Run, visit: (stream: LabelSet) => void) {
  for await (const part of scanStreams(query, options, run, visit)) {
    // In a file that isn't sorted by stream, hundreds of other streams lie between the selected rows.
    const selected = part.rows.length === part.slice.rows ? part.slice : gatheredRows([part]);
    for (const stream of (await readStreams(selected, run.signal)).labels) visit(stream);
  }
}

/** The streams that have lines of one of the queries, sorted. */
export async function listStreams(queries: readonly LogQuery[], options: ScanOptions): Promise<LabelSet[]> {
  const run = new Run(options);
  const found = new Map<string, LabelSet>();
  for (const query of queries)
    await forEachStream(query, options, run, (stream) => {
      const key = streamKey(stream);
      if (!found.has(key)) run.addListItem(key.length);
      found.set(key, stream);
    });
  return [...found.keys()].sort().map((key) => found.get(key)!);
}

/** The names of the stream labels, sorted. Their cardinality is 0 unless `countsValues` is set. */
export async function listLabels(
  query: LogQuery,
  options: ScanOptions & { readonly countsValues: boolean },
): Promise<{ label: string; cardinality: number }[]> {
  const run = new Run(options);
  const found = new Map<string, Set<string>>();
  await forEachStream(query, options, run, (stream) => {
    for (const [name, value] of stream) {
      if (!found.has(name)) {
        run.addListItem(name.length);
        found.set(name, new Set());
      }
      if (options.countsValues) addNew(found.get(name)!, value, run);
    }
  });
  return [...found.keys()].sort().map((label) => ({ label, cardinality: found.get(label)!.size }));
}

/** The values of a stream label, sorted. */
export async function listLabelValues(query: LogQuery, name: string, options: ScanOptions): Promise<string[]> {
  const run = new Run(options);
  const found = new Set<string>();
  const visit = (stream: LabelSet) => stream.has(name) && addNew(found, stream.get(name)!, run);
  for await (const { slice, rows } of scanStreams(query, options, run, visit, name)) {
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
