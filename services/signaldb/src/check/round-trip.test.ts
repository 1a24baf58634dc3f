import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { roundTrip } from './round-trip.ts';

const portOf = (server: ReturnType<typeof createServer>) => (server.address() as AddressInfo).port;

it('says which address can’t be reached, why, and which setting it has', async () => {
  // Accepts the span, and finds it by every query.
  const server = createServer((request, response) => response.end(`signaldb check ${request.url}`));
  const closed = createServer();
  for (const each of [server, closed]) await once(each.listen(0, '127.0.0.1'), 'listening');
  const [url, nowhere] = [`http://127.0.0.1:${portOf(server)}`, `127.0.0.1:${portOf(closed)}`];
  closed.close();
  await once(closed, 'close');
  const target = { otlpUrl: url, tempoUrl: url, flightUrl: `grpc://${nowhere}`, tenant: 'a', print: () => {} };
  try {
    await expect(roundTrip({ ...target, tempoUrl: `http://${nowhere}` })).rejects.toThrow(
      `http://${nowhere} can't be reached: connect ECONNREFUSED ${nowhere}. Start SignalDB, or set tempoUrl`,
    );
    await expect(roundTrip(target)).rejects.toThrow(
      `grpc://${nowhere} can't be reached: connection refused. Start SignalDB, or set flightUrl`,
    );
  } finally {
    server.close();
  }
});

it.each([
  ['again when a proxy doesn’t reach an acceptor yet', [502, 504, 503, 200], /answered 404/],
  ['once if the write is rejected', [401], /failed with 401/],
])('writes %s', async (_, statuses, end) => {
  const left = [...statuses];
  const server = createServer((request, response) => {
    response.statusCode = request.method === 'POST' ? left.shift()! : 404;
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${portOf(server)}`;
  const target = { otlpUrl: url, tempoUrl: url, flightUrl: 'grpc://127.0.0.1:1', tenant: 'a', print: () => {} };
  try {
    await expect(roundTrip(target)).rejects.toThrow(end);
    expect(left).toEqual([]);
  } finally {
    server.close();
  }
});
