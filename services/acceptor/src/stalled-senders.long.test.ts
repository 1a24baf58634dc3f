import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import http2, { type ClientHttp2Session } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { createAccess } from '@signaldb/access';
import { ClusterKey } from '@signaldb/cluster';
import { createLogger } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness, type Harness, type RunningAcceptor } from './testing/harness.ts';
import { traceRequest } from './testing/spans.ts';

const inflightBytesMax = 4 << 20;
let harness: Harness;
const open: (Socket | ClientHttp2Session)[] = [];
beforeAll(async () => {
  harness = await createHarness('inproc');
  await harness.startWriter();
});
afterEach(() => {
  for (const connection of open.splice(0)) connection.destroy();
});
afterAll(() => harness.close());

/** Begins an HTTP/1.1 upload of 2 MB, but sends only this many bytes. */
function upload(port: number, bytes: number, headers = ''): Socket {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => {});
  socket.write(
    `POST /v1/traces HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/x-protobuf\r\ncontent-length: 2000000\r\n${headers}\r\n`,
  );
  socket.write(Buffer.alloc(bytes));
  open.push(socket);
  return socket;
}

/** Begins a gRPC call with a message of 2 MB, but sends only this many bytes. */
function call(port: number, path: string, bytes: number, headers = {}) {
  const session = http2.connect(`http://127.0.0.1:${port}`);
  session.on('error', () => {});
  open.push(session);
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...headers,
  });
  stream.on('error', () => {});
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(2_000_000, 1);
  if (bytes > 0) stream.write(Buffer.concat([prefix, Buffer.alloc(bytes)]));
  return stream;
}

const grpcPaths = {
  otlpGrpcPort: ['/opentelemetry.proto.collector.trace.v1.TraceService/Export'],
  flightPort: ['DoPut', 'DoExchange', 'DoAction'].map((name) => `/arrow.flight.protocol.FlightService/${name}`),
};

describe('with authentication', () => {
  let acceptor: RunningAcceptor;
  beforeAll(async () => {
    const file = join(harness.dir, 'auth.json');
    writeFileSync(file, JSON.stringify({ tokens: [{ name: 'c', token: 'good-token', tenants: ['a'], write: true }] }));
    const config = { file, clusterKey: undefined, bearerLifetimeMs: 60_000 };
    const clusterKey = new ClusterKey('a secret of thirty-two characters or more');
    acceptor = await harness.start({}, createAccess({ config, clusterKey, logger: createLogger({ level: 'silent' }) }));
  });
  afterAll(() => acceptor.close());

  it.each(
    Object.entries(grpcPaths).flatMap(([port, paths]) => paths.map((path) => [path, port as 'flightPort'] as const)),
  )('%s is rejected by its headers', async (path, port) => {
    for (const headers of [{}, { authorization: 'Bearer bad-token' }]) {
      const stream = call(acceptor[port], path, 0, headers);
      stream.resume();
      const [answer] = (await once(stream, 'response')) as [Record<string, string>];
      expect(answer['grpc-status']).toBe('16');
    }
  });

  it('OTLP over HTTP is rejected by its headers', async () => {
    const [answer] = await once(upload(acceptor.otlpHttpPort, 0), 'data');
    expect(String(answer)).toMatch(/^HTTP\/1.1 401 /);
  });
});

describe('without authentication', () => {
  let acceptor: RunningAcceptor;
  beforeAll(async () => {
    acceptor = await harness.start({ inflightBytesMax, requestStallMsMax: 3_600_000 });
  });
  afterAll(() => acceptor.close());

  it('uploads that have only begun hold no memory', async () => {
    const hogs = Array.from({ length: 10 }, () => upload(acceptor.otlpHttpPort, 1));
    await Promise.all(hogs.map((hog) => once(hog, 'connect')));
    const response = await acceptor.otlp.http('/v1/traces', traceRequest(['x']).protobuf, {
      'content-type': 'application/x-protobuf',
    });
    expect(response.status).toBe(200);
  });

  it.each(['http', 'grpc'] as const)('stalled uploads over %s don’t keep others out', async (protocol) => {
    const [path] = grpcPaths.otlpGrpcPort;
    const again = () => {
      const hog =
        protocol === 'http' ? upload(acceptor.otlpHttpPort, 1_000_000) : call(acceptor.otlpGrpcPort, path!, 1_000_000);
      hog.resume();
      hog.once('close', () => open.length > 0 && again());
    };
    for (let i = 0; i < 8; i++) again();
    const names = Array.from({ length: 200 }, (_, i) => `span ${i}`);
    const send = async () => {
      if (protocol === 'grpc') return acceptor.otlp.traces(names).then(() => true);
      const headers = { 'content-type': 'application/json' };
      return (await acceptor.otlp.http('/v1/traces', traceRequest(names).json, headers)).status === 200;
    };
    let served = 0;
    await until(async () => {
      if (await send().catch(() => false)) served++;
      return served === 20;
    }, 'a sender is served 20 times');
  });
});

it('an upload that stops arriving is rejected with a hint to try again', async () => {
  const acceptor = await harness.start({ requestStallMsMax: 100 });
  const answer = await text(upload(acceptor.otlpHttpPort, 100));
  expect(answer).toMatch(/^HTTP\/1.1 503 /);
  expect(answer).toMatch(/retry-after: 1\r\n/i);
  expect(answer).toContain('stopped arriving');
  await acceptor.close();
});
