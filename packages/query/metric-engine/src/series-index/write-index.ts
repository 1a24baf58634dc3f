// Writes the series index of a file: a directory, the postings of each label, and a section for each row group.
import { openRowGroups } from '@signaldb/columns';
import { type ByteReader, readFooterPlaces } from '@signaldb/parquet/scan';
import type { Metric } from '../rows/metric.ts';
import { buildIndex, sourcePaths, timesOf } from './build-index.ts';
import { compress, withLength } from './frames.ts';
import type { IndexData } from './group-index.ts';
import { type Directory, type DirectoryGroup, encodeSection, magic, signatureOf, version } from './index-format.ts';
import { PostingsBuilder } from './postings.ts';
import { buildTimeLists } from './time-lists.ts';

/** Adds the labels of a row group to their postings. Returns the names that it has. */
function addLabels(labels: Map<string, PostingsBuilder>, { names, labelNames, values }: IndexData, group: number) {
  const builders: (PostingsBuilder | undefined)[] = names.map(() => undefined);
  for (let label = 0; label < values.length; label++) {
    const name = labelNames[label]!;
    if (!builders[name] && !labels.has(names[name]!)) labels.set(names[name]!, new PostingsBuilder());
    builders[name] ??= labels.get(names[name]!)!;
    builders[name].add(values[label]!, group);
  }
  return names.filter((_, name) => builders[name]);
}

/**
 * Builds the side file of a Parquet file of a table of metrics.
 * @param stored the file as queries read it, if `file` has another footer
 * @throws ParquetError if the file is damaged
 */
export async function buildSeriesIndex(file: ByteReader, table: string, stored = file): Promise<Uint8Array> {
  const metrics = new Map<string, number>();
  const numberOf = (metric: Metric): number => {
    const key = JSON.stringify(metric);
    return metrics.get(key) ?? metrics.set(key, metrics.size).get(key)!;
  };
  const labels = new Map<string, PostingsBuilder>();
  const groups: (Omit<DirectoryGroup, 'names'> & { readonly names: readonly string[] })[] = [];
  const sections: Uint8Array[] = [];
  for (const group of await openRowGroups(file)) {
    const signature = signatureOf(table, group);
    if (group.rows === 0) {
      groups.push({ metrics: [], names: [], minTimeMs: 0, maxTimeMs: 0, signature, length: 0 });
      continue;
    }
    const columns = await group.read(sourcePaths(table, group));
    const timesMs = timesOf(columns.get('time'), group.rows);
    const index = buildIndex(table, columns, group.rows, timesMs);
    const { summary, data } = index;
    const names = addLabels(labels, data, groups.length);
    const section = encodeSection({ ...data, ...buildTimeLists(data, timesMs, summary) });
    const { minTimeMs, maxTimeMs } = summary;
    sections.push(section);
    groups.push({
      metrics: summary.metrics.map(numberOf),
      names,
      minTimeMs,
      maxTimeMs,
      signature,
      length: section.length,
    });
  }
  // The first read of a query gets the small ones together with the directory.
  const postings = Array.from(labels, ([name, builder]) => ({ name, bytes: builder.encode() })).sort(
    (a, b) => a.bytes.length - b.bytes.length,
  );
  const places = new Map(postings.map(({ name }, i) => [name, i]));
  const directory: Directory = {
    metrics: Array.from(metrics.keys(), (key) => JSON.parse(key)),
    postings: postings.map(({ name, bytes }) => [name, bytes.length]),
    footer: await readFooterPlaces(stored),
    groups: groups.map((group) => ({ ...group, names: group.names.map((name) => places.get(name)!) })),
  };
  const head = [magic, Uint8Array.of(version), ...withLength(compress(Buffer.from(JSON.stringify(directory))))];
  // Not a part of Node's pool, so that it can be transferred to another thread.
  return new Uint8Array(Buffer.concat([...head, ...postings.map(({ bytes }) => bytes), ...sections]));
}
