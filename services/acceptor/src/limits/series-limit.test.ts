import { afterEach, expect, it } from '@jest/globals';
import { type SentSeries, sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness, type Harness } from '../testing/harness.ts';

let harness: Harness;
afterEach(() => harness.close());

const series = (names: string, timeMs: number): SentSeries[] =>
  [...names].map((name) => ({ labels: { __name__: name }, samples: [[timeMs, 1]] }));

it('rejects new series beyond the limit, with and without a writer, and stores the others once', async () => {
  harness = await createHarness('sockets');
  const acceptor = await harness.start({ seriesMax: 3 });
  await harness.createTable('metrics_gauge');
  const nowMs = Date.now();
  const send = async (names: string, timeMs: number) => {
    const response = await sendRemoteWrite(`http://127.0.0.1:${acceptor.otlpHttpPort}`, series(names, timeMs));
    return `${response.status} ${await response.text()}`;
  };
  const partial = (stored: number) =>
    new RegExp(`^400 .*limit of (3 )?live series.*1 were rejected and ${stored} were stored`);
  expect(await send('ab', nowMs)).toBe('204 ');
  expect(await send('cda', nowMs + 1)).toMatch(partial(2));
  expect(await send('cda', nowMs + 1)).toMatch(partial(2));

  const { writer } = await harness.startWriter();
  const names = () => writer.rows.map(({ name }) => name).join('');
  await until(() => names() === 'abca', 'the replay');
  expect(await send('eb', nowMs + 2)).toMatch(/acceptor\.seriesMax.*memory\.bytesMax/);
  expect(await send('xyz', nowMs - 3_600_000)).toBe('204 ');
  await until(() => names() === 'abcabxyz', 'the live rows');

  writer.breakStreams();
  expect(await send('cb', nowMs + 3)).toBe('204 ');
  await until(() => names() === 'abcabxyzcb', 'the rows of the next stream');
  expect(writer.streams).toBe(2);
  expect(String(await acceptor.metrics.text())).toMatch(/live_series 3\n.*excess_samples_total 2\n/s);
});

it('names the cause in a metric, which it accepts beyond the limit', async () => {
  harness = await createHarness('sockets');
  const acceptor = await harness.start({ seriesMax: 3 });
  const send = async (name: string, count: number) => {
    const sent = Array.from(
      { length: count },
      (_, i): SentSeries => ({ labels: { __name__: name, job: 'a', user: `${i}` }, samples: [[Date.now(), 1]] }),
    );
    return (await sendRemoteWrite(`http://127.0.0.1:${acceptor.otlpHttpPort}`, sent)).text();
  };
  expect(await send('logins', 10)).toContain('The label with the most values is "user"');
  const name = 'signaldb_acceptor_cardinality_rejected';
  expect(String(await acceptor.metrics.text())).toContain(
    `${name}{tenant="default",limit="seriesMax",metric="logins",label="user"} 7`,
  );
  expect(await send(name, 2)).toBe('');
  expect(await send(name, 1000)).toContain('were rejected');
});

it('rejects only the metric that has exploded in its namespace, by every protocol', async () => {
  harness = await createHarness('sockets');
  const acceptor = await harness.start({ seriesMax: 100, writerWaitMsMax: 1 });
  const remoteWrite = async (namespace: string, version: 1 | 2, length = 1, name = 'm') => {
    const labelsOf = (i: number) => ({ __name__: name, namespace, user: `${i}` });
    const sent = Array.from({ length }, (_, i): SentSeries => ({ labels: labelsOf(i), samples: [[Date.now(), 1]] }));
    return (await sendRemoteWrite(`http://127.0.0.1:${acceptor.otlpHttpPort}`, sent, version)).ok;
  };
  const otlp = async (ofResource: string, ofPoint: string) => {
    const having = (key: string, stringValue: string) => ({ attributes: [{ key, value: { stringValue } }] });
    const dataPoints = [{ ...having('namespace', ofPoint), timeUnixNano: `${Date.now()}000000`, asInt: 1 }];
    const scopeMetrics = [{ metrics: [{ name: 'm', gauge: { dataPoints } }] }];
    const body = { resourceMetrics: [{ resource: having('k8s.namespace.name', ofResource), scopeMetrics }] };
    const headers = { 'content-type': 'application/json' };
    const response = await acceptor.otlp.http('/v1/metrics', Buffer.from(JSON.stringify(body)), headers);
    return !(await response.text()).includes('rejected');
  };
  const byEach = async (name: string) => [await remoteWrite(name, 2), await otlp(name, 'cache'), await otlp('', name)];
  expect(await remoteWrite('shop', 1, 500)).toBe(false);
  expect(await byEach('bank')).toEqual([true, true, true]);
  expect(await byEach('shop')).toEqual([false, false, false]);
  expect(await remoteWrite('shop', 1, 1, 'crash_loop')).toBe(true);
});
