import { once } from 'node:events';
import http2, { type OutgoingHttpHeaders } from 'node:http2';
import net, { type AddressInfo, type Socket } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { trustClient } from '../index.ts';
import { bytesService, frame, startServer, type TestServer, until } from '../testing/test-server.ts';
import { RequestRate } from './request-rate.ts';

let stop: () => Promise<unknown> | undefined;
afterEach(() => stop());

it('doesn’t read from a connection with too many requests, until it is lifted', async () => {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connect = async (): Promise<[Socket, Socket]> => {
    const accepted = once(server, 'connection');
    const client = net.connect((server.address() as AddressInfo).port, '127.0.0.1');
    const [socket] = (await accepted) as [Socket];
    return [client, socket.resume()];
  };
  const [client, socket] = await connect();
  const [other, otherSocket] = await connect();
  stop = async () => {
    for (const each of [client, other]) each.destroy();
    server.close();
  };

  const rate = new RequestRate(socket, 2);
  rate.count();
  rate.count();
  client.write('1');
  await once(socket, 'data');
  for (let i = 0; i < 1000; i++) rate.count();
  client.write('2');
  // What was sent later on another connection arrives first.
  other.write('3');
  await once(otherSocket, 'data');
  expect(socket.bytesRead).toBe(1);
  const arrived = once(socket, 'data');
  rate.lift();
  expect(String((await arrived)[0])).toBe('2');
});

it.each<[string, OutgoingHttpHeaders]>([
  ['a gRPC call', { 'content-type': 'application/grpc', ':path': bytesService.unary.path }],
  ['an HTTP request', { 'content-type': 'text/plain', ':path': '/' }],
])('doesn’t limit clients of whom %s was accepted', async (_, headers) => {
  const test: TestServer = await startServer(
    {},
    {
      limits: { unknownClientRequestsPerSecondMax: 1 },
      http1: (request, response) => {
        trustClient(request);
        response.end(frame('x'));
      },
    },
  );
  const session = http2.connect(`http://127.0.0.1:${test.port}`);
  stop = () => {
    session.destroy();
    return test.stop();
  };
  // With the limit, this would take half a minute.
  for (let i = 0; i < 30; i++) {
    const stream = session.request({ ':method': 'POST', ...headers });
    stream.end(frame('x'));
    const [body] = await once(stream, 'data');
    expect(body).toEqual(frame('x'));
  }
});

it('ignores an unknown client that begins and cancels too many requests at once', async () => {
  const test = await startServer({}, { limits: { unknownClientStreamsMax: 100, connectionsMax: 3 } });
  stop = () => test.stop();
  const greeting = Buffer.from(`PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\0'.repeat(3)}\x04${'\0'.repeat(5)}`, 'latin1');
  /** Requests of which each is cancelled by the next frame. */
  const requests = (count: number) =>
    Buffer.concat(
      Array.from({ length: count }, (_, i) => {
        const stream = (2 * i + 1).toString(16).padStart(8, '0');
        return Buffer.from(`0000060105${stream}838684010178` + `0000040300${stream}00000008`, 'hex');
      }),
    );
  const connect = () => net.connect(test.port, '127.0.0.1').on('error', () => {});
  /** Waits for the frame GOAWAY with the code ENHANCE_YOUR_CALM. */
  const isTold = async (socket: Socket) => {
    let received = '';
    socket.on('data', (chunk: Buffer) => {
      received += chunk.toString('hex');
    });
    await until(() => /0000080700000000.{10}0000000b/.test(received), 'the client is told');
  };

  const patient = connect();
  patient.write(Buffer.concat([greeting, requests(100)]));
  await once(patient, 'data');

  const first = connect();
  first.write(Buffer.concat([greeting, requests(101)]));
  await isTold(first);

  const later = connect();
  later.write(greeting);
  await once(later, 'data');
  later.write(requests(101));
  await isTold(later);
  const message = 'A client begins too many requests at once; it is ignored';
  expect(test.log.filter((entry) => entry.message === message)).toHaveLength(2);

  // Nothing more is read from them.
  for (const ignored of [first, later]) ignored.write(Buffer.alloc(32 << 20));
  for (let i = 0; i < 2000; i++) await new Promise(setImmediate);
  expect([first, later].map(({ writableLength }) => writableLength)).toEqual([32 << 20, 32 << 20]);

  // Their connections stay open until others are needed.
  const sockets = [patient, first, later];
  expect(sockets.map((socket) => socket.closed)).toEqual([false, false, false]);
  for (const ignored of [first, later]) {
    sockets.push(connect());
    await until(() => ignored.closed, 'the connection is closed');
  }
  expect(patient.closed).toBe(false);
  for (const socket of sockets) socket.destroy();
});

it('rejects only those requests above the limit that a client begins before it knows the limit', async () => {
  const test = await startServer({}, { limits: { unknownClientStreamsMax: 100 } });
  const session = http2.connect(`http://127.0.0.1:${test.port}`, { peerMaxConcurrentStreams: 1000 });
  stop = () => {
    session.destroy();
    return test.stop();
  };
  const headers = { ':method': 'POST', ':path': bytesService.unary.path, 'content-type': 'application/grpc' };
  const streams = Array.from({ length: 150 }, () =>
    session
      .request(headers)
      .on('error', () => {})
      .resume(),
  );
  for (const stream of streams) stream.end(frame('x'));
  await Promise.all(streams.map((stream) => stream.closed || once(stream, 'close').catch(() => {})));
  const { NGHTTP2_NO_ERROR, NGHTTP2_REFUSED_STREAM } = http2.constants;
  const codes = streams.map((stream) => stream.rstCode);
  expect(codes.slice(0, 100)).toEqual(Array(100).fill(NGHTTP2_NO_ERROR));
  expect(codes.slice(100)).toEqual(Array(50).fill(NGHTTP2_REFUSED_STREAM));
});
