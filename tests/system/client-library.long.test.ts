import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connect, type SignaldbClient, Status } from '@signaldb/client';
import type { Signaldb } from '@signaldb/signaldb';
import { startSignaldb } from '@signaldb/signaldb/testing/start-signaldb';
import { Int64, Table, tableFromArrays, Utf8, vectorFromArray } from 'apache-arrow';

/** `@signaldb/client` with all services in this process. */
describe('the client library', () => {
  let dir: string;
  let signaldb: Signaldb;
  let db: SignaldbClient;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-client-'));
    signaldb = await startSignaldb([`--data-dir=${dir}`]);
    db = connect(`grpc://127.0.0.1:${signaldb.router.flightPort}`);
  });
  afterAll(async () => {
    await db?.close();
    await signaldb?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  it('writes objects to a primary-key table, and tells each level', async () => {
    await db.tables.create('users', { id: 'int64', name: 'utf8' }, { primaryKey: 'id' });
    await using users = db.writeStream('users', { durability: 'iceberg_committed' });
    const write = await users.write([
      { id: 1, name: 'ada' },
      { id: 2n, name: 'max' },
    ]);
    const levels = ['memory', 'disk', 'object_storage', 'iceberg_committed'] as const;
    const acks = await Promise.all(levels.map((level) => write.reached(level)));
    expect(acks.map(({ level }) => level)).toEqual(levels);
    expect(new Set(acks.map(({ lsn }) => lsn)).size).toBe(1);
    await (
      await users.write([
        { id: 1, name: 'eva' },
        { id: 2, _op: 'd' },
      ])
    ).reached('disk');
    expect(await db.query('SELECT * FROM users').toArray()).toEqual([{ id: 1n, name: 'eva' }]);
  });

  it('writes Arrow data, and reads batches', async () => {
    await db.tables.create('numbers', { n: 'int64', text: 'utf8' });
    const many = new Table({
      n: vectorFromArray([1n, 2n, 3n], new Int64()),
      text: vectorFromArray(['a', 'b', 'c'], new Utf8()),
    });
    await using numbers = db.writeStream('numbers');
    await numbers.write(many);
    await numbers.write(many.batches[0]!);
    await numbers.write([]);
    await numbers.close();
    let rows = 0;
    for await (const batch of db.query('SELECT * FROM numbers').batches()) rows += batch.numRows;
    expect(rows).toBe(6);
  });

  it('passes parameters', async () => {
    const now = new Date('2026-12-23T12:00:00.250Z');
    const [row] = await db
      .query('SELECT ? AS a, ? + 1 AS b, ? AS c, ? AS d, ? AS e, ? IS NULL AS f', ['x', 1, 1.5, true, now, null])
      .toArray();
    expect(row).toEqual({ a: 'x', b: 2n, c: 1.5, d: true, e: now, f: true });
    await db.tables.create('notes', { id: 'int64', time: 'timestamp[us, UTC]' }, { primaryKey: ['id'] });
    expect(await db.execute('INSERT INTO notes VALUES (?, ?)', [1, now])).toBe(1);
    expect(await db.execute('DELETE FROM notes WHERE time = ?', [now])).toBe(1);
  });

  it('manages tables, and writes to columns that were added meanwhile', async () => {
    const events = { time: 'timestamp[us, UTC]', kind: 'utf8' } as const;
    await db.tables.create('events', events, { partitionBy: { time: 'day' } });
    await expect(db.tables.create('events', events)).rejects.toMatchObject({ code: Status.ALREADY_EXISTS });
    await db.tables.create('events', events, { ifNotExists: true });
    await using stream = db.writeStream('events');
    const time = new Date('2026-12-23T12:00:00Z');
    await stream.write([{ time, kind: 'login' }]);
    await db.tables.alter('events', { columns: { user: 'int64' }, properties: { comment: 'what users do' } });
    const write = await stream.write([{ time, kind: 'login', user: 7 }]);
    await write.reached();
    expect(await db.query('SELECT user FROM events ORDER BY ALL').toArray()).toEqual([{ user: 7n }, { user: null }]);
    expect(await db.tables.describe('events')).toMatchObject({
      tableType: 'append_only',
      partitionSpec: { fields: [{ sourceId: 1, transform: 'day' }] },
      properties: { comment: 'what users do' },
    });
    await db.tables.alter('events', { renameColumns: { user: 'user_id' } });
    await stream.write([{ time, kind: 'by its former name', user: 8 }]);
    await (await stream.write([{ time, kind: 'by its new name', user_id: 9 }])).reached();
    const renamed = await db.query('SELECT user_id FROM events WHERE user_id > 7 ORDER BY ALL').toArray();
    expect(renamed).toEqual([{ user_id: 8n }, { user_id: 9n }]);
    await db.tables.drop('events');
    expect(await db.tables.list()).not.toContain('events');
    await expect(db.tables.drop('events')).rejects.toMatchObject({ code: Status.NOT_FOUND });
    await db.tables.drop('events', { ifExists: true });
    await expect(db.tables.create('events', events, { partitionBy: { day: 'day' } })).rejects.toThrow(
      'no column "day"',
    );
  });

  it('fails a write that the server rejects, and goes on with the others', async () => {
    await db.tables.create('accounts', { id: 'int64', name: 'utf8' }, { primaryKey: 'id' });
    const accounts = db.writeStream('accounts');
    const names = tableFromArrays({ name: ['without a key'] });
    const writes = [await accounts.write([{ id: 1 }]), await accounts.write(names), await accounts.write([{ id: 2 }])];
    const outcomes = await Promise.allSettled(writes.map((write) => write.reached()));
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    expect(outcomes[1]).toMatchObject({
      reason: { message: expect.stringContaining('"id" is part of the primary key') },
    });
    await expect(accounts.write([{ id: 'three' }])).rejects.toThrow(
      `column "id" has the type Int64, which can't hold 'three'`,
    );
    await accounts.close();
    expect(await db.query('SELECT id FROM accounts ORDER BY id').toArray()).toEqual([{ id: 1n }, { id: 2n }]);
    await expect(accounts.write([{ id: 3 }])).rejects.toThrow('the write stream is closed');
  });

  it('tells of failed writes for which nobody has waited', async () => {
    const nowhere = db.writeStream('nowhere');
    await expect(nowhere.write([{ id: 1 }])).rejects.toMatchObject({ code: Status.NOT_FOUND });
    await nowhere.write(tableFromArrays({ id: [1] }));
    await expect(nowhere.close()).rejects.toMatchObject({ code: Status.NOT_FOUND });
  });

  it('stores a write once that is repeated with its idempotency key', async () => {
    await db.tables.create('orders', { id: 'int64' });
    for (let attempt = 0; attempt < 2; attempt++) {
      await using orders = db.writeStream('orders');
      const writes = ['a', 'b', 'a'].map((idempotencyKey) => orders.write([{ id: 1 }], { idempotencyKey }));
      const acks = await Promise.all(writes.map(async (write) => (await write).reached()));
      expect(acks[2]!.lsn).toBe(acks[0]!.lsn);
    }
    await db.tables.alter('orders', { columns: { shop: 'utf8' } });
    await using orders = db.writeStream('orders');
    await (await orders.write([{ id: 1 }], { idempotencyKey: 'b' })).reached();
    expect(await db.query('SELECT count(*) AS n FROM orders').toArray()).toEqual([{ n: 2n }]);
  });

  it('takes no more rows than may be on their way', async () => {
    await using numbers = db.writeStream('numbers', { bytesInFlightMax: 1, durability: 'iceberg_committed' });
    let isStored = false;
    const first = await numbers.write([{ n: 1 }]);
    const stored = first.reached().then(() => (isStored = true));
    await numbers.write([{ n: 2 }]);
    await setImmediate();
    expect(isStored).toBe(true);
    await stored;
  });

  it('ends when it is told to', async () => {
    const abort = new AbortController();
    const numbers = db.writeStream('numbers', { durability: 'iceberg_committed', signal: abort.signal });
    const write = await numbers.write([{ n: 1 }]);
    abort.abort(new Error('enough'));
    await expect(write.reached()).rejects.toThrow('enough');
    await expect(numbers.write([{ n: 2 }])).rejects.toThrow('enough');
    await numbers.close();
  });
});
