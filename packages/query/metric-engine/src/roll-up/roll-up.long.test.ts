// Random points give the same results with and without segments. `SEED=n` tries other points.
import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import { parseSelector, rangeQuery, type SeriesSource, withOneSpelling } from '@signaldb/promql';
import { policyOf } from '@signaldb/query-kit/policy';
import { hourMs } from '@signaldb/side-files/day-index';
import { listLabelNames, listLabelValues, listSeries } from '../lists.ts';
import type { MetricStore, PointGroup, StoredSegment } from '../select/point-groups.ts';
import { seriesSourceOf } from '../series-source.ts';
import { sourceOfTenants } from '../several-tenants.ts';
import { inScope, otlpMetric, otlpRequest, type TestPoint } from '../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf } from '../testing/rolled-up-store.ts';
import { inBatches, storeOf, textOf } from '../testing/test-store.ts';
import { SampleUnpacker } from './samples/packed-samples.ts';

/** Ten hours around midnight. */
const t0 = Date.UTC(2026, 0, 1, 19);
const hours = Array.from({ length: 10 }, (_, i) => t0 / hourMs + i);
const random = new RandomOtlp(Number(process.env.SEED ?? 1));
const byHour = new Map<number, PointGroup[]>();
let segments: StoredSegment[];

/** A counter with gaps, resets and stale markers. Its samples are dense around whole hours, and often at a window's edge. */
function pointsOf(fromHour: number, toHour: number, attributes: Record<string, string> = {}): TestPoint[] {
  const points: TestPoint[] = [];
  // Rows without a sample at the start of an hour take a faster way.
  const jittersMs = ['steady', 'moved', 'b'].includes(attributes.pod ?? attributes.replica!)
    ? [1, -1, 4321]
    : [0, 0, 1, -1, 4321];
  for (let timeMs = t0 + fromHour * hourMs, count = 0; timeMs < t0 + toHour * hourMs; timeMs += 15_000) {
    const isNearHour = (timeMs + 330_000) % hourMs < 400_000;
    if (points.length > 0 && random.next() > (isNearHour ? 0.6 : 0.02)) continue;
    count = random.pick([0, 1, 7]) + (random.next() < 0.05 ? 0 : count);
    const jitterMs = points.length > 0 ? random.pick(jittersMs) : 0;
    const buckets = { count: 2 * count, sum: count / 7, bucketCounts: [count, count], explicitBounds: [1] };
    points.push({
      timeMs: timeMs + jitterMs,
      attributes,
      asDouble: count / 100,
      flags: Number(random.next() < 0.08),
      ...buckets,
    });
  }
  return points;
}

/** Most deltas start at the previous point. Others repeat the start of their process, have none, or start later. */
const deltasOf = (points: TestPoint[]): TestPoint[] =>
  points.map((point, i) => {
    const previousMs = points[i - 1]?.timeMs ?? t0;
    return { ...point, startMs: random.pick([previousMs, previousMs, previousMs, t0, 0, point.timeMs - 7]) };
  });

/** The points of a process, which starts a little before its first one. */
const processOf = (fromHour: number, toHour: number, attributes: Record<string, string> = {}): TestPoint[] =>
  pointsOf(fromHour, toHour, attributes).map((point) => ({ ...point, startMs: t0 + fromHour * hourMs - 20_000 }));

beforeAll(async () => {
  type Kind = Parameters<typeof otlpMetric>[0];
  const sent = (kind: Kind, name: string, points: TestPoint[]) => ({
    kind,
    name,
    points,
    resource: {},
    scope: 'prometheus.remote_write',
  });
  const exported = (kind: Kind, name: string, pid: string, points: TestPoint[]) => {
    const resource = {
      'service.name': 'shop',
      'service.instance.id': 'i',
      'process.pid': pid,
      'k8s.namespace.name': 'a',
      zone: `z${pid}`,
    };
    return { kind, name, points, resource, scope: 'library' };
  };
  const streams = [
    sent('counter', 'x', pointsOf(0, 10, { namespace: 'a', pod: 'steady', replica: 'only' })),
    sent('counter', 'x', pointsOf(0, 1.25, { namespace: 'a', pod: 'early', old: '1' })),
    sent('counter', 'x', pointsOf(2.5, 8, { namespace: 'b', pod: 'late' })),
    sent('counter', 'x', pointsOf(3, 7, { namespace: 'a', signaldb_team: 'blue' })),
    // It changes its table twice.
    sent('gauge', 'x', [...pointsOf(0, 2, { pod: 'moved' }), ...pointsOf(4, 7, { pod: 'moved' })]),
    sent('counter', 'x', pointsOf(2, 4, { pod: 'moved' })),
    sent('counter', 'pair', pointsOf(0, 5, { replica: 'a' })),
    sent('counter', 'pair', [...pointsOf(0.5, 1.5, { replica: 'b' }), ...pointsOf(5, 10, { replica: 'b' })]),
    // A slightly lower value from another replica is no reset, also in the next day's segment.
    sent('counter', 'pair', [{ timeMs: t0 + 5 * hourMs - 9000, asInt: 10, attributes: { replica: 'a', pod: 'p' } }]),
    sent('counter', 'pair', [{ timeMs: t0 + 5 * hourMs + 9000, asInt: 9, attributes: { replica: 'b', pod: 'p' } }]),
    sent('counter', 'spelled', pointsOf(0, 3.5, { le: '1.0' })),
    sent('counter', 'spelled', pointsOf(3.25, 10, { le: '1' })),
    sent('counter', 'mixed', [...pointsOf(0, 4), ...pointsOf(2, 3)]),
    exported('gauge', 'g', '1', pointsOf(0, 5)),
    exported('gauge', 'g', '2', pointsOf(5, 10)),
    exported('histogram', 'h', '1', pointsOf(2, 5)),
    exported('histogram', 'h', '3', pointsOf(5, 7, { zone: 'own' })),
    // Two processes report at once, and then the counter becomes cumulative.
    exported('deltaCounter', 'd', '2', deltasOf(pointsOf(0, 7))),
    exported('deltaCounter', 'd', '3', deltasOf(pointsOf(4.5, 6))),
    exported('counter', 'd', '2', pointsOf(7, 9)),
    exported('deltaCounter', 'd', '2', deltasOf(pointsOf(0, 10, { pod: 'steady' }))),
    // Counters start with their pods. One is restarted at once, and again after a pause.
    ...[0, 2.95, 4.999, 6.3].map((hour) => exported('counter', 'new', '1', processOf(hour, 9, { pod: `${hour}` }))),
    exported('counter', 'new', '1', [{ timeMs: t0 + 3.99 * hourMs, startMs: t0 + 3.98 * hourMs, asInt: 7 }]),
    exported('counter', 'restarted', '1', [...processOf(0, 1.5), ...processOf(1.51, 4), ...processOf(7.2, 10)]),
    exported('histogram', 'workers', '1', [...processOf(0, 9), ...processOf(2.5, 4)]),
    sent('counter', 'created', [...processOf(2.5, 9, { replica: 'a' }), ...processOf(2.5, 10, { replica: 'b' })]),
    exported('exponential', 'sketch', '1', pointsOf(0, 5.9)),
    // A float becomes a native histogram.
    exported('gauge', 'native', '1', pointsOf(0, 9)),
    exported('exponential', 'native', '1', pointsOf(9, 10)),
    sent('counter', 'x', pointsOf(4.999, 7, { pod: 'midnight' })),
    // NaN ends one hour, and is all that another has. In `x`, it would hide the other values of a sum.
    sent(
      'counter',
      'with_nan',
      Object.entries({ 7180: 5, 7190: 'NaN', 7210: 2, 14380: 'NaN', 14390: 'NaN', 14410: 3 }).map(
        ([seconds, asDouble]) => ({ timeMs: t0 + 1000 * Number(seconds), asDouble }),
      ),
    ),
  ];
  for (const hour of hours) {
    const groupsWith = (isKept: (i: number) => boolean) =>
      inBatches(
        ...streams.map(({ kind, name, points, resource, scope }) => {
          const own = points.filter(({ timeMs }, i) => Math.floor(timeMs / hourMs) === hour && isKept(i));
          return inScope(scope, otlpRequest(resource, otlpMetric(kind, name, own)));
        }),
      );
    // The second groups have late and resent points.
    byHour.set(hour, [...groupsWith((i) => i % 7 !== 0), ...groupsWith((i) => i % 7 < 2)]);
  }
  segments = await segmentsOf(byHour);
}, 60_000);

const hourly = { startMs: t0, endMs: t0 + 11 * hourMs, stepMs: hourMs };
const unaligned = { startMs: t0 + 9.25 * hourMs, endMs: t0 + 9.25 * hourMs, stepMs: 1 };

/** Compares a walk and a selection from segments with a selection from files. */
async function expectSame(store: MetricStore | MetricStore[], query: string, range = hourly): Promise<void> {
  const sourceWith = (options: object) =>
    sourceOfTenants(new Map([store].flat().map((one, i) => [`tenant-${i}`, { ...one, ...options }])));
  const evaluate = async (from: SeriesSource) => {
    const result = await withOneSpelling(from, (own) => rangeQuery(query, range, { source: own }));
    const series = 'series' in result ? result.series : [];
    const points = series.map(({ labels, timesMs }) => `${textOf(labels)} ${timesMs.map((ms) => (ms - t0) / hourMs)}`);
    return {
      query,
      points,
      notes: [...result.warnings, ...result.infos].sort(),
      values: series.flatMap(({ values }) => [...values]),
    };
  };
  const raw = await evaluate({ select: sourceWith({ rollUps: undefined }).select });
  for (const source of [sourceWith({}), { select: sourceWith({}).select }]) {
    const actual = await evaluate(source);
    const values = actual.values.map((value, i) => (Math.abs(value - raw.values[i]!) < 1e-12 ? raw.values[i] : value));
    expect({ ...actual, values }).toEqual(raw);
  }
}

const storeWith = (options: Parameters<typeof rolledUpStore>[2] = {}) =>
  rolledUpStore(byHour, segments, { replicaLabels: ['replica'], ...options });

const ofCells = [
  ...['X', 'sum by (namespace) (X offset 1h)', 'avg without (pod) (rate(X[5m]))', 'increase(X[1m])', 'delta(X[3h])'],
  ...['1h', '1h15s', '1h30s', '2h1m', '2m', '10m', '15m', '90m'].map((range) => `rate(X[${range}])`),
  'rate(X[1h] offset -1h)',
  ...['irate(X[40s])', 'idelta(X[2h])', 'count_over_time(X[65m])', 'last_over_time(X[7s])', 'present_over_time(X[9s])'],
  ...['sum', 'avg', 'min', 'max'].map((name) => `${name}_over_time(X[2h])`),
];

describe('PromQL', () => {
  it.each(ofCells)('takes %s from cells alone', async (template) => {
    const [store, query] = [storeWith(), template.replace('X', 'x')];
    const result = await rangeQuery(query, hourly, { source: seriesSourceOf(store) });
    expect('series' in result && result.series.length).toBeGreaterThan(0);
    expect([...store.listedHours]).toEqual([]);
    for (const name of ['x', 'pair', 'with_nan']) await expectSame(store, template.replace('X', name));
  });

  it.each([
    [420_000, 3],
    [-3 * hourMs, 12],
    [5 * hourMs, 12],
  ])('gives the results of the samples from %d ms on, every %d hours', async (fromMs, stepHours) => {
    const range = { startMs: t0 + fromMs, endMs: t0 + 24 * hourMs, stepMs: stepHours * hourMs };
    for (const query of ['x', 'rate(x[5m])', 'rate(x[12h30s])']) await expectSame(storeWith(), query, range);
  });

  it.each([
    [0, 300_000],
    [4321, 1_005_000],
  ])('takes the steps from %d ms on, every %d ms, from pages alone', async (fromMs, stepMs) => {
    const range = { ...hourly, startMs: t0 + fromMs, stepMs };
    for (const template of ['X', 'sum(rate(X[5m30s]))', 'increase(X[67m])', 'irate(X[9m])', 'max_over_time(X[7m])']) {
      const store = storeWith();
      await rangeQuery(template.replace('X', 'x'), range, { source: seriesSourceOf(store) });
      expect([...store.listedHours]).toEqual([]);
      for (const name of ['x', 'pair', 'with_nan']) await expectSame(store, template.replace('X', name), range);
    }
  });

  it('reads only the two hours that an unaligned window cuts', async () => {
    const store = storeWith();
    await rangeQuery('increase(x{pod!="steady"}[5h] offset 2h)', unaligned, { source: seriesSourceOf(store) });
    expect([...store.readHours]).toEqual([hours[2], hours[7]]);
  });

  it.each([
    ...[
      'changes(X[20m])',
      'quantile_over_time(0.9, X[3h])',
      'predict_linear(X[1h], 60)',
      'timestamp(X)',
      'resets(X[1d])',
    ],
    ...['increase(X[1d])', 'rate(X[1m] anchored)', 'sum by (pod) (deriv(X[9m]))'],
  ])('takes %s from pages alone, also in small batches', async (template) => {
    const range = { ...hourly, stepMs: 600_000 };
    for (const name of ['x', 'pair', 'g', 'd_total', 'h_bucket', 'spelled', 'mixed']) {
      const [store, query] = [storeWith({ samplesMax: 4000 }), template.replace('X', name)];
      await rangeQuery(query, range, { source: { select: seriesSourceOf(store).select } });
      expect([query, ...store.listedHours]).toEqual([query]);
      await expectSame(store, query, range);
    }
  });

  it('unpacks no page of another share of a walk', async () => {
    using unpack = jest.spyOn(SampleUnpacker.prototype, 'take');
    const source = seriesSourceOf(storeWith());
    const ask = (own: SeriesSource) => rangeQuery('sum(rate(x[5m]))', { ...hourly, stepMs: 600_000 }, { source: own });
    await ask({
      ...source,
      walk: (walk) => source.walk!({ ...walk, windows: Object.assign(walk.windows, { has: () => false }) }),
    });
    expect(unpack).not.toHaveBeenCalled();
    await ask(source);
    expect(unpack).toHaveBeenCalled();
  });

  it.each(['rate(X[5m])', 'rate(X[1m])', 'sum(rate(X[1h15s]))', 'increase(X[2h])', 'irate(X[4m])', 'X'])(
    'takes %s of deltas from pages, and only the times around an outdated hour from files',
    async (template) => {
      const [store, query] = [storeWith({ rawHours: [hours[5]!] }), template.replace('X', 'd_total')];
      await rangeQuery(query, hourly, { source: seriesSourceOf(store) });
      expect([...store.listedHours].sort()).toEqual(hours.slice(4, 7));
      for (const stepMs of [hourMs, 50_000]) await expectSame(store, query, { ...hourly, stepMs });
    },
  );

  it('reads files alone if the samples of outdated hours are too many to hold', async () => {
    const store = storeWith({ rawHours: hours.slice(8), samplesMax: 600 });
    await rangeQuery('changes(native[1h])', hourly, { source: seriesSourceOf({ ...store, samplesMax: 1e6 }) });
    expect([...store.listedHours].sort()).toEqual(hours.slice(7));
    await expectSame(store, 'changes(h_bucket[1h] offset -9h)');
    await expectSame(store, 'changes(x{pod="steady"}[1h])');
  });

  it('skips the hours without the selected series if it reads files', async () => {
    const store = storeWith();
    const evaluate = (own: MetricStore) =>
      rangeQuery('changes(sketch[2d])', unaligned, { source: seriesSourceOf(own) });
    expect(await evaluate(store)).toEqual(await evaluate(storeOf([...byHour.values()].flat())));
    expect([...store.listedHours]).toEqual(hours.slice(0, 6));
  });

  it.each(['new_total', 'restarted_total', 'workers_bucket', 'created'])(
    'follows the start times of %s',
    async (name) => {
      const store = storeWith();
      const templates = [
        'X',
        'increase(X[1h])',
        'sum(rate(X[5m]))',
        'irate(X[3h])',
        'resets(X[2h])',
        'increase(X[5h])',
      ];
      for (const template of templates)
        for (const stepMs of [hourMs, 200_000])
          await expectSame(store, template.replace('X', name), { ...hourly, stepMs });
      await expectSame(store, `sum(increase(${name}[10h]))`, unaligned);
    },
  );

  it('reads no rows for the starts of new series', async () => {
    const store = storeWith();
    for (const stepMs of [hourMs, 200_000])
      await rangeQuery('sum(increase(new_total[1h]))', { ...hourly, stepMs }, { source: seriesSourceOf(store) });
    expect([...store.readHours]).toEqual([]);
  });

  it('keeps the series of tenants apart', () =>
    expectSame([storeOf([...byHour.values()].flat()), storeWith()], 'sum by (__tenant_id__) (rate(x[2h]))'));
});

describe.each<[string, Parameters<typeof storeWith>[0]]>([
  ['the defaults', {}],
  ['an outdated hour', { rawHours: [hours[5]!] }],
  ['other labels', { resourceLabels: new Set(), hasScopeLabel: true, replicaLabels: [] }],
  ['a selector', { policy: policyOf(['{namespace="a"}']) }],
  ['a team', { policy: policyOf(['{__name__="h"}', '{signaldb_team="blue"}']), replicaLabels: ['signaldb_team'] }],
])('with %s', (_, options) => {
  it('gives the results of the samples', async () => {
    const store = storeWith(options);
    for (const selector of [
      'x',
      'pair',
      'pair{replica="b"}',
      'spelled',
      'mixed',
      'g',
      'h_bucket{le="1.0"}',
      'h_sum{zone=~"own|z1"}',
      'd_total',
      'native',
      'target_info',
    ]) {
      await expectSame(store, selector);
      await expectSame(store, selector, { ...hourly, stepMs: 200_000 });
      await expectSame(store, `sum by (le, zone) (increase(${selector}[8h]))`, unaligned);
    }
    for (const query of ['rate(x[2h7m])', 'max_over_time(x[5m])'])
      await expectSame(store, query, { ...hourly, stepMs: 3 * hourMs });
  });

  it.each([
    [-Infinity, Infinity],
    [1.5, 7.5],
  ])('lists the same from hour %d to %d', async (from, to) => {
    const store = storeWith(options);
    const listsOf = async (own: MetricStore) => {
      const lists = [];
      for (const match of [[], ['x{pod!="late"}', '{zone="own"}']]) {
        const listing = {
          startMs: t0 + from * hourMs,
          endMs: t0 + to * hourMs,
          seriesMax: 100,
          selectors: match.map((one) => parseSelector(one)),
        };
        lists.push((await listSeries(own, listing)).map(textOf), await listLabelNames(own, listing));
        for (const label of ['__name__', 'pod', 'zone', 'le']) lists.push(await listLabelValues(own, listing, label));
      }
      return lists;
    };
    const actual = await listsOf(store);
    expect([...store.listedHours]).toEqual([...(options?.rawHours ?? []), ...(to < Infinity ? [hours[7]] : [])]);
    expect(actual).toEqual(await listsOf({ ...store, rollUps: undefined }));
  });
});
