import { expect, it } from '@jest/globals';
import { createSignalAppender, remoteWritePayload } from '@signaldb/otlp-rows';
import { remoteWriteProtobuf, type SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { instantQuery, parseQuery } from '@signaldb/promql';
import type { HeadRequest } from '../select/head-request.ts';
import { seriesSourceOf } from '../series-source.ts';
import { TestHead } from '../testing/test-head.ts';
import { ask, storeOf, warningsOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
type Sample = readonly [seconds: number, value: number | 'stale'];

const series = (labels: object, samples: Sample[], more = {}): SentSeries => ({
  labels: { __name__: 'm', ...labels },
  samples: samples.map(([seconds, value]) => [t0 + 1000 * seconds, value]),
  ...more,
});
const typed = (type: string, help = '') => ({ metadata: { type, help } });

/** Each case has the series of some generations. */
const cases: [string, isPlain: boolean, SentSeries[][]][] = [
  [
    'labels around the name',
    true,
    [[series({ A: '1', z: '2' }, [[0, 1]]), series({ A: '2' }, [[1, 2]]), series({}, [[2, 3]])]],
  ],
  [
    'late samples',
    true,
    [
      [
        series({}, [
          [50, 5],
          [10, 1],
        ]),
      ],
      [series({}, [[20, 2]]), series({ a: '1' }, [[55, 1]])],
    ],
  ],
  [
    'stale markers',
    true,
    [
      [
        series({}, [
          [0, 1],
          [10, 'stale'],
        ]),
        series({ a: '1' }, [
          [0, 'stale'],
          [10, 1],
        ]),
      ],
      [series({}, [[5, 2]])],
    ],
  ],
  [
    'samples of the same time',
    true,
    [
      [series({}, [[10, 7]])],
      [
        series({}, [
          [10, 3],
          [10, 'stale'],
        ]),
      ],
      [series({}, [[10, 7]])],
    ],
  ],
  [
    'late samples and stale markers in an uncommitted generation',
    true,
    [
      [series({}, [[1, 1]])],
      [
        series({}, [
          [55, 'stale'],
          [6, 2],
          [29, 3],
          [5, 'stale'],
          [61, 4],
        ]),
        series({ a: '1' }, [
          [2, 1],
          [20, 'stale'],
          [20, 5],
          [40, 2],
        ]),
      ],
    ],
  ],
  ['one replica', true, [[series({ replica: 'a', z: '1' }, [[0, 1]]), series({ replica: 'a' }, [[0, 2]])]]],
  ['other series with another help', true, [[series({ a: '1' }, [[0, 1]], typed('gauge', 'x')), series({}, [[0, 2]])]]],
  ['two replicas', false, [[series({ replica: 'a' }, [[0, 1]]), series({ replica: 'b' }, [[5, 2]])]]],
  ['a replica label that was added', false, [[series({}, [[0, 1]]), series({ replica: 'b' }, [[5, 2]])]]],
  [
    'a help that has changed',
    false,
    [[series({}, [[0, 1]], typed('gauge', 'x'))], [series({}, [[5, 2]], typed('gauge', 'y'))]],
  ],
  ['a series in two tables', false, [[series({}, [[0, 1]])], [series({}, [[5, 2]], typed('counter'))]]],
];

it.each(cases)('gives the same results as row groups for %s', async (_, isPlain, generations) => {
  const head = new TestHead();
  for (const [i, sent] of generations.entries()) {
    const appender = createSignalAppender({ signal: 'metrics' });
    const payload = remoteWritePayload(remoteWriteProtobuf(sent, 2), { arrivalMs: t0 + 60_000, isSnappy: false });
    appender.append(payload, 'remote-write-2');
    appender.commit(1);
    for (const { table, batch } of appender.seal()) await head.add(table, [batch], i % 2 === 0);
  }
  let groupsAsked = 0;
  const general = storeOf([], { head: head.ask, replicaLabels: ['replica'] });
  const counted: typeof head.ask = (request) => {
    groupsAsked++;
    return head.ask(request);
  };
  const plain = { ...general, head: counted, plainSeries: head.plainSeries };
  for (const seconds of [7, 30, 60])
    for (const query of [
      'm',
      'm[1m]',
      'timestamp(m)',
      'sum by (A, z, replica) (m)',
      'max by (a) (sum_over_time(m[1m]))',
    ])
      expect(await ask(plain, query, t0 + 1000 * seconds)).toEqual(await ask(general, query, t0 + 1000 * seconds));
  expect(await ask(plain, 'm[1m]', t0 + 59_000)).not.toEqual({});
  for (const query of ['m[1m]', 'sum(sum_over_time(m[1m]))'])
    expect(await warningsOf(plain, query, t0 + 59_000)).toEqual(await warningsOf(general, query, t0 + 59_000));
  const whole = { ...general, head: (request: HeadRequest) => head.ask({ ...request, usesLastOnly: false }) };
  for (const seconds of [7, 30, 60])
    expect(await ask(general, 'm', t0 + 1000 * seconds)).toEqual(await ask(whole, 'm', t0 + 1000 * seconds));
  expect(groupsAsked === 0).toBe(isPlain);
});

it('finds samples behind batches with earlier and with later times', async () => {
  const head = new TestHead();
  const batches = [400, 10, 900, 20, 500, 30].flatMap((seconds) => {
    const appender = createSignalAppender({ signal: 'metrics' });
    const sent = remoteWriteProtobuf([series({}, [[seconds, seconds]])], 2);
    appender.append(remoteWritePayload(sent, { arrivalMs: t0 + 900_000, isSnappy: false }), 'remote-write-2');
    appender.commit(1);
    return appender.seal();
  });
  await head.add(
    batches[0]!.table,
    batches.map(({ batch }) => batch),
  );
  const store = storeOf([], { head: head.ask, plainSeries: head.plainSeries });
  const valueAt = async (query: string, seconds: number) => Object.values(await ask(store, query, t0 + 1000 * seconds));
  for (const [seconds, last, sum] of [
    [25, 20, 30],
    [450, 400, 400],
    [600, 500, 900],
    [900, 900, 900],
  ] as const) {
    expect(await valueAt('m', seconds)).toEqual(await valueAt(`vector(${last})`, seconds));
    expect(await valueAt('sum_over_time(m[5m])', seconds)).toEqual(await valueAt(`vector(${sum})`, seconds));
  }
});

it('finds a series that was added since the same selector was last used', async () => {
  const head = new TestHead();
  const source = seriesSourceOf(storeOf([], { head: head.ask, plainSeries: head.plainSeries }));
  const expression = parseQuery('count(m{a!="2"})');
  const counts: unknown[] = [];
  for (const a of ['1', '1', '2', '3']) {
    const appender = createSignalAppender({ signal: 'metrics' });
    const sent = remoteWriteProtobuf([series({ a }, [[counts.length, 1]])], 2);
    appender.append(remoteWritePayload(sent, { arrivalMs: t0 + 60_000, isSnappy: false }), 'remote-write-2');
    appender.commit(1);
    for (const { table, batch } of appender.seal()) await head.add(table, [batch]);
    const result = await instantQuery('', t0 + 10_000, { source, expression });
    counts.push('series' in result && result.series[0]!.values[0]);
  }
  expect(counts).toEqual([1, 1, 1, 2]);
  await instantQuery('m', t0 + 10_000, { source });
  expect([head.cache.size, head.cache.bytes > 0]).toEqual([1, true]); // Only the repeated selector is kept.
});
