import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient, recordBatchOf } from '@signaldb/flight';
import { createFlightSqlClient, type FlightSqlClient } from '@signaldb/flight-sql';
import { seededRandom } from '@signaldb/traceql/reference';
import { Field, Int64, type RecordBatch, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';

/** The expected rows of a table: names by id. */
type Model = Map<number, string>;

const schema = new Schema([
  new Field('id', new Int64(), false),
  new Field('name', new Utf8(), true),
  new Field('_op', new Utf8(), true),
]);

interface Change {
  readonly id: number;
  /** Undefined: the row is deleted. */
  readonly name: string | undefined;
}

function batchOf(changes: readonly Change[]): RecordBatch {
  const ids = changes.map(({ id }) => BigInt(id));
  const names = changes.map(({ name }) => name ?? null);
  const operations = changes.map(({ name }) => (name === undefined ? 'd' : 'u'));
  const columns = [
    vectorFromArray(ids, new Int64()),
    vectorFromArray(names, new Utf8()),
    vectorFromArray(operations, new Utf8()),
  ];
  return recordBatchOf(
    schema,
    columns.map((column) => column.data[0]!),
    changes.length,
  );
}

const seed = Number(process.env.SEED ?? 1);
const commitOften = ['--writer-commit-interval-ms', '300'];

describe.each([
  { processes: 'one', acceptors: 1, victims: ['signaldb'] },
  { processes: 'five', acceptors: 2, victims: ['writer', 'acceptor', 'acceptor-2', 'querier', 'flowctl'] },
] as const)(`A primary-key table, SignalDB as $processes (SEED=${seed})`, ({ processes, acceptors, victims }) => {
  let dir: string;
  let cluster: Cluster;
  let flight: FlightClient;
  let client: FlightSqlClient;
  const random = seededRandom(seed);
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-keys-'));
    const flags = processes === 'one' ? { signaldb: commitOften } : { writer: commitOften };
    cluster = await startCluster({ dir, processes, acceptors, ports: 'free', store: 'local', flags });
    await cluster.ready();
    flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
    client = createFlightSqlClient(flight);
  });
  afterAll(async () => {
    await flight?.close();
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  /** Repeats a call that fails while a process restarts. Rows that are written twice have the same effect as once. */
  async function again<T>(work: () => Promise<T>): Promise<T> {
    const until = performance.now() + 40_000;
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (performance.now() > until) throw error;
        await new Promise((resolve) => setTimeout(resolve, 200));
      }
    }
  }
  async function rows(sql: string): Promise<unknown[][]> {
    const found: unknown[][] = [];
    for await (const batch of await client.query(sql))
      for (let i = 0; i < batch.numRows; i++) found.push(batch.get(i)!.toArray() as unknown[]);
    return found.map((row) => row.map((value) => (typeof value === 'bigint' ? Number(value) : value)));
  }
  async function write(table: string, changes: readonly Change[], durability = 'disk'): Promise<void> {
    const request = Buffer.from(JSON.stringify({ table_name: table, requested_durability: durability }));
    async function* messages() {
      yield { descriptor: { path: [table] }, appMetadata: request };
      yield { batch: batchOf(changes) };
    }
    let last = '';
    for await (const { appMetadata } of flight.doExchange(messages(), { timeoutMs: 30_000 })) {
      const ack = JSON.parse(Buffer.from(appMetadata!).toString());
      if (ack.error) throw new Error(ack.error);
      last = ack.durability_level;
    }
    if (last !== durability) throw new Error(`acknowledged as ${last} only`);
  }
  const create = (name: string) => client.update(`CREATE TABLE ${name} (id BIGINT PRIMARY KEY, name VARCHAR)`);
  const expected = (model: Model) => [...model].sort(([a], [b]) => a - b);

  it('has one row for each key as soon as a write is acknowledged', async () => {
    await create('users');
    await write('users', [
      { id: 1, name: 'ada' },
      { id: 2, name: 'max' },
      { id: 1, name: 'eva' },
    ]);
    expect(await rows('SELECT id, name FROM default.users ORDER BY id')).toEqual([
      [1, 'eva'],
      [2, 'max'],
    ]);
    await write('users', [{ id: 2, name: undefined }], 'iceberg_committed');
    expect(await rows('SELECT * FROM users')).toEqual([[1, 'eva']]);
    await write('users', [{ id: 1, name: 'ida' }]);
    await write('users', [{ id: 2, name: 'tim' }]);
    expect(await rows('SELECT count(*), max(name) FROM users')).toEqual([[2, 'tim']]);
  });

  it('is changed by SQL', async () => {
    await client.update('CREATE TABLE items (id BIGINT, shop VARCHAR, price DOUBLE NOT NULL, PRIMARY KEY (shop, id))');
    expect(await client.update("INSERT INTO items VALUES (1, 'a', 1.5), (2, 'a', 2), (1, 'b', 3)")).toBe(3);
    expect(await client.update("UPDATE default.items AS i SET price = i.price * 2 WHERE shop = 'a'")).toBe(2);
    expect(await client.update('DELETE FROM items WHERE price = 4')).toBe(1);
    expect(await client.update("INSERT OR REPLACE INTO items VALUES (1, 'b', 30)")).toBe(1);
    const merge = `
      MERGE INTO items t USING (VALUES (1, 'a', 10.0), (1, 'b', 0.0), (7, 'c', 7.0)) s(id, shop, price)
      ON t.id = s.id AND t.shop = s.shop
      WHEN MATCHED AND s.price = 0 THEN DELETE
      WHEN MATCHED THEN UPDATE SET price = t.price + s.price
      WHEN NOT MATCHED THEN INSERT (id, shop, price) VALUES (s.id, s.shop, s.price)`;
    expect(await client.update(merge)).toBe(3);
    expect(await rows('SELECT shop, id, price FROM items ORDER BY ALL')).toEqual([
      ['a', 1, 13],
      ['c', 7, 7],
    ]);
  });

  it('takes keys of any type that can be compared exactly', async () => {
    const keys: Readonly<Record<string, readonly [string, string]>> = {
      BOOLEAN: ['true', 'false'],
      TINYINT: ['-128', '127'],
      UBIGINT: ['0', '18446744073709551615'],
      HUGEINT: ['-1', '1'],
      'DECIMAL(38, 10)': ['0.0000000001', '-0.0000000001'],
      VARCHAR: ["repeat('ß', 20000) || 'a'", "repeat('ß', 20000) || 'b'"],
      BLOB: ["'\\x00'::BLOB", "''::BLOB"],
      UUID: ["'00000000-0000-0000-0000-000000000001'", "'ffffffff-0000-0000-0000-000000000001'"],
      DATE: ["'1969-12-31'", "'9999-12-31'"],
      TIME: ["'00:00:00'", "'23:59:59.999999'"],
      TIMESTAMP: ["'1969-12-31 23:59:59.999999'", "'2026-01-01'"],
      TIMESTAMPTZ: ["'2026-01-01 00:00:00+00'", "'2026-01-01 00:00:00+01'"],
      TIMESTAMP_NS: ["'2026-01-01 00:00:00.000000001'", "'2026-01-01 00:00:00.000000002'"],
    };
    const headers = { 'x-signaldb-durability': 'iceberg_committed' };
    const committing = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`, { headers });
    const found: Record<string, unknown> = {};
    const namesOf = async (table: string) => (await rows(`SELECT name FROM ${table} ORDER BY name`)).flat().join();
    try {
      for (const [i, [type, [first, second]]] of Object.entries(keys).entries()) {
        const table = `key_${i}`;
        await client.update(`CREATE TABLE ${table} (id ${type} PRIMARY KEY, name VARCHAR)`);
        await client.update(`INSERT INTO ${table} VALUES (${first}, 'a'), (${second}, 'b'), (${first}, 'c')`);
        const steps = [await namesOf(table)];
        await createFlightSqlClient(committing).update(`INSERT INTO ${table} VALUES (${second}, 'd')`);
        steps.push(await namesOf(table));
        await client.update(`INSERT INTO ${table} VALUES (${first}, 'e')`);
        steps.push(await namesOf(table));
        await client.update(`DELETE FROM ${table} WHERE id = ${second}`);
        steps.push(await namesOf(table));
        found[type] = steps;
      }
    } finally {
      await committing.close();
    }
    expect(found).toEqual(Object.fromEntries(Object.keys(keys).map((type) => [type, ['b,c', 'c,d', 'd,e', 'e']])));
  });

  it('has the current rows of a large table, also for queries at the same time as writes', async () => {
    await create('large');
    const count = 120_000;
    await client.update(`INSERT INTO large SELECT range, 'first' FROM range(${count})`);
    const model: Model = new Map(Array.from({ length: count }, (_, id) => [id, 'first']));
    const found = async () =>
      (await rows('SELECT count(*), count(DISTINCT id), sum(id * length(name))::DOUBLE FROM large'))[0];
    const wanted = () => {
      let sum = 0;
      for (const [id, name] of model) sum += id * name.length;
      return [model.size, model.size, sum];
    };
    for (let round = 0; round < 8; round++) {
      const changes = Array.from(
        { length: 1 + random(2000) },
        (): Change => ({ id: random(count + 1000), name: random(4) === 0 ? undefined : 'x'.repeat(random(20)) }),
      );
      const writing = write('large', changes, random(3) === 0 ? 'iceberg_committed' : 'disk');
      const before = wanted();
      for (const { id, name } of changes) {
        if (name === undefined) model.delete(id);
        else model.set(id, name);
      }
      // Such a query sees all rows of the batch or none.
      expect([before, wanted()]).toContainEqual(await found());
      await writing;
      expect(await Promise.all([found(), found(), found()])).toEqual([wanted(), wanted(), wanted()]);
    }
  });

  it('equals a map after random changes, with processes killed in between', async () => {
    await create('model');
    const model: Model = new Map();
    for (let round = 0; round < 60; round++) {
      const changes = Array.from(
        { length: 1 + random(200) },
        (_, i): Change => ({
          id: random(500),
          name: random(4) === 0 ? undefined : `${round}/${i}`,
        }),
      );
      const durability = random(10) === 0 ? 'iceberg_committed' : 'disk';
      await again(() => write('model', changes, durability));
      for (const { id, name } of changes) {
        if (name === undefined) model.delete(id);
        else model.set(id, name);
      }
      if (round % 3 === 0)
        expect(await again(() => rows('SELECT id, name FROM model ORDER BY id'))).toEqual(expected(model));
      if (round % 12 === 11) {
        const victim = cluster.process(victims[random(victims.length)]! as ProcessName);
        await victim.kill('SIGKILL');
        victim.start();
      }
    }
    expect(await again(() => rows('SELECT id, name FROM model ORDER BY id'))).toEqual(expected(model));
    await again(() => write('model', [{ id: 1000, name: 'last' }], 'iceberg_committed'));
    model.set(1000, 'last');
    expect(await again(() => rows('SELECT id, name FROM model ORDER BY id'))).toEqual(expected(model));
  }, 300_000);
});
