// Fields that aren't stored. They are computed from whole traces and returned as columns, so they are read and compared
// like all others.

import { type Column, columnOf, pathOf, type Values } from '@signaldb/columns';
import { startReader } from './column-readers.ts';
import { nestedSets } from './nested-sets.ts';
import type { ComputedName, Source } from './sources.ts';
import { none } from './span-links.ts';
import type { Spans } from './spans.ts';
import { childCounts, traceDurations, traceRoots } from './trace-facts.ts';

/** The columns of a source, whether they are stored or computed. */
export const columnsOf = (spans: Spans, source: Exclude<Source, { place: 'list' }>): readonly Column[] =>
  source.place === 'computed' ? [computedColumn(spans, source.name)] : spans.columns(source.path);

function computedColumn(spans: Spans, name: ComputedName): Column {
  return spans.derived(`computed ${name}`, () => {
    const value = makers[name](spans);
    return { value, bytes: value.codes.byteLength + 8 * value.values.count };
  });
}

const makers: Readonly<Record<ComputedName, (spans: Spans) => Column>> = {
  traceDuration(spans) {
    const { count } = spans.traces;
    const durationOf = traceDurations(spans);
    const longs = new BigInt64Array(count + 1);
    for (let trace = 0; trace < count; trace++) longs[trace + 1] = durationOf(trace);
    return columnOfTraces(spans, longValues(longs), (trace) => trace + 1);
  },
  rootName: (spans) => ofRoots(spans, 'name'),
  rootService: (spans) => ofRoots(spans, 'service_name'),
  childCount: (spans) => smallNumbers(childCounts(spans)),
  nestedSetLeft: (spans) => smallNumbers(nestedSets(spans).lefts),
  nestedSetRight: (spans) => smallNumbers(nestedSets(spans).rights),
  nestedSetParent: (spans) => smallNumbers(nestedSets(spans).parents),
  eventTimeSinceStart,
};

const longValues = (longs: BigInt64Array): Values => ({
  kind: 'long',
  count: longs.length - 1,
  longs,
  words: new Int32Array(longs.buffer),
});

/** A column in which all rows of a trace have the same code. */
function columnOfTraces({ traces }: Spans, values: Values, codeOf: (trace: number) => number): Column {
  const byTrace = new Uint32Array(traces.count).map((_, trace) => codeOf(trace));
  return columnOf(values, lookUp(byTrace, traces.ofRow));
}

function lookUp(table: Uint32Array, keys: Uint32Array): Uint32Array {
  const found = new Uint32Array(keys.length);
  for (let i = 0; i < keys.length; i++) found[i] = table[keys[i]!]!;
  return found;
}

/** The value that each trace's root has in a column. */
function ofRoots(spans: Spans, path: string): Column {
  const roots = traceRoots(spans);
  const [column] = spans.columns(path);
  if (column === undefined) return columnOf(longValues(new BigInt64Array(1)), new Uint32Array(spans.rows));
  const { codes } = column;
  return columnOfTraces(spans, column.values, (trace) => (roots[trace] === none ? 0 : codes[roots[trace]!]!));
}

/** A column of integers from -1 on that aren't much greater than the number of rows. */
function smallNumbers(numbers: Float64Array | Int32Array): Column {
  const codes = new Uint32Array(numbers.length);
  let greatest = 0;
  for (let row = 0; row < codes.length; row++) {
    codes[row] = numbers[row]! + 2;
    if (codes[row]! > greatest) greatest = codes[row]!;
  }
  return columnOf(longValues(BigInt64Array.from({ length: greatest + 1 }, (_, code) => BigInt(code - 2))), codes);
}

/** The time between the start of a span and each of its events. */
function eventTimeSinceStart(spans: Spans): Column {
  const [times] = spans.columns(pathOf('events', 'time'));
  const none = new Uint32Array(0);
  if (times === undefined)
    return { ...columnOf(longValues(new BigInt64Array(1)), none), lists: [new Uint32Array(spans.rows + 1)] };
  const offsets = times.lists[0]!;
  const { values, codes: codeOf } = times;
  const startOf = startReader(spans);
  if (values.kind !== 'long') throw new TypeError(`times have to be 64-bit integers, not ${values.kind}`);
  const longs = new BigInt64Array(times.length + 1);
  for (let row = 0; row < spans.rows; row++)
    for (let i = offsets[row]!; i < offsets[row + 1]!; i++) longs[i + 1] = values.longs[codeOf[i]!]! - startOf(row);
  const codes = Uint32Array.from({ length: times.length }, (_, i) => i + 1);
  return { ...columnOf(longValues(longs), codes), lists: times.lists };
}
