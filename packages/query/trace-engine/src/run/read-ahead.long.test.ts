import { setImmediate } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { openRowGroups } from '@signaldb/columns';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { bytesReader } from '@signaldb/parquet';
import { encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { parseMetricsQuery, parseSearch } from '@signaldb/traceql';
import { randomTrace, resourceSpansOf, seededRandom } from '@signaldb/traceql/reference';
import { searchTraces } from '../search/search-traces.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { type SpanGroup, spanGroup } from './span-group.ts';

const fileCount = 12;
const files: Uint8Array[] = [];

beforeAll(() => {
  const random = seededRandom(1);
  for (let file = 0; file < fileCount; file++) {
    const appender = createSignalAppender({ signal: 'traces' });
    for (let i = 0; i < 50; i++) {
      const { traceId, spans } = randomTrace(random);
      // Each file has a minute of its own.
      const resourceSpans = spans.map((span) =>
        resourceSpansOf(traceId, { ...span, startNs: startNs + BigInt(file) * minuteNs + BigInt(i) * 1_000_000n }),
      );
      appender.append(Buffer.from(JSON.stringify({ resourceSpans })), 'json');
      appender.commit(1);
    }
    files.push(encode(appender.seal().map(({ batch }) => batch))[0]!.bytes);
  }
});

const minuteNs = 60_000_000_000n;
const startNs = 1_700_000_040_000_000_000n;
const range = { startNs, endNs: startNs + BigInt(fileCount) * minuteNs, stepNs: minuteNs };

/** Reads end one by one, after turns of the event loop instead of a time, so that a busy machine doesn't change their order. */
async function manyTurns() {
  for (let turn = 0; turn < 500; turn++) await setImmediate();
}

/** Opens files of a store that is far away, and notes which of them are read, and how many at the same time. */
async function openFiles(groupBytes = 1 << 20) {
  const requests = { files: new Set<number>(), running: 0, most: 0 };
  let line = Promise.resolve();
  const groups: SpanGroup[] = [];
  const cache = new Cache({ bytesMax: 1 << 28 });
  for (const [i, bytes] of files.entries()) {
    const file = {
      size: bytes.length,
      async read(start: number, end: number) {
        requests.files.add(i);
        requests.most = Math.max(requests.most, ++requests.running);
        line = line.then(manyTurns);
        await line;
        requests.running--;
        return bytesReader(bytes).read(start, end);
      },
    };
    const options = { cache, key: `file ${i}`, gapBytesMax: 1 << 20 };
    for (const rows of await openRowGroups(file, options))
      groups.push(spanGroup(`file ${i}`, rows, { bytes: groupBytes }));
  }
  await Promise.all(groups.map((group) => group.fingerprints()));
  requests.files.clear();
  requests.most = 0;
  return { groups, requests };
}

describe('row groups are read ahead', () => {
  it('in a query that needs all of them', async () => {
    const { groups, requests } = await openFiles();
    const query = parseMetricsQuery('{} | rate() by(name)');
    const ask = () => evaluateDense({ query, tenants: [{ groups }], range, seriesMax: 1e5, exemplarsMax: 0 });
    const { series } = await ask();
    expect(series.length).toBeGreaterThan(1);
    expect([requests.files.size, requests.most]).toEqual([fileCount, expect.any(Number)]);
    expect(requests.most).toBeGreaterThan(3);
  });

  it('but only a few if their columns are large', async () => {
    const { groups, requests } = await openFiles(10 * 2 ** 30);
    const query = parseMetricsQuery('{} | rate() by(name)');
    await evaluateDense({ query, tenants: [{ groups }], range, seriesMax: 1e5, exemplarsMax: 0 });
    expect([requests.files.size, requests.most]).toEqual([fileCount, 2]);
  });

  it('but not for a search that finds enough in the newest group', async () => {
    const { groups, requests } = await openFiles();
    const { traces, inspected } = await searchTraces({
      ...{ query: parseSearch('{}'), groups },
      ...{ times: {}, limit: 5, spansMax: 3 },
    });
    expect([traces.length, inspected.length, [...requests.files]]).toEqual([5, 1, [fileCount - 1]]);
  });
});
