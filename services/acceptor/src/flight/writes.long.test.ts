import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { FlightClient, FlightMessage } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { barrier, callAction } from '@signaldb/protocol';
import { until } from '@signaldb/runtime/testing/until';
import {
  Bool,
  Field,
  Int32,
  Int64,
  makeData,
  RecordBatch,
  Schema,
  Struct,
  Utf8,
  type Vector,
  vectorFromArray,
} from 'apache-arrow';
import { createHarness, type Harness, type RunningAcceptor, type Transport } from '../testing/harness.ts';
import type { StandInWriter } from '../testing/stand-in-writer.ts';

const schemaJson = JSON.stringify({
  fields: [
    { name: 'name', type: 'utf8', nullable: false },
    { name: 'amount', type: 'int64' },
  ],
});

const salesSchema = new Schema([new Field('name', new Utf8(), false), new Field('amount', new Int64(), true)]);

describe.each<Transport>(['inproc', 'sockets'])('Flight writes over %s', (transport) => {
  let harness: Harness;
  let acceptor: RunningAcceptor;
  let writer: StandInWriter;
  beforeEach(async () => {
    harness = await createHarness(transport);
    acceptor = await harness.start();
    await action(acceptor.flight, 'CreateTable', { name: 'sales', schema_json: schemaJson });
  });
  afterEach(() => harness.close());
  const withWriter = async () => {
    writer = (await harness.startWriter()).writer;
  };

  it.each([
    ['memory', ['memory']],
    ['disk', ['memory', 'disk']],
    ['object_storage', ['memory', 'disk', 'object_storage']],
    ['iceberg_committed', ['memory', 'disk', 'object_storage', 'iceberg_committed']],
  ])('acknowledge every level up to %s', async (durability, levels) => {
    await withWriter();
    const acks = await exchange(acceptor.flight, [
      { descriptor: { path: ['sales'] } },
      { appMetadata: bytes({ table_name: 'sales', requested_durability: durability }) },
      { batch: sales(['a', 'b']) },
    ]);
    expect(acks).toEqual(
      levels.map((level) => ({ lsn: 1, durability_level: level, timestamp_us: expect.any(Number), error: null })),
    );
    await until(() => writer.rows.length === 2, 'it is committed');
    expect(writer.rows).toMatchObject([
      { tenant: 'default', table: 'sales', lsn: 1, name: 'a' },
      { tenant: 'default', table: 'sales', lsn: 1, name: 'b' },
    ]);
  });

  it('never acknowledge what is not true yet', async () => {
    await withWriter();
    writer.holdCommits = true;
    const seen: string[] = [];
    const done = (async () => {
      const messages = [
        { appMetadata: bytes({ table_name: 'sales', requested_durability: 'iceberg_committed' }), batch: sales(['a']) },
      ];
      for await (const { appMetadata } of acceptor.flight.doExchange(stream(messages))) {
        if (appMetadata) seen.push(parsed(appMetadata).durability_level as string);
      }
    })();
    await until(() => writer.throughLsn === 1 && seen.length >= 2, 'the writer has it, and the client knows');
    expect(seen).toEqual(['memory', 'disk']);
    writer.holdCommits = false;
    await done;
    expect(seen).toEqual(['memory', 'disk', 'object_storage', 'iceberg_committed']);
  });

  it('take the table from the path, and disk as the level, where no request says more', async () => {
    const acks = await exchange(acceptor.flight, [
      { descriptor: { path: ['sales'] }, schema: salesSchema },
      { batch: sales(['a']) },
    ]);
    expect(acks.map((ack) => ack.durability_level)).toEqual(['memory', 'disk']);
  });

  it('work by DoPut, with the acknowledgements as results', async () => {
    const results: Record<string, unknown>[] = [];
    const messages = [
      { descriptor: { path: ['sales'] }, schema: salesSchema },
      { batch: sales(['a']) },
      { batch: sales(['b']) },
    ];
    for await (const result of acceptor.flight.doPut(stream(messages))) results.push(parsed(result));
    expect(results.filter((ack) => ack.durability_level === 'disk').map((ack) => ack.lsn)).toEqual([1, 2]);
  });

  it('answer a repeated key with the first write, also after a restart, and add nothing', async () => {
    const write = (client: FlightClient) =>
      exchange(client, [
        { appMetadata: bytes({ table_name: 'sales', requested_durability: 'disk', idempotency_key: 'order-1' }) },
        { batch: sales(['a']) },
        { batch: sales(['b']) },
      ]);
    const lsns = (acks: Record<string, unknown>[]) =>
      acks.filter((ack) => ack.durability_level === 'disk').map((ack) => ack.lsn);
    expect(lsns(await write(acceptor.flight))).toEqual([1, 2]);
    expect(lsns(await write(acceptor.flight))).toEqual([1, 2]);
    await acceptor.close();
    const again = await harness.start();
    expect(lsns(await write(again.flight))).toEqual([1, 2]);
    await withWriter();
    await exchange(again.flight, [{ appMetadata: bytes({ table_name: 'sales' }) }, { batch: sales(['c']) }]);
    await until(() => writer.rows.length >= 3, 'all is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
  });

  const keyed = (idempotency_key: string, name: string) => ({
    appMetadata: bytes({ table_name: 'sales', idempotency_key }),
    batch: sales([name]),
  });
  const diskLsns = (acks: Record<string, unknown>[]) =>
    acks.filter((ack) => ack.durability_level === 'disk').map((ack) => ack.lsn);
  it('count the batches of each key, however the write request comes', async () => {
    await withWriter();
    const messages = [keyed('k', 'a'), keyed('other', 'b'), keyed('k', 'c'), { batch: sales(['d']) }, keyed('k', 'a')];
    expect(diskLsns(await exchange(acceptor.flight, messages))).toEqual([1, 2, 3, 4, 5]);
    expect(diskLsns(await exchange(acceptor.flight, messages))).toEqual([1, 2, 3, 4, 5]);
    await until(() => writer.rows.length === 5, 'all is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual(['a', 'b', 'c', 'd', 'a']);
  });

  it('reject a key that comes back with other rows, also after a restart', async () => {
    await exchange(acceptor.flight, [keyed('k', 'a'), keyed('k', 'b')]);
    const refused = { code: 6, details: expect.stringMatching(/batch 2 under the idempotency key "k" has other rows/) };
    await expect(exchange(acceptor.flight, [keyed('k', 'a'), keyed('k', 'c')])).rejects.toMatchObject(refused);
    await acceptor.close();
    const again = await harness.start();
    await expect(exchange(again.flight, [keyed('k', 'a'), keyed('k', 'c')])).rejects.toMatchObject(refused);
  });

  it('take a key anew for a table that was dropped and made again', async () => {
    await withWriter();
    expect(diskLsns(await exchange(acceptor.flight, [keyed('k', 'a')]))).toEqual([1]);
    await action(acceptor.flight, 'DropTable', { name: 'sales' });
    await action(acceptor.flight, 'CreateTable', { name: 'sales', schema_json: schemaJson });
    expect(diskLsns(await exchange(acceptor.flight, [keyed('k', 'a')]))).toEqual([2]);
  });

  it('are covered by a reader’s barrier as soon as they are acknowledged in memory', async () => {
    await withWriter(); // Without one, each barrier waits a second for it.
    for (let i = 0; i < 20; i++) {
      const messages = [
        { appMetadata: bytes({ table_name: 'sales', requested_durability: 'memory' }), batch: sales(['a']) },
      ];
      const [ack] = await exchange(acceptor.flight, messages);
      const [answer] = await callAction(acceptor.flight, barrier, {});
      expect(answer!.lsn).toBeGreaterThanOrEqual(ack!.lsn as number);
    }
  });

  it('bring batches into the table’s columns', async () => {
    await withWriter();
    const narrow = batchOf({
      amount: vectorFromArray([7, null], new Int32()),
      name: vectorFromArray(['a', 'b'], new Utf8()),
    });
    const partial = batchOf({ name: vectorFromArray(['c'], new Utf8()) });
    await exchange(acceptor.flight, [
      { appMetadata: bytes({ table_name: 'sales' }) },
      { batch: narrow },
      { batch: partial },
    ]);
    await until(() => writer.rows.length === 3, 'all is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
  });

  it('may come with a command if the write request names the table', async () => {
    const descriptor = { command: Buffer.from('write') };
    const acks = await exchange(acceptor.flight, [
      { descriptor },
      { appMetadata: bytes({ table_name: 'sales' }), batch: sales(['a']) },
    ]);
    expect(acks.map((ack) => ack.durability_level)).toEqual(['memory', 'disk']);
  });

  it('come through the log when no writer was there', async () => {
    await exchange(acceptor.flight, [{ appMetadata: bytes({ table_name: 'sales' }) }, { batch: sales(['a', 'b']) }]);
    await acceptor.close();
    await harness.start();
    await withWriter();
    await until(() => writer.rows.length === 2, 'all is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual(['a', 'b']);
  });

  it.each<[string, FlightMessage[], number, RegExp]>([
    ['a table that is not there', [{ descriptor: { path: ['other'] } }, { batch: sales(['a']) }], 5, /other/],
    [
      'a table that is not there, without rows',
      [{ descriptor: { path: ['other'] } }, { batch: sales([]) }],
      5,
      /other/,
    ],
    ['no table', [{ batch: sales(['a']) }], 3, /neither a write request nor the path/],
    ['a long path', [{ descriptor: { path: ['a', 'b'] } }], 3, /path is the name of a table/],
    [
      'a command without a table',
      [{ descriptor: { command: bytes({}) } }, { batch: sales(['a']) }],
      3,
      /neither a write request nor the path/,
    ],
    ['a signal’s table', [{ descriptor: { path: ['traces'] } }, { batch: sales(['a']) }], 3, /written through OTLP/],
    ['a bad name', [{ descriptor: { path: ['a-b'] } }, { batch: sales(['a']) }], 3, /invalid table name/],
    ['metadata that is no JSON', [{ appMetadata: Buffer.from('hello') }], 3, /it isn't JSON/],
    ['metadata that is no object', [{ appMetadata: Buffer.from('[]') }], 3, /expected record, received array/],
    [
      'an unknown level',
      [{ appMetadata: bytes({ requested_durability: 'safe' }) }],
      3,
      /requested_durability: expected one of "memory"/,
    ],
    ['a key that is no text', [{ appMetadata: bytes({ idempotency_key: 5 }) }], 3, /idempotency_key: expected string/],
    ['a long key', [{ appMetadata: bytes({ idempotency_key: 'x'.repeat(600) }) }], 3, /at most 512 bytes/],
    [
      'a column that the table lacks',
      [{ descriptor: { path: ['sales'] } }, { batch: batchOf({ colour: vectorFromArray(['red'], new Utf8()) }) }],
      3,
      /no column "colour"/,
    ],
    [
      'a missing column that may not be null',
      [{ descriptor: { path: ['sales'] } }, { batch: batchOf({ amount: vectorFromArray([1n], new Int64()) }) }],
      3,
      /"name" may not be null/,
    ],
    [
      'nulls where none may be',
      [{ descriptor: { path: ['sales'] } }, { batch: batchOf({ name: vectorFromArray(['a', null], new Utf8()) }) }],
      3,
      /may not be null, and 1 of its values are/,
    ],
    [
      'another type',
      [
        { descriptor: { path: ['sales'] } },
        { batch: batchOf({ name: vectorFromArray(['a'], new Utf8()), amount: vectorFromArray([true], new Bool()) }) },
      ],
      3,
      /column "amount" is Bool, the table has Int64/,
    ],
  ])('reject %s', async (_name, messages, code, details) => {
    await expect(exchange(acceptor.flight, messages)).rejects.toMatchObject({
      code,
      details: expect.stringMatching(details),
    });
  });

  it('acknowledge the batches before one that is rejected, at the level that they ask for', async () => {
    await withWriter();
    const acks: string[] = [];
    const messages = [
      { appMetadata: bytes({ table_name: 'sales', requested_durability: 'iceberg_committed' }), batch: sales(['a']) },
      { batch: sales(['b']) },
      { batch: batchOf({ colour: vectorFromArray(['red'], new Utf8()) }) },
      { batch: sales(['c']) },
    ];
    const writing = exchange(acceptor.flight, messages, (ack) => acks.push(`${ack.lsn} ${ack.durability_level}`));
    await expect(writing).rejects.toMatchObject({ code: 3, details: expect.stringMatching(/no column "colour"/) });
    expect(acks.filter((ack) => ack.endsWith('committed'))).toEqual(['1 iceberg_committed', '2 iceberg_committed']);
    expect(writer.rows.map(({ name }) => name)).toEqual(['a', 'b']);
  });

  it('acknowledge batches without rows, together with the batch before them', async () => {
    await withWriter();
    const acks = await exchange(acceptor.flight, [
      { appMetadata: bytes({ table_name: 'sales', requested_durability: 'object_storage' }), batch: sales([]) },
      { batch: sales(['a']) },
      { batch: sales([]) },
    ]);
    const lsns = (level: string) => acks.filter((ack) => ack.durability_level === level).map((ack) => ack.lsn);
    expect(['memory', 'disk', 'object_storage'].map(lsns)).toEqual(Array(3).fill([0, 1, 1]));
  });

  it('use a version of the schema only for the table that it was named with', async () => {
    await withWriter();
    const fields = ['name', 'nick'].map((name) => ({ name, type: 'utf8' }));
    await action(acceptor.flight, 'CreateTable', { name: 'people', schema_json: { fields } });
    const rename_columns = { name: 'nick', nick: 'name' };
    await action(acceptor.flight, 'AlterTable', { name: 'people', rename_columns });
    await exchange(acceptor.flight, [
      { appMetadata: bytes({ table_name: 'sales', schema_id: 0 }), batch: sales(['a']) },
      { appMetadata: bytes({ table_name: 'people' }), batch: batchOf({ name: vectorFromArray(['b'], new Utf8()) }) },
    ]);
    await until(() => writer.rows.length === 2, 'all is committed');
    expect(writer.rows).toContainEqual(expect.objectContaining({ table: 'people', name: 'b' }));
  });

  it('use the names of a version that the table has got since the stream began', async () => {
    await withWriter();
    const fields = ['a', 'b'].map((name) => ({ name, type: 'utf8' }));
    await action(acceptor.flight, 'CreateTable', { name: 'pairs', schema_json: { fields } });
    const batch = batchOf({ b: vectorFromArray(['x'], new Utf8()) });
    let isWritten = false;
    async function* messages(): AsyncGenerator<FlightMessage> {
      yield { appMetadata: bytes({ table_name: 'pairs' }), batch };
      await until(() => isWritten, 'the first batch is written');
      await action(acceptor.flight, 'AlterTable', { name: 'pairs', rename_columns: { a: 'b', b: 'a' } });
      yield { appMetadata: bytes({ schema_id: 1 }), batch };
    }
    for await (const _ of acceptor.flight.doExchange(messages())) isWritten = true;
    await until(() => writer.rows.length === 2, 'all is committed');
    expect(writer.rows.map(({ name }) => name)).toEqual([null, 'x']); // The values of the first column.
  });

  it('reject a level that is not there, and say what it needs', async () => {
    const refusal =
      transport === 'inproc'
        ? { code: Status.INVALID_ARGUMENT, details: expect.stringContaining('run SignalDB as a cluster') }
        : { code: Status.UNAVAILABLE, details: expect.stringContaining('start another acceptor') };
    const messages = [{ appMetadata: bytes({ requested_durability: 'replicated' }) }];
    await expect(exchange(acceptor.flight, messages)).rejects.toMatchObject(refusal);
  });

  it('wait for room in the log instead of failing', async () => {
    await acceptor.close();
    const small = await harness.start({ logBytesMax: 200_000, logSegmentBytesMax: 20_000, flightWaitMsMax: 20_000 });
    const many = Array.from({ length: 60 }, (_, i) => ({ batch: sales([`${i}`.padEnd(5000, '.')]) }));
    const writing = exchange(small.flight, [{ appMetadata: bytes({ table_name: 'sales' }) }, ...many]);
    await until(
      async () => /log_bytes (1[5-9]|2)\d{4}/.test(await small.metrics.registry.metrics()),
      'the log is full',
    );
    await withWriter();
    expect((await writing).filter((ack) => ack.durability_level === 'disk')).toHaveLength(60);
    await until(() => writer.rows.length === 60, 'all is committed');
  });

  it('are rejected at last when no room comes', async () => {
    await acceptor.close();
    const small = await harness.start({ logBytesMax: 40_000, logSegmentBytesMax: 10_000, flightWaitMsMax: 50 });
    const many = Array.from({ length: 60 }, (_, i) => ({ batch: sales([`${i}`.padEnd(5000, '.')]) }));
    await expect(
      exchange(small.flight, [{ appMetadata: bytes({ table_name: 'sales' }) }, ...many]),
    ).rejects.toMatchObject({
      code: 8,
      details: expect.stringMatching(/log is full/),
    });
  });

  it('end when the client goes', async () => {
    const abort = new AbortController();
    const waiting = Promise.withResolvers<void>();
    const writing = (async () => {
      const endless = (async function* () {
        yield {
          appMetadata: bytes({ table_name: 'sales', requested_durability: 'iceberg_committed' }),
          batch: sales(['a']),
        };
        await waiting.promise;
      })();
      for await (const _ of acceptor.flight.doExchange(endless, { signal: abort.signal })) abort.abort();
    })();
    await expect(writing).rejects.toMatchObject({ code: 1 });
    waiting.resolve();
  });
});

function sales(names: string[]): RecordBatch {
  const columns = [
    vectorFromArray(names, new Utf8()).data[0]!,
    vectorFromArray(
      names.map((_, i) => BigInt(i)),
      new Int64(),
    ).data[0]!,
  ];
  const data = makeData({
    type: new Struct(salesSchema.fields),
    length: names.length,
    nullCount: 0,
    children: columns,
  });
  return new RecordBatch(salesSchema, data as never);
}

function batchOf(columns: Record<string, Vector>): RecordBatch {
  const fields = Object.entries(columns).map(([name, vector]) => new Field(name, vector.type, true));
  const children = Object.values(columns).map((vector) => vector.data[0]!);
  const data = makeData({ type: new Struct(fields), length: children[0]!.length, nullCount: 0, children });
  return new RecordBatch(new Schema(fields), data as never);
}

async function exchange(
  client: FlightClient,
  messages: FlightMessage[],
  onAck = (_ack: Record<string, unknown>): unknown => undefined,
): Promise<Record<string, unknown>[]> {
  const acks: Record<string, unknown>[] = [];
  for await (const { appMetadata } of client.doExchange(stream(messages))) {
    if (!appMetadata) continue;
    acks.push(parsed(appMetadata));
    onAck(acks.at(-1)!);
  }
  return acks;
}

async function* stream(messages: readonly FlightMessage[]): AsyncGenerator<FlightMessage> {
  yield* messages;
}

async function action(client: FlightClient, type: string, body: unknown): Promise<Record<string, unknown>[]> {
  const results: Record<string, unknown>[] = [];
  for await (const result of client.doAction({ type, body: bytes(body) })) results.push(parsed(result));
  return results;
}

function bytes(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

function parsed(data: Uint8Array): Record<string, unknown> {
  return JSON.parse(Buffer.from(data).toString());
}
