import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { createGrpcServer, GrpcError, Status } from '@signaldb/grpc';
import { requests, toJson } from '@signaldb/otlp';
import { signals } from '@signaldb/tables';
import { Int64, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { StepBench } from '../testing/open-step.ts';

const [rows] = new Table({
  time: vectorFromArray([1n, 2n], new Int64()),
  body: vectorFromArray(['a', 'b'], new Utf8()),
}).batches;

/** Sends two log records to an endpoint that answers with these statuses in turn. Returns the bodies of each request. */
async function send(protocol: string, statuses: number[]) {
  const received: string[] = [];
  const receive = (bytes: Uint8Array) => {
    const values = JSON.stringify(toJson(requests.logs, bytes)).matchAll(/"stringValue":"(.)"/g);
    received.push([...values].map(([, body]) => body).join(''));
    return statuses.shift()!;
  };
  const server = createGrpcServer({
    http1(request, response) {
      void request.toArray().then((chunks: Buffer[]) => {
        const isExpected = request.url === '/v1/logs' && request.headers.key === 'k';
        response.writeHead(isExpected ? receive(gunzipSync(Buffer.concat(chunks))) : 404).end();
      });
    },
  });
  const same = (bytes: Buffer) => bytes;
  const method = {
    requestStream: false,
    responseStream: false,
    requestDeserialize: same,
    responseSerialize: same,
  } as const;
  server.addService(
    { export: { ...method, path: signals.logs.service.grpcPath } },
    {
      export(bytes) {
        const status = receive(bytes);
        if (status !== Status.OK) throw new GrpcError(status, 'no');
        return Buffer.alloc(0);
      },
    },
  );
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  await using bench = new StepBench();
  const config = { signal: 'logs', protocol, endpoint: `http://127.0.0.1:${port}`, headers: { key: 'k' } };
  const sink = await bench.one('sinks', { type: 'otlp', config });
  await sink.write({ eventType: 'logs', rows: rows! }).finally(() => server.close({ graceMs: 0 }));
  return { received, rejected: bench.rejected.length };
}

describe('the OTLP sink', () => {
  it.each([
    ['http/protobuf', [503, 200], ['ab', 'ab'], 0],
    ['http/protobuf', [413, 200, 400], ['ab', 'a', 'b'], 1],
    ['grpc', [Status.UNAVAILABLE, Status.OK], ['ab', 'ab'], 0],
    ['grpc', [Status.INVALID_ARGUMENT], ['ab'], 1],
  ])('over %s, handles the responses %j', async (protocol, statuses, received, rejected) => {
    expect(await send(protocol, statuses)).toEqual({ received, rejected });
  });

  it('keeps rows for which it lacks the permissions', () =>
    expect(send('http/protobuf', [401])).rejects.toThrow('HTTP 401'));
});
