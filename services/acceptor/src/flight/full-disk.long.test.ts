import { open } from 'node:fs/promises';
import { afterEach, expect, it, jest } from '@jest/globals';
import type { FlightMessage } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { until } from '@signaldb/runtime/testing/until';
import { tableFromArrays } from 'apache-arrow';
import { createHarness, type Harness, type Transport } from '../testing/harness.ts';

let harness: Harness;
afterEach(async () => {
  jest.restoreAllMocks();
  await harness.close();
});

const json = (value: unknown) => Buffer.from(JSON.stringify(value));
const batchOf = (amount: bigint) => tableFromArrays({ amount: BigInt64Array.of(amount) }).batches[0]!;

/** Holds the next write to a WAL until `fail` is called. It then finds the disk full, and later writes have space. */
async function holdNextWrite() {
  await using file = await open(import.meta.filename);
  const [began, outcome] = [Promise.withResolvers<void>(), Promise.withResolvers<never>()];
  jest.spyOn(Object.getPrototypeOf(file), 'writev').mockImplementationOnce(() => {
    began.resolve();
    return outcome.promise;
  });
  return { began: began.promise, fail: () => outcome.reject(Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' })) };
}

it.each<Transport>(['inproc', 'sockets'])(
  'neither acknowledges nor stores a batch that follows one without space, over %s',
  async (transport) => {
    harness = await createHarness(transport);
    const { flight } = await harness.start();
    const table = { name: 'sales', schema_json: JSON.stringify({ fields: [{ name: 'amount', type: 'int64' }] }) };
    for await (const _ of flight.doAction({ type: 'CreateTable', body: json(table) }));
    const acks: string[] = [];
    async function write(messages: AsyncIterable<FlightMessage>) {
      for await (const ack of flight.doPut(messages)) {
        const { lsn, durability_level } = JSON.parse(Buffer.from(ack).toString());
        acks.push(`${lsn} ${durability_level}`);
      }
    }
    const descriptor = { path: ['sales'] };
    const held = await holdNextWrite();
    async function* twoBatches() {
      yield { descriptor, batch: batchOf(1n) };
      await held.began;
      yield { batch: batchOf(2n) };
      await until(() => acks.length === 2, 'both batches are accepted');
      held.fail();
    }
    await expect(write(twoBatches())).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
    expect(acks).toEqual(['1 memory', '2 memory']);

    async function* laterBatch() {
      yield { descriptor, batch: batchOf(3n) };
    }
    await write(laterBatch());
    const { writer } = await harness.startWriter();
    await until(() => writer.rows.some(({ lsn }) => lsn === 3), 'the later batch is committed');
    expect(writer.rows.map(({ lsn }) => lsn)).toEqual([3]);
  },
);
