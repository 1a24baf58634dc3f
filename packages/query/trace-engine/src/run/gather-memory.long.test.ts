import { randomBytes } from 'node:crypto';
import { beforeAll, expect, it } from '@jest/globals';
import { openRowGroups } from '@signaldb/columns';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { parseMetricsQuery, parseSearch } from '@signaldb/traceql';
import { Int64, Utf8 } from 'apache-arrow';
import { searchTraces } from '../search/search-traces.ts';
import { collectGarbage } from '../testing/collect-garbage.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { spanIdOf } from '../testing/plain-span.ts';
import { type SpanGroup, spanGroup } from './span-group.ts';
import { TraceLimit } from './trace-limit.ts';

const MiB = 2 ** 20;
const fileCount = 30;
const traceCount = 300;
/** Most of it is the names of the spans. */
const bytesOfAll = 1000 * fileCount * traceCount;
const traceIds = Array.from({ length: traceCount }, (_, trace) => trace.toString(16).padStart(32, '0'));

/** Each file has a span of every trace. */
const files: Uint8Array[] = [];

beforeAll(() => {
  for (let file = 0; file < fileCount; file++) {
    const numbers = traceIds.map((_, trace) => file * traceCount + trace);
    const batch = batchOf({
      trace_id: [new Utf8(), traceIds],
      span_id: [new Utf8(), numbers.map(spanIdOf)],
      start_time: [new Int64(), numbers.map(BigInt)],
      duration_ns: [new Int64(), numbers.map(() => 1n)],
      name: [new Utf8(), numbers.map(() => randomBytes(500).toString('hex'))],
    });
    files.push(encode([batch])[0]!.bytes);
  }
});

const heldBytes = (): number => {
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
};

/** Opens the files without a cache, and notes how much memory is in use while they are read. */
async function openFiles() {
  const memory = { before: 0, most: 0 };
  const groups: SpanGroup[] = [];
  let reads = 0;
  for (const [i, bytes] of files.entries()) {
    const file = {
      size: bytes.length,
      async read(start: number, end: number) {
        if (memory.before > 0 && ++reads % 25 === 0) memory.most = Math.max(memory.most, heldBytes() - memory.before);
        return bytes.slice(start, end);
      },
    };
    const [rows] = await openRowGroups(file, { cache: new Cache({ bytesMax: 0 }), key: `file ${i}` });
    // As if it were large, so that few groups are read at the same time.
    groups.push(spanGroup(`file ${i}`, rows!, { bytes: 64 * MiB }));
  }
  memory.before = heldBytes();
  return { groups, memory };
}

it('describes traces in many row groups without keeping the columns of all groups', async () => {
  const { memory, ...spans } = await openFiles();
  const query = parseSearch('{ name != "" }');
  const { traces } = await searchTraces({ ...spans, query, times: {}, limit: 20, spansMax: 1 });
  expect(traces.map(({ services }) => services['']!.spanCount)).toEqual(new Array(20).fill(fileCount));
  expect(memory.most).toBeLessThan(bytesOfAll / 4);
});

it('examines many traces in many row groups one after the other if they are large', async () => {
  const { memory, ...spans } = await openFiles();
  const traceLimit = new TraceLimit({ bytesMax: bytesOfAll / 2 });
  const query = parseMetricsQuery(`{ name != "" } | count() = ${fileCount} | count_over_time()`);
  const range = { startNs: -1n, endNs: BigInt(fileCount * traceCount) };
  const tenants = [{ ...spans, traceLimit }];
  const { series } = await evaluateDense({ query, tenants, range, seriesMax: 1, exemplarsMax: 0 });
  expect([series[0]!.samples, traceLimit.exceeded.size]).toEqual([[fileCount * traceCount], 0]);
  expect(memory.most).toBeLessThan(bytesOfAll / 2);
});

it('names a trace that is too large on its own, and examines its first spans', async () => {
  const { memory: _, ...spans } = await openFiles();
  const traceLimit = new TraceLimit({ bytesMax: 20_000 });
  const ask = async (text: string) => {
    const query = parseSearch(text);
    const { traces } = await searchTraces({ ...spans, query, times: {}, limit: 1, spansMax: 1, traceLimit });
    return traces.map(({ traceId, isCut, services }) => ({ traceId, isCut, spans: services['']!.spanCount }));
  };
  const [traceId] = traceIds.slice(-1);
  expect(await ask(`{ trace:id = "${traceId}" }`)).toEqual([{ traceId, isCut: true, spans: expect.any(Number) }]);
  expect(traceLimit.exceeded.size).toBe(0);
  expect(await ask(`{ trace:id = "${traceId}" && name != "" } | count() = ${fileCount}`)).toEqual([]);
  expect([...traceLimit.exceeded]).toEqual([[traceId, 'bytes']]);
});
