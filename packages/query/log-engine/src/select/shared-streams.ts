// Where two summarized row groups may have equal lines: a hash join of their streams. Different streams may have the same
// hash, which only makes more rows candidates.
import { HashIndex } from '@signaldb/hash';
import { areDistinct } from './log-summary.ts';
import type { StreamTable } from './stream-table.ts';
import type { Selection, StreamTimes } from './summarized-streams.ts';

/** The number of an entry is its position in `streams`. */
const indexes = new WeakMap<Selection, HashIndex>();

function indexOf(selection: Selection): HashIndex {
  if (!indexes.has(selection)) {
    const { table, streams } = selection;
    const [index, hashes] = [new HashIndex(streams.length), table.hashes()];
    for (let i = 0; i < streams.length; i++) index.add(hashes[streams[i]!]!);
    indexes.set(selection, index);
  }
  return indexes.get(selection)!;
}

/** The times at which a stream may have the same line in both groups, by its number in `a` and by that in `b`. */
export function sharedStreams(a: Selection, b: Selection): [ofA: StreamTimes[], ofB: StreamTimes[]] {
  if (a.streams.length > b.streams.length) {
    const [ofB, ofA] = sharedStreams(b, a);
    return [ofA, ofB];
  }
  const [ofA, ofB]: [StreamTimes[], StreamTimes[]] = [[], []];
  if (a.streams.length === 0 || areDistinct(a.summary, b.summary) || !mayShareServices(a.table, b.table))
    return [ofA, ofB];
  const [index, hashes] = [indexOf(b), a.table.hashes()];
  const [firstsOfA, lastsOfA] = [a.table.part.numbers('firsts'), a.table.part.numbers('lasts')];
  const [firstsOfB, lastsOfB] = [b.table.part.numbers('firsts'), b.table.part.numbers('lasts')];
  for (let i = 0; i < a.streams.length; i++) {
    const stream = a.streams[i]!;
    for (let entry = index.find(hashes[stream]!); entry >= 0; entry = index.findNext(entry)) {
      const other = b.streams[entry]!;
      const minUs = Math.max(a.table.baseUs + firstsOfA[stream]!, b.table.baseUs + firstsOfB[other]!);
      const maxUs = Math.min(a.table.baseUs + lastsOfA[stream]!, b.table.baseUs + lastsOfB[other]!);
      if (minUs > maxUs) continue;
      ofA.push({ stream, minUs, maxUs });
      ofB.push({ stream: other, minUs, maxUs });
    }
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
