import http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it } from '@jest/globals';
import {
  addFlightService,
  connectFlight,
  createInprocNetwork,
  type FlightMessage,
  recordBatchOf,
} from '@signaldb/flight';
import { createGrpcServer, GrpcError, Status } from '@signaldb/grpc';
import { type DurabilityLevel, durabilityLevels, writeAck, writeRequest } from '@signaldb/protocol/client';
import { Field, Int64, type RecordBatch, Schema, vectorFromArray } from 'apache-arrow';
import type { ConvertedRows } from '../rows/row-converter.ts';
import { TableWriteStream, type WriteStreamOptions } from './write-stream.ts';

const schema = new Schema([new Field('n', new Int64(), true)]);
const batchOf = (n: number) => recordBatchOf(schema, [vectorFromArray([BigInt(n)], new Int64()).data[0]!], 1);

/** What a server does with the batches that arrive, as of all connections. */
class Server {
  /** By idempotency key. */
  readonly stored = new Map<string, number>();
  /** Batches of each connection. */
  readonly connections: number[][] = [];
  /** Called with each batch before it is stored. */
  onBatch: (n: number, connection: number) => void = () => {};

  async *doExchange(messages: AsyncIterable<FlightMessage>): AsyncGenerator<FlightMessage> {
    const received: number[] = [];
    const connection = this.connections.push(received);
    for await (const { batch, appMetadata } of messages) {
      if (!batch) continue;
      const { idempotencyKey, requestedDurability } = writeRequest.parse(appMetadata!);
      const n = Number(batch.getChildAt(0)!.get(0));
      received.push(n);
      this.onBatch(n, connection);
      if (!this.stored.has(idempotencyKey!)) this.stored.set(idempotencyKey!, n);
      const lsn = [...this.stored.keys()].indexOf(idempotencyKey!) + 1;
      for (const durabilityLevel of durabilityLevels.slice(0, durabilityLevels.indexOf(requestedDurability!) + 1))
        yield { appMetadata: writeAck.encode({ lsn, durabilityLevel, timestampUs: 1, error: '' }) };
    }
  }
}

const gone = () => new GrpcError(Status.UNAVAILABLE, 'the server is gone');

describe('a write stream', () => {
  let server = new Server();
  afterEach(() => {
    server = new Server();
  });

  function open(
    options: WriteStreamOptions = {},
    convert = async (batch: RecordBatch): Promise<ConvertedRows> => ({ batches: [batch] }),
  ): TableWriteStream<RecordBatch> {
    const inproc = createInprocNetwork();
    inproc.serve('server', { doExchange: (messages) => server.doExchange(messages) });
    const settings = { ...options, table: 'numbers', convert, onClose: () => {} };
    return new TableWriteStream(connectFlight('inproc://server', { inproc }), settings);
  }

  it.each<DurabilityLevel>(['memory', 'disk', 'iceberg_committed'])('writes up to the level %s', async (durability) => {
    await using stream = open({ durability });
    for (let n = 0; n < 2000; n++) await stream.write(batchOf(n));
    await stream.close();
    expect([...server.stored.values()]).toEqual(Array.from({ length: 2000 }, (_, n) => n));
    expect(server.connections).toHaveLength(1);
  });

  it('repeats what is not acknowledged, in order, and each batch counts once', async () => {
    let batches = 0;
    server.onBatch = () => {
      if (++batches % 7 === 0) throw gone();
    };
    const errors: string[] = [];
    const stream = open({ onRetry: ({ details }) => errors.push(details) });
    for (let n = 0; n < 30; n++) await stream.write(batchOf(n));
    await stream.close();
    expect([...server.stored.values()]).toEqual(Array.from({ length: 30 }, (_, n) => n));
    expect(errors).toHaveLength(server.connections.length - 1);
  });

  it('fails the batch that is rejected, and writes the others', async () => {
    server.onBatch = (n) => {
      if (n === 3) throw new GrpcError(Status.INVALID_ARGUMENT, 'no threes');
    };
    const stream = open();
    const writes = await Promise.all([1, 2, 3, 4].map((n) => stream.write(batchOf(n))));
    const outcomes = await Promise.allSettled(writes.map((write) => write.reached()));
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected', 'fulfilled']);
    await stream.close();
    expect([...server.stored.values()]).toEqual([1, 2, 4]);
  });

  it('fails a batch that is larger than the server takes, but none of those before it', async () => {
    const grpc = createGrpcServer({ limits: { receiveMessageBytesMax: 20_000 } });
    async function* later(messages: AsyncIterable<FlightMessage>): AsyncGenerator<FlightMessage> {
      for await (const message of messages) {
        await setImmediate();
        yield message;
      }
    }
    addFlightService(grpc, { doExchange: (messages) => server.doExchange(later(messages)) });
    const { port } = await grpc.listen({ host: '127.0.0.1', port: 0 });
    const flight = connectFlight(`grpc://127.0.0.1:${port}`);
    const convert = async (batch: RecordBatch): Promise<ConvertedRows> => ({ batches: [batch] });
    const stream = new TableWriteStream(flight, { table: 'numbers', convert, onClose: () => {} });
    const large = recordBatchOf(schema, [vectorFromArray(Array(10_000).fill(2n), new Int64()).data[0]!], 10_000);
    const writes = await Promise.all([batchOf(1), large, batchOf(3)].map((batch) => stream.write(batch)));
    const outcomes = await Promise.allSettled(writes.map((write) => write.reached()));
    await stream.close();
    await flight.close();
    await grpc.close({ graceMs: 0 });
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  });

  it('fails a write that a proxy rejects as too large', async () => {
    const proxy = http2.createServer();
    proxy.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.on('error', () => {});
      stream.on('data', () => {
        if (!stream.headersSent) stream.respond({ ':status': 413 }, { endStream: true });
      });
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const flight = connectFlight(`grpc://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    const convert = async (batch: RecordBatch): Promise<ConvertedRows> => ({ batches: [batch] });
    const stream = new TableWriteStream(flight, { table: 'numbers', convert, onClose: () => {} });
    const write = await stream.write(batchOf(1));
    await expect(write.reached()).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
    await stream.close();
    await flight.close();
    proxy.close();
  });

  it('tells of a missing table when it is closed, if nobody has asked before', async () => {
    server.onBatch = () => {
      throw new GrpcError(Status.NOT_FOUND, 'there is no such table');
    };
    const stream = open();
    await stream.write(batchOf(1));
    await stream.write(batchOf(2));
    await expect(stream.close()).rejects.toThrow('there is no such table');
    await expect(stream.close()).rejects.toThrow('there is no such table');
  });

  it('gives up after a time, and says that the outcome is unknown', async () => {
    server.onBatch = () => {
      throw gone();
    };
    const stream = open({ retryMsMax: 1 });
    const write = await stream.write(batchOf(1));
    await expect(write.reached()).rejects.toMatchObject({
      code: Status.UNAVAILABLE,
      details: 'the server is gone (tried for 0 s; the rows may or may not be stored)',
    });
    server.onBatch = () => {};
    await (await stream.write(batchOf(2))).reached();
    await stream.close();
  });

  it('fails the waiting writes with what onRetry throws, and can be used again', async () => {
    server.onBatch = () => {
      throw gone();
    };
    const onRetry = () => {
      throw new Error('no more attempts');
    };
    const stream = open({ onRetry });
    const write = await stream.write(batchOf(1));
    await expect(write.reached()).rejects.toThrow('no more attempts');
    server.onBatch = () => {};
    await (await stream.write(batchOf(2))).reached();
    await stream.close();
  });

  it('uses another connection for a key that comes again, so that the server knows it', async () => {
    const stream = open();
    const acks = [];
    for (const idempotencyKey of ['a', 'b', 'a'])
      acks.push((await stream.write(batchOf(1), { idempotencyKey })).reached());
    expect((await Promise.all(acks)).map(({ lsn }) => lsn)).toEqual([1, 2, 1]);
    await stream.close();
    expect(server.connections.map(({ length }) => length)).toEqual([2, 1]);
  });

  it('waits for a server that is unavailable when the columns of the table are needed, and no longer than it was told', async () => {
    let attempts = 0;
    const convert = async (batch: RecordBatch) => {
      if (++attempts < 3) throw gone();
      return { batches: [batch] };
    };
    const errors: string[] = [];
    await using stream = open({ onRetry: ({ details }) => errors.push(details) }, convert);
    await (await stream.write(batchOf(1))).reached();
    expect(errors).toEqual(['the server is gone', 'the server is gone']);
    attempts = 0;
    await using impatient = open({ retryMsMax: 1 }, convert);
    await expect(impatient.write(batchOf(2))).rejects.toMatchObject({
      code: Status.UNAVAILABLE,
      details: 'the server is gone (tried for 0 s; the rows were not sent)',
    });
  });

  it('uses another connection for Arrow data behind objects, whose names are those of an older schema', async () => {
    const schemaIds = [undefined, 3, 3, undefined, undefined];
    const stream = open({}, async (batch) => ({
      batches: [batch],
      schemaId: schemaIds[Number(batch.getChildAt(0)!.get(0))],
    }));
    for (const n of schemaIds.keys()) await stream.write(batchOf(n));
    await stream.close();
    expect(server.connections).toEqual([
      [0, 1, 2],
      [3, 4],
    ]);
  });

  it('says which durability it needs for a level', async () => {
    await using stream = open({ durability: 'memory' });
    const write = await stream.write(batchOf(1));
    await expect(write.reached('disk')).rejects.toThrow('open it with durability: "disk"');
  });
});
