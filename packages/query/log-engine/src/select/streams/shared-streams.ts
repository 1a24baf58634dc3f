// Where two summarized row groups may have equal lines: a hash join of their streams. Different streams may have the same
// hash, which only makes more rows candidates.
import { HashIndex } from '@signaldb/hash';
import type { LabelSet } from '../../labels/label-column.ts';
import { areDistinct } from '../log-summary.ts';
import type { StreamTable } from './stream-table.ts';
import type { Selection, StreamTimes } from './summarized-streams.ts';

/** False if the summaries show at a glance that two groups have no line in common. */
export const mayShareStreams = (a: Selection, b: Selection): boolean =>
  a.streams.length > 0 &&
  b.streams.length > 0 &&
  !areDistinct(a.summary, b.summary) &&
  mayShareServices(a.table, b.table);

interface Streams {
  readonly table: StreamTable;
  readonly times: readonly StreamTimes[];
}

/** Returns the streams in which each label has a value that it also has in one of `others`. */
export function streamsAmong({ table, times }: Streams, others: readonly LabelSet[]): readonly StreamTimes[] {
  return table.names.reduce((kept, name) => {
    if (kept.length === 0) return kept;
    const values = new Set(others.map((labels) => labels.get(name) ?? ''));
    const { codes, texts } = table.label(name)!;
    return kept.filter(({ stream }) => values.has(texts[codes[stream]!]!));
  }, times);
}

/** The times at which a stream has lines in both groups, by its number in `a` and by that in `b`. */
export function sharedStreams(a: Streams, b: Streams): [ofA: StreamTimes[], ofB: StreamTimes[]] {
  const [ofA, ofB]: [StreamTimes[], StreamTimes[]] = [[], []];
  if (a.times.length === 0 || b.times.length === 0) return [ofA, ofB];
  const [hashesOfA, hashesOfB] = [a.table.hashes(), b.table.hashes()];
  const index = new HashIndex(b.times.length);
  for (const { stream } of b.times) index.add(hashesOfB[stream]!);
  for (const own of a.times)
    for (let entry = index.find(hashesOfA[own.stream]!); entry >= 0; entry = index.findNext(entry)) {
      const other = b.times[entry]!;
      const minUs = Math.max(own.minUs, other.minUs);
      const maxUs = Math.min(own.maxUs, other.maxUs);
      if (minUs > maxUs) continue;
      ofA.push({ stream: own.stream, minUs, maxUs });
      ofB.push({ stream: other.stream, minUs, maxUs });
    }
  return [ofA, ofB];
}

/** The least and the greatest name of a service in a group. */
const serviceBounds = new WeakMap<StreamTable, readonly [string, string]>();

function servicesOf(table: StreamTable): readonly [min: string, max: string] {
  if (!serviceBounds.has(table)) {
    const names = table.label('service_name')!.texts.slice(1).sort();
    serviceBounds.set(table, [names[0]!, names.at(-1)!]);
  }
  return serviceBounds.get(table)!;
}

/** Row groups of one sort overlap in time, but each has its own range of services. */
function mayShareServices(a: StreamTable, b: StreamTable): boolean {
  const [ofA, ofB] = [servicesOf(a), servicesOf(b)];
  return ofA[0] <= ofB[1] && ofB[0] <= ofA[1];
}
