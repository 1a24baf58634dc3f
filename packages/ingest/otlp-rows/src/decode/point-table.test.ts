import { describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { MetricsData } from '@signaldb/proto/opentelemetry/proto/metrics/v1/metrics';
import { nullsOf, pointColumns, seriesColumn, signals } from '@signaldb/tables';
import { Int64, type RecordBatch, vectorFromArray } from 'apache-arrow';
import {
  createSignalAppender,
  encodeMetrics,
  remoteWritePayload,
  type SealedBatch,
  SeriesRegistry,
  type SeriesSession,
  withoutExcess,
} from '../index.ts';
import { canonicalMetrics } from '../testing/canonical.ts';
import { RandomOtlp } from '../testing/random-otlp.ts';
import { remoteWriteProtobuf, type SentSeries } from '../testing/remote-write.ts';

const startMs = 1_767_225_600_000;
const minuteMs = 60_000;
type Request = readonly [payload: Uint8Array, encoding: 'protobuf' | 'remote-write-1' | 'remote-write-2'];

const remoteWrite = (series: readonly SentSeries[], version: 1 | 2, arrivalMs: number): Request => [
  remoteWritePayload(remoteWriteProtobuf(series, version), { arrivalMs, isSnappy: false }),
  `remote-write-${version}`,
];
const otlp = (data: MetricsData): Request => [MetricsData.encode(data).finish(), 'protobuf'];
const noFlags = vectorFromArray([0n], new Int64()).data[0]!;

/** Joins points to their definitions, as a writer does. */
class Receiver {
  readonly #tables = new Map<string, { numbering: number; rows: Map<number, RecordBatch> }>();

  rowsOf({ table, batch, numbering, definitions }: SealedBatch): { table: string; batch: RecordBatch }[] {
    if (this.#tables.get(table)?.numbering !== numbering)
      this.#tables.set(table, { numbering: numbering!, rows: new Map() });
    const { rows } = this.#tables.get(table)!;
    for (const [row, number] of [...(definitions?.getChild(seriesColumn) ?? [])].entries())
      rows.set(number, definitions!.slice(row, row + 1));
    const own = pointColumns(signals.metrics.tables.find(({ name }) => name === table)!);
    return [...batch.getChild(seriesColumn)!].map((number, row) => {
      const definition = rows.get(number)!;
      const point = batch.slice(row, row + 1);
      if (definition.getChild('scope_name')!.get(0)?.includes('remote') !== true)
        expect(shapeOf(point)).toEqual(shapeOf(definition));
      const columns = definition.schema.fields.map(({ name, type }, i) => {
        if (!own.includes(name)) return definition.data.children[i]!;
        return point.getChild(name)?.data[0] ?? (name === 'flags' ? noFlags : nullsOf(type, 1));
      });
      return { table, batch: recordBatchOf(definition.schema, columns, 1) };
    });
  }
}

/** What queries read from the point columns of a definition. */
const shapeOf = (row: RecordBatch) => [
  row.getChild('sum')?.isValid(0) ?? false,
  [...(row.getChild('quantiles')?.get(0) ?? [])].map(({ quantile }) => quantile),
];

const canonical = (batches: readonly { table: string; batch: RecordBatch }[]) =>
  canonicalMetrics(MetricsData.decode(encodeMetrics(batches, 'protobuf')));

function randomSeries(random: RandomOtlp, nowMs: number): SentSeries {
  const timeMs = nowMs + random.pick([0, 0, -1, -60 * minuteMs, 60 * minuteMs]);
  const count = random.pick([2, 2.5]);
  const histogram = { schema: 0, count, sum: 1, positive: { indexes: [1], counts: [count] } };
  const values = [
    ...[random.next(), random.next(), 'stale' as const, histogram, { ...histogram, sum: 'stale' as const }],
    ...[[1], [2], [1, 2]].map((bounds) => ({ ...histogram, bounds, hint: random.pick(['reset', 'gauge'] as const) })),
  ];
  const more = random.pick([[], [], ['job', 'x'], ['id', 'é'.repeat(90), 'z', '1'], ['a', '1', 'a', '2'], ['', '1']]);
  const metadata = random.pick([
    { type: 'counter' },
    { type: 'gauge', help: 'h' },
    { type: 'gauge', unit: 'h' },
  ] as const);
  return {
    labels: ['__name__', random.pick(['a', 'a', 'b', '']), ...more],
    samples: random.many(2, () => [timeMs, random.pick(values), random.pick([0, 5])]),
    exemplars: random.many(1, () => ({ labels: { k: random.pick(['1', '2']) }, value: 1, timeMs })),
    ...(random.next() < 0.3 && { metadata }),
  };
}

/** Combines the parts of a request anew, so that series differ in only one of them. */
function recombined(random: RandomOtlp, { resourceMetrics }: MetricsData): MetricsData {
  const scopes = resourceMetrics.flatMap(({ scopeMetrics }) => scopeMetrics);
  const metrics = scopes.flatMap((scope) => scope.metrics);
  const vary = <T extends object>(one: T, others: readonly T[]): T => {
    const key = random.pick(Object.keys(one)) as keyof T;
    return { ...one, [key]: random.pick(others)[key] };
  };
  const varyMetric = () => {
    const metric = vary(random.pick(metrics), metrics);
    if (!metric.data) return metric;
    const value = {
      ...metric.data.value,
      dataPoints: metric.data.value.dataPoints.map((one, _, all) => vary<object>(one, all)),
    };
    return { ...metric, data: { ...metric.data, value } as typeof metric.data };
  };
  const scope = { ...vary(scopes[0]!, scopes), metrics: random.many(3, varyMetric) };
  return { resourceMetrics: [{ ...vary(resourceMetrics[0]!, resourceMetrics), scopeMetrics: [scope, scopes[0]!] }] };
}

function attempt<T>(work: () => T): T | string {
  try {
    return work();
  } catch (error) {
    return String(error);
  }
}

const firstSeed = Number(process.env.SEED ?? 1);
const seeds = Array.from({ length: Number(process.env.SEEDS ?? 2) }, (_, i) => firstSeed + i);

it.each(seeds)('gives points whose definitions make them the complete rows (seed %d)', (seed) => {
  const random = new RandomOtlp(seed);
  let nowMs = startMs;
  const registry = new SeriesRegistry({ nowMs: () => nowMs });
  const source = { session: registry.openSession('accept'), tenant: 't' };
  const check = { session: registry.openSession('check'), tenant: 't' };
  const wide = createSignalAppender({ signal: 'metrics' });
  const [numbered, checker] = [0, 1].map(() => createSignalAppender({ signal: 'metrics', isNumbered: true }));
  const receiver = new Receiver();
  let parts = random.metrics();
  while (canonicalMetrics(parts).length < 3) parts = random.metrics();
  const seal = () => {
    const [expected, sealed] = [wide.seal(), numbered!.seal()];
    expect(sealed.map(({ table, runs }) => [table, runs])).toEqual(expected.map(({ table, runs }) => [table, runs]));
    expect(canonical(sealed.flatMap((each) => receiver.rowsOf(each)))).toEqual(canonical(expected));
  };
  for (let lsn = 1; lsn <= 50; lsn++) {
    const series = random.many(6, () => randomSeries(random, nowMs));
    const request =
      random.next() < 0.4 ? otlp(recombined(random, parts)) : remoteWrite(series, random.pick([1, 2]), nowMs);
    if (random.next() < 0.2)
      request[0][9 + Math.floor(random.next() * (request[0].length - 9))]! ^= random.pick([1, 8, 128]);
    const expected = attempt(() => wide.append(...request));
    const isChecked = random.next() < 0.15;
    expect(attempt(() => (isChecked ? checker! : numbered!).append(...request, isChecked ? check : source))).toEqual(
      expected,
    );
    if (random.next() < 0.2) {
      nowMs += random.pick([1, 6, 11]) * minuteMs;
      registry.sweep();
    }
    if (typeof expected === 'string') continue;
    if (isChecked) {
      wide.rollback();
      checker!.rollback({ isAccepted: true });
    } else if (random.next() < 0.2) for (const appender of [wide, numbered!]) appender.rollback();
    else for (const appender of [wide, numbered!]) appender.commit(lsn);
    if (random.next() < 0.3) seal();
  }
  seal();
});

const gauge = (points: readonly (readonly string[])[], timeMs: number, resource: readonly string[] = []): Request => {
  const attributes = (pairs: readonly string[]) =>
    pairs.map((pair) => ({ key: pair[0]!, value: { value: { $case: 'stringValue' as const, value: pair.slice(1) } } }));
  const dataPoints = points.map((pairs) => ({
    attributes: attributes(pairs),
    timeUnixNano: BigInt(timeMs) * 1_000_000n,
  }));
  const metrics = [{ name: 'm', data: { $case: 'gauge' as const, value: { dataPoints } } }];
  const resourceMetrics = [{ resource: { attributes: attributes(resource) }, scopeMetrics: [{ metrics }] }];
  return otlp(MetricsData.fromPartial({ resourceMetrics }));
};

describe.each(['protobuf', 1, 2] as const)('series of %s', (form) => {
  function open(seriesMax = 1000) {
    const clock = { nowMs: startMs };
    const registry = new SeriesRegistry({ seriesMax, nowMs: () => clock.nowMs });
    const live = registry.openSession('accept');
    const appender = createSignalAppender({ signal: 'metrics', isNumbered: true });
    /** Sends a sample for each id, and stores what the limit allows. */
    function send(ids: string, o: { ageMs?: number; tenant?: string; session?: SeriesSession } = {}) {
      const timeMs = clock.nowMs - (o.ageMs ?? 0);
      const series = [...ids].map((i): SentSeries => ({ labels: { __name__: 'm', i }, samples: [[timeMs, 1]] }));
      const points = [...ids].map((id) => [`i${id}`]);
      const [payload, encoding] = form === 'protobuf' ? gauge(points, timeMs) : remoteWrite(series, form, clock.nowMs);
      const source = { session: o.session ?? live, tenant: o.tenant ?? 't' };
      const { excess, rows } = appender.append(payload, encoding, source);
      expect(rows).toBe(ids.length);
      if (excess) {
        expect(() => appender.commit(1)).toThrow('beyond the limit');
        appender.rollback();
        appender.append(withoutExcess(payload, encoding, excess), encoding, source);
      }
      appender.commit(1);
      const [sealed] = appender.seal();
      const defined = [...(sealed?.definitions?.getChild('metric.i') ?? [])].join('');
      return { ...sealed, defined, numbers: [...(sealed?.batch.getChild(seriesColumn) ?? [])] };
    }
    const pass = (minutes: number) => {
      clock.nowMs += minutes * minuteMs;
      registry.sweep();
    };
    return { registry, send, pass };
  }

  it('are defined once for each session, and their points take no spare memory', () => {
    const { registry, send } = open();
    expect(send('aba')).toMatchObject({ defined: 'ab', numbers: [0, 1, 0] });
    const { batch, ...again } = send('bca');
    expect(again).toMatchObject({ defined: 'c', numbers: [1, 2, 0] });
    const sizes = batch!.data.children.map(({ values }) => values.buffer.byteLength);
    expect(sizes).toEqual(form === 'protobuf' ? [12, 24] : [12, 24, 24]);
    expect(send('ab', { session: registry.openSession('replay') })).toMatchObject({ defined: 'ab', numbers: [0, 1] });
    expect(send('c', { tenant: 'other' })).toMatchObject({ defined: 'c', numbers: [0] });
  });

  it('are defined again before a writer may have forgotten them', () => {
    const { send, pass } = open();
    const { numbering } = send('abcde');
    for (let i = 0; i < 4; i++) {
      pass(5);
      expect(send('abcd').defined).toBe('');
    }
    expect(send('abcde')).toMatchObject({ defined: 'e', numbering });
  });

  it('get new numbers after churn, and take no memory when they have stopped', () => {
    const { registry, send, pass } = open();
    const { numbering } = send('abcd');
    pass(6);
    send('cd');
    pass(6);
    const after = send('dc');
    expect(after).toMatchObject({ defined: 'dc', numbers: [1, 0] });
    expect([after.numbering === numbering, registry.live]).toEqual([false, 2]);
    pass(11);
    expect([registry.live, registry.bytes]).toEqual([0, 0]);
  });

  it('are rejected beyond the limit, while known ones go on', () => {
    const { registry, send, pass } = open(3);
    send('z', { ageMs: 60 * minuteMs });
    expect(send('abcdz')).toMatchObject({ defined: 'abc', numbers: [1, 2, 3] });
    expect(send('ecfa')).toMatchObject({ defined: '', numbers: [3, 1] });
    expect(send('xy', { tenant: 'small' }).defined).toBe('x');
    expect(send('de', { session: registry.openSession('replay') }).defined).toBe('de');
    pass(11);
    expect(send('fghi').defined).toBe('fgh');
  });

  const many = (count: number, first = 0) =>
    String.fromCharCode(...Array.from({ length: count }, (_, i) => 0x4e00 + first + i));

  it('of floods leave room for a larger tenant, and for a new one', () => {
    const { send, pass } = open(100);
    send(many(60), { tenant: 'large' });
    pass(1);
    expect(send(many(200)).defined).toHaveLength(40);
    expect(send(many(200), { tenant: 'second flood' }).defined).toHaveLength(10);
    expect(send(many(68), { tenant: 'large' }).defined).toHaveLength(8);
    expect(send('ab', { tenant: 'new' }).defined).toBe('ab');
    pass(1);
    expect(send(many(200, 200)).defined).toBe('');
  });

  it('of a larger tenant get room after a restart, once the flood has used up its own', () => {
    const { send } = open(100);
    send(many(60), { tenant: 'large' });
    const flooded = send(many(200)).defined.length;
    expect(flooded).toBeLessThan(60);
    expect(send(many(70), { tenant: 'large' }).defined).toHaveLength(10);
    expect(send(many(200, 200)).defined).toBe('');
  });

  it('of one among many small tenants may use all of the idle reserve', () => {
    const { send } = open(100);
    for (const tenant of many(20)) send('a', { tenant });
    expect(send(many(200)).defined).toHaveLength(80);
    expect(send(many(50), { tenant: many(1) }).defined).toHaveLength(10);
    expect(send('b', { tenant: many(1, 1) }).defined).toBe('b');
  });

  it('that fill the memory stop their tenant, and are given up when they end, however few they are', () => {
    const { registry, send, pass } = open();
    const { numbering } = send(many(21));
    registry.fullTenants = new Set(['t']);
    pass(6);
    expect(send(`${many(20)}a`)).toMatchObject({ defined: '', numbers: { length: 20 } });
    expect(send('a', { tenant: 'other' }).defined).toBe('a');
    pass(6);
    expect(registry.numberings.current).not.toContain(numbering);
    registry.fullTenants = new Set();
    expect(send(`${many(20)}a`).defined).toBe(many(20));
    pass(1);
    expect(send('a').defined).toBe('a');
  });

  it('of a backfill yield their memory to the live ones of the same tenant', () => {
    const { registry, send } = open();
    send('a');
    const { numbering } = send(many(50), { ageMs: 60 * minuteMs });
    registry.fullTenants = new Set(['t']);
    expect(send('b').defined).toBe('b');
    registry.releaseBackfills();
    expect(registry.numberings.current).not.toContain(numbering);
    expect(send('abc')).toMatchObject({ defined: 'abc', numbers: [0, 1, 2] });
  });

  it('of a backfill are never rejected, and make room by themselves', () => {
    const { send } = open(3);
    send('abc');
    for (const ids of ['defg', 'hijk', 'lmno'])
      expect(send(ids, { ageMs: 60 * minuteMs })).toMatchObject({ defined: ids, numbers: [3, 4, 5, 6] });
    expect(send('pabc')).toMatchObject({ defined: 'abc', numbers: [0, 1, 2] });
  });
});

it('knows a series of OTLP whose attributes come in another order, unless a key occurs twice', () => {
  const source = { session: new SeriesRegistry().openSession('accept'), tenant: 't' };
  const appender = createSignalAppender({ signal: 'metrics', isNumbered: true });
  const points = [
    ['a1', 'b2'],
    ['b2', 'a1'],
    ['a2', 'b1'],
    ['a1', 'a2'],
    ['a2', 'a1'],
  ];
  for (const resource of [
    ['x1', 'y2'],
    ['y2', 'x1'],
  ]) {
    appender.append(...gauge(points, startMs, resource), source);
    appender.commit(1);
  }
  expect([...appender.seal()[0]!.batch.getChild(seriesColumn)!]).toEqual([0, 0, 1, 2, 3, 0, 0, 1, 2, 3]);
});
