import { expect, it, jest } from '@jest/globals';
import { type RowGroup, rowGroupOfBatch } from '@signaldb/columns';
import { Task } from '@signaldb/runtime/scheduler';
import { makeData, makeVector, Table, Utf8 } from 'apache-arrow';
import { readTrace } from './read-trace.ts';
import { type SpanGroup, spanGroup } from './run/span-group.ts';
import { spanIdOf } from './testing/plain-span.ts';

const traceId = 'a'.repeat(32);
const spansOfGroup = 30_000;
const groupCount = 4;

/** Rows that count how many of them are read. */
class CountedRows implements RowGroup {
  static read = 0;
  readonly #rows: RowGroup;

  constructor(rows: RowGroup) {
    this.#rows = rows;
  }

  get rows() {
    return this.#rows.rows;
  }

  get leaves() {
    return this.#rows.leaves;
  }

  range(path: string) {
    return this.#rows.range(path);
  }

  read(paths: readonly string[]) {
    return this.#rows.read(paths);
  }

  readRows(paths: readonly string[], from: number, to: number) {
    CountedRows.read += to - from;
    return this.#rows.readRows(paths, from, to);
  }

  derived<T>(key: string, make: () => { value: T; bytes: number }): T {
    return this.#rows.derived(key, make);
  }

  known<T>(key: string): { value: T } | undefined {
    return this.#rows.known(key);
  }
}

/** ASCII texts of one length. Arrow's builder would take a second for them. */
function equalTexts(texts: readonly string[]) {
  const valueOffsets = Int32Array.from({ length: texts.length + 1 }, (_, i) => i * texts[0]!.length);
  return makeVector(makeData({ type: new Utf8(), valueOffsets, data: Buffer.from(texts.join('')) }));
}

/** One trace in several groups, the newest spans first. */
function largeTrace(): SpanGroup[] {
  return Array.from({ length: groupCount }, (_, i) => {
    const numbers = Array.from({ length: spansOfGroup }, (_span, at) => (groupCount - 1 - i) * spansOfGroup + at);
    const { batches } = new Table({
      trace_id: equalTexts(numbers.map(() => traceId)),
      span_id: equalTexts(numbers.map(spanIdOf)),
      start_time: makeVector(BigInt64Array.from(numbers, BigInt)),
    });
    return spanGroup(`group ${i}`, new CountedRows(rowGroupOfBatch(batches[0]!)));
  });
}

it('lets other work run after each column while it joins the spans of a large trace', async () => {
  const { run } = Task.prototype;
  let pauses = 0;
  using _counted = jest.spyOn(Task.prototype, 'run').mockImplementation(function (this: Task, steps, finish) {
    function next() {
      const step = steps.next();
      if (!step.done) pauses++;
      return step;
    }
    return run.call(this, { next }, finish);
  });
  await readTrace({ groups: largeTrace(), traceId });
  expect(pauses).toBe(3);
});

it('sorts spans of several groups by their start, whether they are most of a group or few', async () => {
  const groupOf = (name: string, own: number[], others: number) => {
    const numbers = [...own, ...Array<number>(others).fill(1)];
    const { batches } = new Table({
      trace_id: equalTexts(numbers.map((_, row) => (row < own.length ? traceId : 'b'.repeat(32)))),
      span_id: equalTexts(numbers.map(spanIdOf)),
      // The times differ in both of their halves.
      start_time: makeVector(BigInt64Array.from(numbers, (number) => BigInt(number) << 30n)),
      [name]: equalTexts(numbers.map(String)),
    });
    return spanGroup(name, rowGroupOfBatch(batches[0]!));
  };
  const { batches } = await readTrace({
    groups: [groupOf('most', [7, 1, 4], 1), groupOf('few', [5, 2, 3], 99)],
    traceId,
  });
  const valuesOf = (name: string) => batches.flatMap((batch) => [...batch.getChild(name)!]);
  expect(valuesOf('span_id')).toEqual([1, 2, 3, 4, 5, 7].map(spanIdOf));
  expect([valuesOf('most'), valuesOf('few')]).toEqual([
    ['1', null, null, '4', null, '7'],
    [null, '2', '3', null, '5', null],
  ]);
});

it('reads the first spans of a trace that exceeds the limit, and hardly more than these', async () => {
  const groups = largeTrace();
  CountedRows.read = 0;
  const all = await readTrace({ groups, traceId });
  expect([all.isCut, all.batches.length, all.batches[0]!.numRows]).toEqual([false, 1, groupCount * spansOfGroup]);
  expect(CountedRows.read).toBe(groupCount * spansOfGroup);

  CountedRows.read = 0;
  const bytesMax = all.batches[0]!.data.byteLength / 10;
  const { batches, isCut } = await readTrace({ groups, traceId, bytesMax });
  const [batch] = batches;
  expect([isCut, batches.length]).toEqual([true, 1]);
  expect(batch!.data.byteLength).toBeLessThan(bytesMax * 1.05);
  expect(batch!.data.byteLength).toBeGreaterThan(bytesMax / 2);
  const ids = [...batch!.getChild('span_id')!];
  expect(ids).toEqual(ids.map((_, i) => spanIdOf(i)));
  expect(CountedRows.read).toBeLessThan(2 * spansOfGroup);
});
