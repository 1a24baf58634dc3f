import { expect, it } from '@jest/globals';
import { rowGroupOfBatch } from '@signaldb/columns';
import { batchOf } from '@signaldb/parquet/testing/batches';
import { parseSearch } from '@signaldb/traceql';
import { Int64, Utf8 } from 'apache-arrow';
import { spanGroup } from '../run/span-group.ts';
import { collectGarbage } from '../testing/collect-garbage.ts';
import { searchTraces } from './search-traces.ts';

const tracesOfGroup = 100_000;
const sharedTraces = 10;

/** Groups of traces with one span, except for a few traces that both have. */
const groups = [0, 1].map((group) => {
  const numbers = Array.from({ length: tracesOfGroup }, (_, i) => group * (tracesOfGroup - sharedTraces) + i);
  const ids = numbers.map((number) => number.toString(16).padStart(32, '0'));
  const batch = batchOf({
    trace_id: [new Utf8(), ids],
    span_id: [new Utf8(), ids.map((id) => id.slice(16))],
    start_time: [new Int64(), numbers.map(BigInt)],
    duration_ns: [new Int64(), numbers.map(() => 1n)],
  });
  return spanGroup(`group ${group}`, rowGroupOfBatch(batch));
});

it.each(['{}', '{} | count() > 0'])('%s counts all matching traces without keeping their ids', async (text) => {
  const query = { ...parseSearch(text), wantsTotal: true };
  const heapBytes: number[] = [];
  const { total } = await searchTraces({
    ...{ query, groups, times: {}, limit: 1, spansMax: 1 },
    inStage(_stage, work) {
      collectGarbage();
      heapBytes.push(process.memoryUsage().heapUsed);
      return work();
    },
  });
  expect(total).toBe(2 * tracesOfGroup - sharedTraces);
  expect(heapBytes[1]! - heapBytes[0]!).toBeLessThan(4 << 20);
});
