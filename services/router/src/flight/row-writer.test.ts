import { describe, expect, it } from '@jest/globals';
import { connectFlight, createInprocNetwork, type FlightMessage, recordBatchOf } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type DurabilityLevel, type WriteRequest, writeAck, writeRequest } from '@signaldb/protocol';
import { Field, Int64, type RecordBatch, Schema, vectorFromArray } from 'apache-arrow';
import { writeRows } from './row-writer.ts';

const schema = new Schema([new Field('n', new Int64(), true)]);
const batchOf = (...values: number[]) =>
  recordBatchOf(schema, [vectorFromArray(values.map(BigInt), new Int64()).data[0]!], values.length);

/** An acceptor whose log has the batches of one table by their keys, in order. */
class Acceptor {
  readonly log = new Map<string, number[]>();
  readonly requests: WriteRequest[] = [];
  /** Called before a batch is acknowledged as `disk`, with the number of batches that all streams have brought so far. */
  onBatch: (count: number) => void = () => {};
  /** The number of the first batch that it refuses, by the numbers in the keys. */
  refusedFrom = Number.POSITIVE_INFINITY;
  #count = 0;

  async *doExchange(messages: AsyncIterable<FlightMessage>): AsyncGenerator<FlightMessage> {
    for await (const { batch, appMetadata } of messages) {
      if (!batch) continue;
      const request = writeRequest.parse(appMetadata!);
      this.requests.push(request);
      const key = String(request.idempotencyKey);
      if (Number(key.split('/')[1]) >= this.refusedFrom)
        throw new GrpcError(Status.INVALID_ARGUMENT, 'column "n" is odd');
      if (!this.log.has(key)) this.log.set(key, [...(batch.getChildAt(0)!.toArray() as BigInt64Array)].map(Number));
      const lsn = [...this.log.keys()].indexOf(key) + 1;
      const ack = (durabilityLevel: DurabilityLevel) => ({
        appMetadata: writeAck.encode({ lsn, durabilityLevel, timestampUs: 1, error: '' }),
      });
      yield ack('memory');
      this.onBatch(++this.#count);
      yield ack('disk');
      if (request.requestedDurability === 'iceberg_committed') yield ack('object_storage');
      if (request.requestedDurability === 'iceberg_committed') yield ack('iceberg_committed');
    }
  }

  get rows(): number[] {
    return [...this.log.values()].flat();
  }
}

function write(
  acceptor: Acceptor,
  batches: AsyncIterable<RecordBatch>,
  options: { durability?: DurabilityLevel; retryMsMax?: number; isNewTable?: boolean } = {},
) {
  const inproc = createInprocNetwork();
  inproc.serve('acceptor', acceptor);
  return writeRows({
    acceptor: connectFlight('inproc://acceptor', { inproc }),
    tenant: 't',
    table: 'numbers',
    durability: 'disk',
    idempotencyKey: 'statement',
    signal: new AbortController().signal,
    batches,
    ...options,
  });
}

async function* some(count: number) {
  for (let i = 0; i < count; i++) yield batchOf(i, i);
}

const gone = () => new GrpcError(Status.UNAVAILABLE, 'the acceptor is gone');

describe('rows on their way to an acceptor', () => {
  it.each(['memory', 'disk', 'iceberg_committed'] as const)(
    'are counted when they are as safe as asked for: %s',
    async (durability) => {
      const acceptor = new Acceptor();
      expect(await write(acceptor, some(300), { durability })).toBe(600);
      expect(acceptor.rows).toEqual(Array.from({ length: 600 }, (_, i) => i >> 1));
      expect(acceptor.requests[0]).toEqual({
        tableName: 'numbers',
        requestedDurability: durability,
        idempotencyKey: 'statement/0',
      });
    },
  );

  it('may be none', async () => {
    expect(await write(new Acceptor(), some(0))).toBe(0);
  });

  it('are there once, however often the acceptor goes away', async () => {
    const acceptor = new Acceptor();
    acceptor.onBatch = (count) => {
      if (count % 7 === 0) throw gone();
    };
    expect(await write(acceptor, some(50))).toBe(100);
    expect(acceptor.rows).toEqual(Array.from({ length: 100 }, (_, i) => i >> 1));
  });

  it('say what is written when the acceptor stays unavailable', async () => {
    const acceptor = new Acceptor();
    acceptor.onBatch = (count) => {
      if (count > 2) throw gone();
    };
    await expect(write(acceptor, some(3), { retryMsMax: 1 })).rejects.toMatchObject({
      code: Status.UNAVAILABLE,
      details: expect.stringMatching(
        /gone \(4 rows are written and stay; of 2 more it is not known whether they are\)/,
      ),
    });
  });

  it('are not sent again where the acceptor rejects them', async () => {
    const acceptor = new Acceptor();
    acceptor.onBatch = () => {
      throw new GrpcError(Status.INVALID_ARGUMENT, 'column "n" is Int64, the table has Utf8');
    };
    await expect(write(acceptor, some(3))).rejects.toMatchObject({
      code: Status.INVALID_ARGUMENT,
      details: 'column "n" is Int64, the table has Utf8',
    });
  });

  it.each([
    [0, false, 'column "n" is odd'],
    [0, true, 'column "n" is odd (the new table numbers stays)'],
    [2, true, 'column "n" is odd (4 rows are written and stay)'],
  ])('say what stays: rejected from batch %i on, new table: %s', async (refusedFrom, isNewTable, details) => {
    const acceptor = new Acceptor();
    acceptor.refusedFrom = refusedFrom;
    await expect(write(acceptor, some(5), { isNewTable })).rejects.toMatchObject({ details });
  });

  it('end with what their source fails with, and say what is written', async () => {
    const acceptor = new Acceptor();
    const acknowledged = Promise.withResolvers<void>();
    acceptor.onBatch = () => setTimeout(() => acknowledged.resolve());
    const failing = (async function* () {
      yield batchOf(1);
      await acknowledged.promise;
      throw new GrpcError(Status.UNAVAILABLE, 'the client is gone');
    })();
    await expect(write(acceptor, failing)).rejects.toMatchObject({
      details: expect.stringContaining('the client is gone'),
    });
    expect(acceptor.rows).toEqual([1]);
  });
});
