// Exact lists of streams, labels and values. They come from the columns of labels, so no line is read.

import type { LogQuery } from '@signaldb/logql';
import { GroupLabels, type LabelSet, streamKey } from '../labels/index.ts';
import { type ScanOptions, scanLogs } from '../search/search-logs.ts';
import { ListMemory } from './list-memory.ts';

/** The streams that some rows of a group belong to. */
export async function streamsOfRows(labels: GroupLabels, rows: Uint32Array): Promise<LabelSet[]> {
  const streams = await labels.streams();
  const isUsed = new Uint8Array(streams.labels.length);
  for (const row of rows) isUsed[streams.codes[row]!] = 1;
  return streams.labels.filter((_, i) => isUsed[i] === 1);
}

/** Yields a stream once for each group that has lines of it. */
async function* scanStreams(query: LogQuery, options: ScanOptions): AsyncIterable<readonly LabelSet[]> {
  for await (const { group, rows } of scanLogs(query, { ...options, keepsDuplicates: true }))
    yield streamsOfRows(new GroupLabels(group.rows, options.signal), rows);
}

/** The streams that have lines of one of the queries, sorted. */
export async function listStreams(queries: readonly LogQuery[], options: ScanOptions): Promise<LabelSet[]> {
  const memory = new ListMemory(options);
  const found = new Map<string, LabelSet>();
  for (const query of queries)
    for await (const streams of scanStreams(query, options))
      for (const stream of streams) {
        const key = streamKey(stream);
        if (!found.has(key)) memory.add(key.length);
        found.set(key, stream);
      }
  return [...found.keys()].sort().map((key) => found.get(key)!);
}

/** The names of the stream labels, sorted. Their cardinality is 0 unless `countsValues` is set. */
export async function listLabels(
  query: LogQuery,
  options: ScanOptions & { readonly countsValues: boolean },
): Promise<{ label: string; cardinality: number }[]> {
  const memory = new ListMemory(options);
  const found = new Map<string, Set<string>>();
  for await (const streams of scanStreams(query, options))
    for (const stream of streams)
      for (const [name, value] of stream) {
        let values = found.get(name);
        if (values === undefined) {
          memory.add(name.length);
          values = new Set();
          found.set(name, values);
        }
        if (!options.countsValues || values.has(value)) continue;
        memory.add(value.length);
        values.add(value);
      }
  return [...found.keys()].sort().map((label) => ({ label, cardinality: found.get(label)!.size }));
}

/** The values of a stream label, sorted. */
export async function listLabelValues(query: LogQuery, name: string, options: ScanOptions): Promise<string[]> {
  const memory = new ListMemory(options);
  const found = new Set<string>();
  for await (const { group, rows } of scanLogs(query, { ...options, keepsDuplicates: true })) {
    const column = await new GroupLabels(group.rows, options.signal).stream(name);
    if (!column) continue;
    const isUsed = new Uint8Array(column.count + 1);
    for (let i = 0; i < rows.length; i++) isUsed[column.codes[rows[i]!]!] = 1;
    for (let code = 1; code <= column.count; code++) {
      const value = isUsed[code] === 1 ? column.text(code) : '';
      if (value === '' || found.has(value)) continue;
      memory.add(value.length);
      found.add(value);
    }
  }
  return [...found].sort();
}
