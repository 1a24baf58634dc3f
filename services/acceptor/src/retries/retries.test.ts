import { once } from 'node:events';
import { cp } from 'node:fs/promises';
import { connect } from 'node:http2';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { readRequest } from '@signaldb/otlp';
import { abandonBehindBacklog } from '@signaldb/runtime/testing/behind-backlog';
import { until } from '@signaldb/runtime/testing/until';
import { signals } from '@signaldb/tables';
import { eventRequests, sendAndLeave, sendEvents } from '../testing/event-requests.ts';
import { createHarness, type Harness, type RunningAcceptor } from '../testing/harness.ts';
import type { StandInWriter } from '../testing/stand-in-writer.ts';

let harness: Harness;
let acceptor: RunningAcceptor;
let writer: StandInWriter;
beforeEach(async () => {
  harness = await createHarness('sockets');
  writer = (await harness.startWriter()).writer;
  acceptor = await harness.start({}, undefined, 'first');
  for (const name of ['logs', 'metrics_sum']) await harness.createTable(name);
});
afterEach(() => harness.close());

async function total(name: string): Promise<number> {
  const lines = (await acceptor.metrics.registry.metrics()).split('\n');
  return lines.reduce(
    (sum, line) => sum + (line.startsWith(`signaldb_acceptor_${name}`) ? Number(line.split(' ')[1]) : 0),
    0,
  );
}
/** How many requests this process has stored, and how many it has taken for retries. */
const counts = async () => [await total('accepted_requests_total'), await total('repeated_requests_total')];

describe.each(Object.entries(eventRequests))('equal requests with %s', (_, requestOf) => {
  const request = requestOf('loop');
  const send = (headers = {}) => sendEvents(acceptor.otlpHttpPort, request, headers);

  it('are all stored: at once, one after another, and on connections that close', async () => {
    await Promise.all(Array.from({ length: 20 }, () => send()));
    for (let i = 0; i < 3; i++) await send();
    for (let i = 0; i < 3; i++) await sendAndLeave(acceptor.otlpHttpPort, request, 'close');
    expect(await counts()).toEqual([26, 0]);
  });

  it('have one retry for each lost response, from the same sender', async () => {
    await sendAndLeave(acceptor.otlpHttpPort, request, 'reset');
    await send({ 'x-signaldb-sender': 'another' });
    expect(await counts()).toEqual([2, 0]);
    await send();
    await send();
    expect(await counts()).toEqual([3, 1]);
  });
});

const request = eventRequests.records('loop');
const send = (headers = {}) => sendEvents(acceptor.otlpHttpPort, request, headers);

it('stores the attempts of a router once', async () => {
  for (const id of 'aab') await send({ 'x-signaldb-write-id': id.repeat(36) });
  expect(await counts()).toEqual([2, 1]);
});

it('skips a request whose client has left while the process stood still, because its retry may be stored already', async () => {
  await send();
  const now = performance.now.bind(performance);
  using _ = jest.spyOn(performance, 'now').mockImplementation(() => now() + 4000);
  const socket = createConnection(acceptor.otlpHttpPort, '127.0.0.1');
  const head = `POST /v1/logs HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/json\r\ncontent-length: ${request.body.length}`;
  await once(socket.end(`${head}\r\n\r\n${request.body}`).resume(), 'close');
  await send({ 'x-signaldb-sender': 'another' });
  expect(await counts()).toEqual([2, 0]);
});

it('skips a request whose client has left while its connection waited to be accepted', async () => {
  await send();
  await abandonBehindBacklog(acceptor.otlpHttpPort, request.path, request.body);
  await send({ 'x-signaldb-sender': 'another' });
  expect(await counts()).toEqual([2, 0]);
});

it('remembers over a stop which responses were lost', async () => {
  await send();
  await sendAndLeave(acceptor.otlpHttpPort, request, 'reset');
  await send({ 'x-signaldb-sender': 'another' });
  await acceptor.close();
  acceptor = await harness.start({}, undefined, 'first');
  await send();
  await send();
  expect(await counts()).toEqual([1, 1]);
});

it('takes as many requests for retries after a kill as it had just responded to', async () => {
  await Promise.all([send(), send()]);
  const copy = (name: string) =>
    cp(join(harness.dir, 'first', name), join(harness.dir, 'killed', name), { recursive: true });
  await copy('responses-1.json');
  await acceptor.close();
  await copy('wal');
  acceptor = await harness.start({}, undefined, 'killed');
  for (let i = 0; i < 3; i++) await send();
  expect(await counts()).toEqual([1, 2]);
});

it.each(['grpc', 'http'])(
  'takes a request over %s for a retry if its client has cancelled the first',
  async (protocol) => {
    const { protobuf } = readRequest(signals.logs.service.request, Buffer.from(request.body), 'json');
    const [port, path, type, prefix] =
      protocol === 'grpc'
        ? [acceptor.otlpGrpcPort, signals.logs.service.grpcPath, 'grpc', [0, 0, 0, 0, protobuf.length]]
        : [acceptor.otlpHttpPort, '/v1/logs', 'x-protobuf', []];
    const session = connect(`http://127.0.0.1:${port}`);
    const call = () =>
      session
        .request({ ':method': 'POST', ':path': path, 'content-type': `application/${type}` })
        .on('error', () => {})
        .end(Buffer.concat([Buffer.from(prefix), protobuf]))
        .resume();
    // Without a writer, the first response takes a second.
    writer.stall();
    const first = call();
    await until(async () => (await total('log_durable_lsn')) > 0, 'the request is in the WAL');
    first.close(8);
    await once(first, 'close');
    writer.resume();
    for (let i = 0; i < 2; i++) await once(call(), 'close');
    session.close();
    await until(async () => (await counts()).join() === '2,1', 'one of three requests is a retry');
  },
);
