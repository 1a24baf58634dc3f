// Lines and answers as short texts, for tables of cases.
import { parseQuery, parseSelector } from '../parse/parse.ts';
import type { StoredEntry } from '../pipeline/entries.ts';
import { referenceMetric, referenceSearch } from './reference.ts';

const second = 1_000_000_000n;

const labelsOf = (text: string) =>
  new Map(parseSelector(text, { allowEmpty: true }).map(({ name, value }) => [name, value]));

/** Reads a line such as `10 {app="shop"} {region="eu"} text`: its second, stream labels, metadata and text. */
export function plainEntry(text: string): StoredEntry {
  const [, time, stream, metadata, line] = /^(\d+) (\{.*?\}) (\{.*?\}) (.*)$/s.exec(text)!;
  return { timeNs: BigInt(time!) * second, stream: labelsOf(stream!), metadata: labelsOf(metadata!), line: line! };
}

/** The lines of a log query, oldest first, or the series of a metric query at second 60. */
export async function plainAnswer(text: string, entries: readonly StoredEntry[]): Promise<string[]> {
  const query = parseQuery(text);
  if (query.type === 'logs')
    return referenceSearch(query, entries, { startNs: 0n, endNs: 61n * second, limit: 100, direction: 'forward' }).map(
      ({ line }) => line,
    );
  const { series } = await referenceMetric(query, entries, { startNs: 60n * second, endNs: 60n * second, stepNs: 0n });
  return series.map(({ labels, values }) => {
    const pairs = labels.flatMap((name, i) => (i % 2 === 0 ? `${name}="${labels[i + 1]}"` : []));
    return `{${pairs.join(', ')}} ${Number(values[0]!.toPrecision(12))}`;
  });
}
