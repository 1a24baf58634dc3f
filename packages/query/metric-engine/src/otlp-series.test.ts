import { describe, expect, it } from '@jest/globals';
import { remoteWriteScopes } from '@signaldb/tables';
import { listMetadata } from './lists.ts';
import { inScope, otlpMetric, otlpRequest, type TestPoint } from './testing/otlp-points.ts';
import { ask, inBatches, storeOf, warningsOf } from './testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const at = (seconds: number) => t0 + seconds * 1000;
const store = (...metrics: object[]) => storeOf(inBatches(otlpRequest({}, ...metrics)));
const gauge = (attributes: NonNullable<TestPoint['attributes']>) =>
  otlpMetric('gauge', 'g', [{ timeMs: t0, asInt: 1, attributes }]);

describe('labels', () => {
  it.each([
    [{ 'a.b': 'x', a_b: 'y', 'a-b': 'w', aZ: 'z' }, 'g{aZ=z,a_b=w;x;y}'],
    [{ empty: '', none: {}, __name__: 'other', Upper: 'u' }, 'g{Upper=u}'],
    [
      { n: { intValue: '9007199254740993' }, d: { doubleValue: 0.5 }, b: { boolValue: false } },
      'g{b=false,d=0.5,n=9007199254740993}',
    ],
    [{ list: { arrayValue: { values: [{ stringValue: 'a"' }, { stringValue: 'b' }] } } }, 'g{list=["a\\"","b"]}'],
    [
      { map: { kvlistValue: { values: [{ key: 'k', value: { intValue: 1 } }] } }, raw: { bytesValue: 'AQI=' } },
      'g{map={"k":1},raw=AQI=}',
    ],
  ])('converts the attributes %j', async (attributes, expected) => {
    expect(await ask(store(gauge(attributes)), 'g', t0)).toEqual({ [expected]: [1] });
  });

  it('finds one series whether its attribute is in a column or overflows', async () => {
    const codes = ['200', { intValue: 200 }, { doubleValue: 200 }];
    const points = codes.map((code, i) => ({ timeMs: at(i), asInt: i, attributes: { code } }));
    expect(await ask(store(otlpMetric('gauge', 'g', points)), 'g{code="200"}[1m]', at(5))).toEqual({
      'g{code=200}': [0, 1, 2],
    });
  });

  const resource = {
    'service.namespace': 'shop',
    'service.name': 'cart',
    'service.instance.id': '7',
    zone: 'a',
    pod: 'p',
  };
  const groups = inBatches(otlpRequest(resource, gauge({ job: 'own', zone: 'b' })));

  it('adds the resource, whose job renames the attribute job and whose other attributes lose', async () => {
    expect(await ask(storeOf(groups), '{job="shop/cart"}', t0)).toEqual({
      'g{exported_job=own,instance=7,job=shop/cart,pod=p,service_instance_id=7,service_name=cart,service_namespace=shop,zone=b}':
        [1],
      'target_info{instance=7,job=shop/cart,pod=p,zone=a}': [1],
    });
    expect(await ask(storeOf(groups), 'g{zone="a"} or g{job="own"}', t0)).toEqual({});
  });

  it('leaves attributes that are not promoted to target_info', async () => {
    const limited = storeOf(groups, { resourceLabels: new Set(['service_name']) });
    expect(await ask(limited, 'g{pod=""} * on (job, instance) group_left (pod) target_info', t0)).toEqual({
      '{exported_job=own,instance=7,job=shop/cart,pod=p,service_name=cart,zone=b}': [1],
    });
  });

  it('has target_info for 5 minutes after each point of the resource', async () => {
    const points = [0, 80, 160, 3000].map((s) => ({ timeMs: at(s), asInt: 1 }));
    const gap = storeOf(inBatches(otlpRequest(resource, otlpMetric('gauge', 'g', points))));
    const counts = [-1, 0, 459, 460, 2999, 3299, 3300].map((s) => ask(gap, 'count(target_info)', at(s)));
    expect((await Promise.all(counts)).map((result) => result['{}']?.[0] ?? 0)).toEqual([0, 1, 1, 0, 0, 1, 0]);
  });

  it.each<[Record<string, string>, Record<string, string>, string]>([
    [{}, { job: 'mail' }, 'job=mail'],
    [{ job: 'mail' }, { job: 'mail' }, 'job=mail'],
    [{ instance: 'a' }, { instance: 'b' }, 'exported_instance=b,instance=a'],
    [{ job: 'a' }, { job: 'b', exported_job: 'c' }, 'exported_exported_job=b,exported_job=c,job=a'],
    [{}, { le: 'x', quantile: 'y' }, 'exported_le=x,quantile=y'],
  ])('keeps an attribute that a label would replace: %j and %j', async (ofResource, attributes, expected) => {
    const request = otlpRequest(ofResource, otlpMetric('histogram', 'h', [{ timeMs: t0, count: 1, attributes }]));
    expect(await ask(storeOf(inBatches(request)), 'h_count', t0)).toEqual({ [`h_count{${expected}}`]: [1] });
  });
});

describe('kinds of metrics', () => {
  it('splits a histogram and a summary', async () => {
    const quantileValues = [
      { quantile: 0.5, value: 3 },
      { quantile: 1, value: 9 },
    ];
    const both = store(
      otlpMetric('histogram', 'h', [{ timeMs: t0, count: 6, explicitBounds: [1e-7, 2], bucketCounts: [1, 2, 3] }]),
      otlpMetric('summary', 's', [{ timeMs: t0, count: 2, sum: 12, quantileValues }]),
    );
    expect(await ask(both, '{__name__=~".+"}', t0)).toEqual({
      ...{ 'h_bucket{le=0.0000001}': [1], 'h_bucket{le=2}': [3], 'h_bucket{le=+Inf}': [6], 'h_count{}': [6] },
      ...{ 's{quantile=0.5}': [3], 's{quantile=1}': [9], 's_count{}': [2], 's_sum{}': [12] },
    });
    expect(await ask(both, 'h_bucket{le="2"} or s{quantile!="0.5"}', t0)).toEqual({
      'h_bucket{le=2}': [3],
      's{quantile=1}': [9],
    });
  });

  it('continues a bucket when other bounds change', async () => {
    const points = [
      [1, 2],
      [2, 3],
    ].map((explicitBounds, i) => ({ timeMs: at(i), count: 3, explicitBounds, bucketCounts: [1, 1, 1] }));
    expect(await ask(store(otlpMetric('histogram', 'h', points)), 'h_bucket{le="2"}[1m]', at(1))).toEqual({
      'h_bucket{le=2}': [2, 1],
    });
  });

  it('shifts exponential buckets by one, and merges them down to schema 8', async () => {
    const positive = { offset: -1, bucketCounts: [1, 2, 3, 0, 0, 4] };
    const point = { timeMs: t0, count: 12, sum: 5, scale: 9, zeroCount: 1, positive, negative: { bucketCounts: [1] } };
    expect((await ask(store(otlpMetric('exponential', 'e', [point])), 'e', t0))['e{}']).toMatchObject([
      {
        schema: 8,
        count: 12,
        zeroCount: 1,
        positive: { indexes: [0, 1, 3], counts: [1, 5, 4] },
        negative: { indexes: [1] },
      },
    ]);
  });

  it('has one bucket +Inf if that is also an explicit bound', async () => {
    const point = { timeMs: t0, count: 10, explicitBounds: [1, 'Infinity'], bucketCounts: [7, 3, 0] };
    expect(await ask(store(otlpMetric('histogram', 'h', [point])), 'h_bucket', t0)).toEqual({
      'h_bucket{le=1}': [7],
      'h_bucket{le=+Inf}': [10],
    });
  });

  it('keeps the width of a zero bucket', async () => {
    const point = { timeMs: t0, count: 4, zeroCount: 4, zeroThreshold: 20 };
    const wide = store(otlpMetric('exponential', 'e', [point]));
    expect(await ask(wide, 'histogram_quantile(1, e)', t0)).toEqual({ '{}': [20] });
  });

  it('lists no metadata without help beside that with help', async () => {
    const samples = otlpRequest(
      {},
      otlpMetric('exponential', 'e', [{ timeMs: t0 }]),
      otlpMetric('exponential', 'f', [{ timeMs: t0 }]),
    );
    const family = otlpRequest({}, otlpMetric('gauge', { name: 'e', description: 'Help' }, [{ timeMs: t0 }]));
    const groups = inBatches(inScope(remoteWriteScopes.samples, samples), inScope(remoteWriteScopes.metadata, family));
    expect(await listMetadata(storeOf(groups), { startMs: t0, endMs: t0 })).toMatchObject([
      { name: 'e', help: 'Help' },
      { name: 'f', help: '' },
    ]);
  });

  it.each(['gauge', 'histogram', 'exponential', 'summary', 'deltaCounter'] as const)(
    'ends a series of a %s at its flag',
    async (kind) => {
      const flagged = store(
        otlpMetric(kind, 'm', [
          { timeMs: t0, asInt: 1, count: 1 },
          { timeMs: at(10), flags: 1 },
        ]),
      );
      expect(await ask(flagged, '{__name__=~"m.*"}', at(9))).not.toEqual({});
      expect(await ask(flagged, '{__name__=~"m.*"}', at(10))).toEqual({});
    },
  );
});

describe('deltas', () => {
  const counter = (...points: [seconds: number, value: number, start?: number][]) =>
    otlpMetric(
      'deltaCounter',
      'd',
      points.map(([s, asDouble, start]) => ({
        timeMs: at(s),
        asDouble,
        ...(start !== undefined && { startMs: at(start) }),
      })),
    );
  const regular = counter(...[60, 120, 180, 240].map((s): [number, number, number] => [s, 120, s - 60]));
  const sameStart = counter([60, 120, 0], [120, 120, 0], [180, 120, 0], [240, 120, 0]);
  const twoWorkers = counter(
    ...[60, 120, 180, 240].flatMap((s): [number, number, number][] => [
      [s, 120, s - 60],
      [s + 25, 60, s - 35],
    ]),
  );
  const lateStart = counter(...[60, 120, 180, 240].map((s): [number, number, number] => [s, 120, s - 5]));
  const idle = counter([60, 120, 0], [120, 120, 60], [300, 120, 240]);
  const sparse = counter([10, 1], [10, 1], [10, 3], [2000, 7, 1985]);

  it.each([
    ['rate(d_total[2m])', 250, regular, 2],
    ['rate(d_total[90s])', 250, regular, 2],
    ['rate(d_total[90s])', 280, regular, 2],
    ['rate(d_total[30s])', 250, regular, 2],
    ['irate(d_total[5m])', 250, regular, 2],
    ['increase(d_total[1h])', 250, regular, 480],
    ['resets(d_total[1h])', 250, regular, 0],
    ['sum(d_total)', 250, regular, 120],
    ['sum_over_time(d_total[3m])', 250, regular, 360],
    ['increase(d_total[15s])', 250, regular, 120],
    ['increase(d_total[90s])', 250, regular, 240],
    ['delta(d_total[3m])', 250, regular, 360],
    ['idelta(d_total[3m])', 250, regular, 120],
    ['rate(d_total[15s])', 100, regular, 2],
    ['rate(d_total[15s])', 100, sameStart, 2],
    ['rate(d_total[15s])', 100, twoWorkers, 3],
    ['rate(d_total[2m])', 190, twoWorkers, 3],
    ['rate(d_total[20s])', 2010, sparse, 7 / 20],
    ['sum_over_time(rate(d_total[15s])[10m:15s]) * 15', 400, regular, 480],
    ['sum_over_time(rate(d_total[20s])[10m:20s]) * 20', 400, twoWorkers, 720],
    ['sum_over_time(rate(d_total[100s])[10m:1s])', 400, counter([60, 9, 0]), 9],
    ['rate(d_total[2m])', 250, sameStart, 2],
    ['irate(d_total[2m])', 250, sameStart, 2],
    ['irate(d_total[5m])', 250, lateStart, 2],
    ['irate(d_total[15s])', 250, lateStart, 2],
    ['irate(d_total[5m])', 130, lateStart, 2],
    ['rate(d_total[2m])', 250, lateStart, 2],
    ['irate(d_total[1m])', 310, idle, 2],
    ['increase(d_total[90s] anchored)', 250, regular, 240],
    ['resets(d_total[90s] anchored)', 250, regular, 0],
    ['increase(d_total[90s] smoothed)', 200, regular, 180],
    ['rate(d_total[15s] smoothed)', 100, lateStart, 2],
    ['rate(d_total[15s] smoothed)', 100, twoWorkers, 3],
    ['increase(d_total[1m])', 30, sparse, 5],
    ['increase(d_total[1h])', 2005, sparse, 12],
    ['increase(d_total[5m])', 2005, sparse, 7],
    ['rate(d_total[100s])', 2099, sparse, 0.07],
  ])('%s after %d s', async (query, seconds, metric, expected) => {
    expect(await ask(store(metric), query, at(seconds))).toEqual({ '{}': [expect.closeTo(expected, 12)] });
  });

  it('adds up histograms of the same time from different groups', async () => {
    const request = otlpRequest(
      {},
      otlpMetric('deltaHistogram', 'h', [{ timeMs: t0, count: 3, sum: 2, explicitBounds: [1], bucketCounts: [2, 1] }]),
      otlpMetric('deltaExponential', 'e', [{ timeMs: t0, count: 2, sum: 3, positive: { bucketCounts: [2] } }]),
    );
    const twice = storeOf([...inBatches(request), ...inBatches(request)]);
    expect(await ask(twice, 'increase(h_bucket[1m])', t0)).toEqual({ '{le=1}': [4], '{le=+Inf}': [6] });
    expect(await ask(twice, 'histogram_count(increase(e[1m]))', t0)).toEqual({ '{}': [4] });
    expect(await ask(twice, 'histogram_quantile(1, rate(e[1m]))', t0)).toEqual({ '{}': [2] });
  });

  it.each([
    ['increase(d_total[1m])', 0],
    ['sum_over_time(d_total[1m])', 0],
    ['timestamp(d_total)', 0],
    ['d_total - d_total offset 1m', 1],
    ['max_over_time(d_total[1m])', 1],
  ])('warns if %s takes them for running totals', async (query, count) => {
    expect(await warningsOf(store(regular), query, at(250))).toEqual(
      Array(count).fill(expect.stringContaining('deltas')),
    );
  });

  it.each([
    [-10, 60, 0],
    [10, 5, 1],
    [100, 7, 0],
  ])('follows a sender that changes to deltas, at %d s', async (seconds, expected, warnings) => {
    const cumulative = otlpMetric(
      'counter',
      'd',
      [-60, -30, -10].map((s) => ({ timeMs: at(s), asInt: 100 + s })),
    );
    const both = store(cumulative, counter([10, 5, -10], [70, 7, 10]));
    expect(await ask(both, 'increase(d_total[1m])', at(seconds))).toEqual({ '{}': [expected] });
    expect(await warningsOf(both, 'increase(d_total[1m])', at(seconds))).toHaveLength(warnings);
  });
});
