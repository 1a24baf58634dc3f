import { afterEach, expect, it } from '@jest/globals';
import { type SentSeries, sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { MemoryBudget } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness, type Harness } from '../testing/harness.ts';
import { createStandInWriter } from '../testing/stand-in-writer.ts';

let harness: Harness;
afterEach(() => harness.close());

const series = (names: string, timeMs: number): SentSeries[] =>
  [...names].map((name) => ({ labels: { __name__: name }, samples: [[timeMs, 1]] }));

it('rejects new series beyond the limit, with and without a writer, and stores the others once', async () => {
  harness = await createHarness('sockets');
  const acceptor = await harness.start({ seriesMax: 3 });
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

it('rejects new series while long labels fill the memory of the writer in its process', async () => {
  const memory = new MemoryBudget({ services: ['acceptor', 'writer'], bytesMax: 2 ** 30 });
  let share = 0;
  memory.track('writer.series', { bytes: () => share * memory.part('writer.series') });
  harness = await createHarness('sockets', memory);
  const acceptor = await harness.start();
  const send = async (...names: string[]) => {
    const sent = names.map((name): SentSeries => ({ labels: { __name__: name }, samples: [[Date.now(), 1]] }));
    return (await sendRemoteWrite(`http://127.0.0.1:${acceptor.otlpHttpPort}`, sent)).text();
  };
  expect(await send('known')).toBe('');
  share = 2;
  let added = 0;
  await until(async () => (await send(`new_${added++}`)) !== '', 'a rejection');
  expect(await send('known', 'other')).toMatch(/labels of \d+ live series fill.*1 were rejected and 1 were stored/);
  share = 1;
  await until(async () => (await send('other')) === '', 'room');
});

it('sends complete rows to a writer that does not ask for points', async () => {
  harness = await createHarness('inproc');
  const { writer } = await harness.startWriter(createStandInWriter({ series: false }));
  const acceptor = await harness.start();
  await sendRemoteWrite(`http://127.0.0.1:${acceptor.otlpHttpPort}`, series('ab', Date.now()));
  await until(() => writer.rows.length === 2, 'the rows');
  expect(writer.messages.filter((message) => 'numbering' in message && message.numbering !== undefined)).toEqual([]);
});
