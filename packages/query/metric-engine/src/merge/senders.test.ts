import { describe, expect, it } from '@jest/globals';
import { inScope, otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { ask, inBatches, storeOf, warningsOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const at = (seconds: number) => t0 + seconds * 1000;
const everyMinute = (from: number, to: number) => Array.from({ length: (to - from) / 60 + 1 }, (_, i) => from + 60 * i);

describe('a restart', () => {
  const process = (resource: Record<string, string>, value: number, times: number[]) => {
    const points = times.map((seconds) => ({ timeMs: at(seconds), asInt: value }));
    return otlpRequest(
      { 'service.name': 'shop', ...resource },
      otlpMetric('gauge', 'g', points),
      otlpMetric('upDown', 'u', points),
    );
  };
  const instance = { 'service.instance.id': 'shop-0' };

  it.each<[Record<string, string>, string, number]>([
    [instance, 'process.pid', 4],
    [instance, 'k8s.pod.uid', 4],
    [{ 'host.name': 'a' }, 'process.pid', 4],
    [{}, 'container.id', 4],
    [{}, 'service.version', 4],
    [{}, 'host.name', 44],
    [{ pod: 'p' }, 'service.instance.id', 44],
  ])('with %j and another %s gives the sum %d', async (same, key, expected) => {
    const requests = [
      process({ ...same, [key]: '1' }, 40, everyMinute(0, 600)),
      process({ ...same, [key]: '2' }, 4, [620]),
    ];
    const store = storeOf(inBatches(...requests));
    for (const query of ['sum(g)', 'sum(u)']) {
      expect(await ask(store, query, at(619))).toEqual({ '{}': [40] });
      expect(await ask(store, query, at(620))).toEqual({ '{}': [expected] });
    }
    if (expected === 4)
      expect(await ask(store, 'sum(g * on (job, instance) target_info)', at(620))).toEqual({ '{}': [4] });
  });

  it.each([45, 170, 290])('counts one of the runs of a job that starts every %d s', async (seconds) => {
    const runs = Array.from({ length: 40 }, (_, i) => process({ 'process.pid': `${i}` }, 1, [i * seconds]));
    const query = `max_over_time(count(g)[${39 * seconds}s:5s])`;
    const store = storeOf(inBatches(...runs));
    expect(await ask(store, query, at(39 * seconds))).toEqual({ '{}': [seconds < 60 ? 2 : 1] });
  });

  it.each([
    ['all workers while they run', 600, 111],
    ['each worker until its sample is overdue', 660, 1111],
    ['no worker that was replaced', 661, 1110],
    ['a worker without a successor until the lookback ends', 1300, 1110],
  ])('counts %s', async (_, seconds, expected) => {
    const workers = [
      process({ ...instance, 'process.pid': '1' }, 1, everyMinute(0, 600)),
      process({ ...instance, 'process.pid': '2' }, 10, everyMinute(10, 1090)),
      process({ ...instance, 'process.pid': '3' }, 100, everyMinute(20, 1400)),
      process({ ...instance, 'process.pid': '4' }, 1000, everyMinute(630, 1410)),
    ];
    expect(await ask(storeOf(inBatches(...workers)), 'sum(g)', at(seconds))).toEqual({ '{}': [expected] });
  });
});

describe('senders with the same labels', () => {
  const sender = (times: number[], start: number, { kind = 'counter', resource = {}, attributes = {} } = {}) => {
    const points = times.map((s) => ({ timeMs: at(s), startMs: at(start), asInt: s - start, attributes }));
    return otlpRequest(resource, otlpMetric(kind as 'counter', 'c.total', points));
  };
  const [early, late] = [everyMinute(0, 300), everyMinute(20, 320)];
  const scopes = [inScope('a', sender(early, -100)), inScope('b', sender(early, -100))];
  const attributes = { zone: 'own' };

  it.each([
    ['two scopes', scopes, 1],
    ['two workers', [sender(early, -100), sender(late, -200)], 1],
    ['two workers with an up-down counter', [-100, -200].map((s) => sender(early, s, { kind: 'upDown' })), 1],
    [
      'two keys for one label',
      [sender(early, -1, { attributes: { 'a.b': 'x' } }), sender(early, -2, { attributes: { a_b: 'x' } })],
      1,
    ],
    [
      'a replaced resource attribute',
      ['a', 'b'].map((zone) => sender(early, -1, { resource: { zone }, attributes })),
      1,
    ],
    ['a request that is sent again', [sender(early, -100), sender(early, -100)], 0],
    ['a restart', [sender([0, 60], -100), sender([180, 240], 100)], 0],
    ['a scope that is renamed', [inScope('a', sender([0, 60], -100)), inScope('b', sender([180, 240], 100))], 0],
    ['deltas', ['a', 'b'].map((scope, i) => inScope(scope, sender(early, -1 - i, { kind: 'deltaCounter' }))), 0],
  ])('tells whether %s are mixed', async (_, requests, count) => {
    for (const groups of [inBatches(...requests), requests.flatMap((request) => inBatches(request))])
      expect(await warningsOf(storeOf(groups), 'sum(rate(c_total[5m]))', at(300))).toEqual(
        Array(count).fill(expect.stringContaining('"c_total" mixes the samples of several senders')),
      );
  });

  it('keeps scopes apart if they are a label', async () => {
    const store = storeOf(inBatches(...scopes), { hasScopeLabel: true });
    expect(await ask(store, 'rate(c_total[5m])', at(300))).toEqual({
      '{otel_scope_name=a}': [1],
      '{otel_scope_name=b}': [1],
    });
    expect(await warningsOf(store, 'c_total', at(300))).toEqual([]);
  });
});

describe('start times', () => {
  const points = (...all: [seconds: number, start: number, value: number][]) =>
    all.map(([s, start, n]) => ({
      timeMs: at(s),
      startMs: at(start),
      asInt: n,
      count: n,
      zeroCount: n,
      quantileValues: [{ value: n }],
    }));
  const first = points([60, 30, 5]);

  it.each([
    ['counter', first, 'm_total[1h]', [0, 5]],
    ['counter', points([60, 30, 5], [120, 30, 5], [180, 150, 8]), 'm_total[1h]', [0, 5, 5, 0, 8]],
    ['counter', points([60, 60, 5], [120, 60, 6]), 'm_total[1h]', [5, 6]],
    ['counter', points([60, -600, 5]), 'm_total[1h]', [5]],
    ['counter', points([220, 190, 5]), 'm_total', [0]],
    ['counter', points([200, 140, 5]), 'increase(m_total[2m])', [5]],
    ['histogram', first, 'm_bucket[1h]', [0, 5]],
    ['exponential', points([200, 140, 5]), 'histogram_count(increase(m[2m]))', [5]],
    ['summary', first, 'm_count[1h]', [0, 5]],
    ['summary', first, 'm[1h]', [5]],
    ['upDown', first, 'm[1h]', [5]],
  ] as const)('of a %s (%#)', async (kind, sent, query, expected) => {
    const store = storeOf(inBatches(otlpRequest({}, otlpMetric(kind, 'm', sent))), { usesStartTimes: true });
    expect(Object.values(await ask(store, query, at(200)))).toEqual([expected]);
  });
});
