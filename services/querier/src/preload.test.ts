import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { nanoseconds, otlpMetric, otlpRequest } from '@signaldb/metric-engine/testing/otlp-points';
import { TestQuerier } from './testing/test-querier.ts';
import { TestWorld } from './testing/test-world.ts';

const nowMs = Date.now();
const timeUnixNano = nanoseconds(nowMs);
const gaugeAt = (timeMs: number) => otlpRequest({}, otlpMetric('gauge', 'g', [{ timeMs, asInt: 1 }]));
let world: TestWorld;

beforeAll(async () => {
  world = await TestWorld.open();
  const span = {
    traceId: 'ab'.repeat(16),
    spanId: 'cd'.repeat(8),
    startTimeUnixNano: timeUnixNano,
    endTimeUnixNano: timeUnixNano,
  };
  await world.write('traces', { resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] });
  await world.write('logs', { resourceLogs: [{ scopeLogs: [{ logRecords: [{ timeUnixNano }] }] }] });
  await world.write('metrics', gaugeAt(nowMs));
  await world.write('metrics', gaugeAt(nowMs - 30 * 86_400_000), 'inactive');
  for (const tenant of ['x', 'y', 'z']) await world.write('metrics', gaugeAt(nowMs), tenant);
  await world.commit();
  await world.forgetHot();
});
afterAll(() => world.close());

it('reads the newest files of a few tenants, so that their first query finds the metadata', async () => {
  const querier = new TestQuerier(world);
  const get = jest.spyOn(world.store, 'get');
  const failures = jest.spyOn(querier.logger, 'debug');
  try {
    expect(await querier.engine.preload(new AbortController().signal)).toEqual(new Set(['traces', 'logs', 'metrics']));
    expect(failures).not.toHaveBeenCalled();
    const files = get.mock.calls.map(([key]) => key).filter((key) => key.endsWith('.parquet'));
    expect(new Set(files.map((key) => key.split('/')[0]))).toEqual(new Set(['default', 'x', 'y']));
    get.mockClear();
    await querier.get({ kind: 'promql', q: 'g', startMs: nowMs, endMs: nowMs });
    expect(get.mock.calls.map(([key]) => key).filter((key) => key.includes('/metadata/'))).toEqual([]);
    await expect(querier.engine.preload(AbortSignal.abort())).rejects.toThrow('aborted');
  } finally {
    get.mockRestore();
    await querier.close();
  }
});

it('runs no sample queries of metrics once a client has sent one', async () => {
  const querier = new TestQuerier(world);
  const ticket = { kind: 'promql', tenant: 'default', q: 'g', startMs: nowMs, endMs: nowMs } as const;
  await querier.engine.local.answer(ticket, { signal: new AbortController().signal, timeoutMs: 60_000, tooLong: '' });
  const get = jest.spyOn(world.store, 'get');
  try {
    expect(await querier.engine.preload(new AbortController().signal)).toContain('metrics');
    expect(get.mock.calls.filter(([key]) => /^default\/metrics.*\.parquet$/.test(key))).toEqual([]);
  } finally {
    get.mockRestore();
    await querier.close();
  }
});
