import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type FlightClient, recordBatchOf } from '@signaldb/flight';
import { type Catalog, CatalogError, storeColumns } from '@signaldb/iceberg';
import { encodeSetAside, setAsideKey } from '@signaldb/tables/set-aside';
import {
  Field,
  FixedSizeBinary,
  Int64,
  makeData,
  RecordBatchReader,
  Schema,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { askHotFiles, type LogRows, openStream, type ScriptedStream, spansOf } from './testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from './testing/duckdb.ts';
import { type Harness, openHarness } from './testing/harness.ts';

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
  await harness.catalog.createNamespace('default');
});
afterEach(() => harness.close());

const schema = new Schema([new Field('n', new Int64(), true)]);

async function makeTable(name: string): Promise<string> {
  const request = { name, schema: storeColumns(schema).schema };
  return (await harness.catalog.createTable('default', request)).metadata['table-uuid'];
}

const numbers = (table: string, tableUuid: string, lsn: number): LogRows => ({
  table,
  tableUuid,
  batch: recordBatchOf(schema, [vectorFromArray([BigInt(lsn)], new Int64()).data[0]!], 1),
  firstLsn: lsn,
  lastLsn: lsn,
  runs: [[lsn, 1]],
});

const setProperty = (table: string, key: string, value: string) =>
  harness.catalog.commitTable('default', table, {
    requirements: [],
    updates: [{ action: 'set-properties', updates: { [key]: value } }],
  });

async function setAsideRows(): Promise<{ readonly key: string; readonly rows: unknown[] }[]> {
  const found: { key: string; rows: unknown[] }[] = [];
  for await (const { key } of harness.store.list('set-aside/')) {
    const reader = RecordBatchReader.from(await harness.store.get(key));
    found.push({ key, rows: [...reader].flatMap((batch) => [...batch].map((row) => row.toJSON())) });
  }
  return found;
}

const numbersIn = async (table: string) =>
  (await duckdb.query(await harness.files('default', table), 'select n from FILES order by n')).map(([n]) => Number(n));

async function sendTraces(stream: ScriptedStream, lsn: number): Promise<void> {
  stream.send(spansOf([lsn]));
  stream.through(lsn);
}

/** A catalog that runs a function of the test before each call. If the function throws, the call fails. */
const withTrouble = (trouble: (name: string, table: string) => Promise<void> | undefined): Catalog =>
  new Proxy(harness.catalog, {
    get:
      (target, name: keyof Catalog) =>
      async (...args: unknown[]) => {
        await trouble(name, String(args[1]));
        return (target[name] as (...all: unknown[]) => unknown)(...args);
      },
  });

describe('a table that keeps failing does not hold up others', () => {
  it('when a log’s mark is garbage: its rows are set aside, and the sender is told', async () => {
    const uuid = await makeTable('broken');
    await setProperty('broken', 'signaldb.log.a', 'garbage');
    const { client } = await harness.start();
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(numbers('broken', uuid, 1));
    await sendTraces(stream, 2);
    await stream.acknowledged(2);
    expect(await setAsideRows()).toEqual([{ key: 'set-aside/default/broken/a-1-1.arrow', rows: [{ n: 1n }] }]);
    expect(stream.refused).toEqual([
      expect.objectContaining({
        tableUuid: uuid,
        firstLsn: 1,
        lsn: 1,
        error: expect.stringContaining('signaldb.log.a'),
      }),
    ]);
    expect(await harness.files('default', 'traces')).toHaveLength(1);
  });

  it('when its metadata file is damaged while rows wait for their commit', async () => {
    const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
    const uuid = await makeTable('broken');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(numbers('broken', uuid, 1));
    await sendTraces(stream, 2);
    await stream.acknowledged(2, 'memory');
    const { 'metadata-location': location } = await harness.catalog.loadTable('default', 'broken');
    await harness.store.put(harness.store.keyOf(location!), Buffer.from('{'));
    harness.forgetMetadata();
    await writer.flush();
    await stream.acknowledged(2);
    expect((await setAsideRows()).map(({ rows }) => rows)).toEqual([[{ n: 1n }]]);
  });

  it('when encoding its rows throws: dropping it is not needed', async () => {
    const { client } = await harness.start();
    const own = new Schema([new Field('id', new FixedSizeBinary(16), true)]);
    const fields = [{ 'source-id': 1, 'field-id': 1000, name: 'p', transform: 'identity' }];
    const request = { name: 'odd', schema: storeColumns(own).schema, 'partition-spec': { 'spec-id': 0, fields } };
    const uuid = (await harness.catalog.createTable('default', request)).metadata['table-uuid'];
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    // The column has another type than in the table. No real acceptor sends such rows.
    const wrong = numbers('odd', uuid, 1);
    const batch = recordBatchOf(new Schema([new Field('id', new Int64(), true)]), [wrong.batch.data.children[0]!], 1);
    stream.send({ ...wrong, batch });
    const good = makeData({ type: new FixedSizeBinary(16), length: 1, data: Buffer.alloc(16, 7) } as never);
    stream.send({ ...numbers('odd', uuid, 2), batch: recordBatchOf(own, [good], 1) });
    await sendTraces(stream, 3);
    await stream.acknowledged(3);
    expect(await setAsideRows()).toHaveLength(1);
    expect(await harness.files('default', 'odd')).toHaveLength(1);
  });

  it('when it can be read but takes no commits, and an earlier stream has set rows aside', async () => {
    const tableUuid = await makeTable('broken');
    const lsns = { logId: 'a', firstLsn: 1, lastLsn: 1 };
    const about = { tenant: 'default', table: 'broken', tableUuid, ...lsns, rows: 1, reason: 'x', isUncertain: false };
    const { batch } = numbers('broken', tableUuid, 1);
    await harness.store.put(setAsideKey(about), await encodeSetAside(about, [batch], [[1, 1]]));
    const catalog = withTrouble(async (call, table) => {
      if (call === 'commitTable' && table === 'broken') throw new CatalogError('NotAuthorizedException', 'no commits');
    });
    const { client } = await harness.start({}, { catalog });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(numbers('broken', tableUuid, 2));
    let lsn = 2;
    while (!(await setAsideRows()).some(({ key }) => key.endsWith('/a-2-2.arrow'))) {
      await sendTraces(stream, ++lsn);
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    await stream.acknowledged(lsn);
  });

  it('while it can not be reached, and takes its rows afterwards', async () => {
    const uuid = await makeTable('away');
    let isAway = true;
    const catalog = withTrouble(async (_call, table) => {
      if (isAway && table === 'away') throw Object.assign(new Error('no connection'), { name: 'TimeoutError' });
    });
    const { client } = await harness.start({}, { catalog });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    await sendTraces(stream, 1);
    stream.send(numbers('away', uuid, 2));
    await sendTraces(stream, 3);
    while ((await harness.committedLsns('default', 'traces').catch(() => ({}) as never)).a?.lsn !== 3)
      await new Promise((resolve) => setTimeout(resolve, 20));
    expect(stream.acks.filter(({ level }) => level === 'iceberg_committed').at(-1)?.lsn ?? 1).toBe(1);
    isAway = false;
    await stream.acknowledged(3);
    expect(await numbersIn('away')).toEqual([2]);
    expect(await setAsideRows()).toEqual([]);
  });
});

describe('a table that can not be reached', () => {
  it('does not take the memory that others need', async () => {
    const uuid = await makeTable('away');
    const failed = Promise.withResolvers<void>();
    const catalog = withTrouble(async (_call, table) => {
      if (table !== 'away') return;
      failed.resolve();
      throw Object.assign(new Error('no response'), { name: 'TimeoutError' });
    });
    const { client } = await harness.start({ memoryBytesMax: 400_000 }, { catalog });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    await sendTraces(stream, 1);
    await stream.acknowledged(1);
    stream.send(numbers('away', uuid, 2));
    await failed.promise;
    for (let lsn = 3; lsn <= 1000; lsn++) stream.send(numbers('away', uuid, lsn));
    await sendTraces(stream, 1001);
    await stream.acknowledged(1001, 'memory');
    while ((await harness.committedLsns('default', 'traces')).a?.lsn !== 1001)
      await new Promise((resolve) => setTimeout(resolve, 20));
    expect((await setAsideRows()).length).toBeGreaterThan(0);
  });
});

describe('rows that were set aside', () => {
  const id = new Field('id', new FixedSizeBinary(16), true, new Map([['ARROW:extension:name', 'arrow.uuid']]));
  const own = new Schema([...schema.fields, id]);
  const rowsWithId = (uuid: string, lsn: number): LogRows => {
    const rows = numbers('own', uuid, lsn);
    const ids = makeData({ type: new FixedSizeBinary(16), length: 1, data: Buffer.alloc(16, lsn) } as never);
    return { ...rows, batch: recordBatchOf(own, [rows.batch.data.children[0]!, ids], 1) };
  };

  it('go into their table by themselves when it can take them, once', async () => {
    const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
    const request = { name: 'own', schema: storeColumns(own).schema };
    const created = await harness.catalog.createTable('default', request);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const send = async (lsn: number) => {
      stream.send(rowsWithId(created.metadata['table-uuid'], lsn));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await writer.flush();
      await stream.acknowledged(lsn);
    };
    await send(1);
    const key = harness.store.keyOf((await harness.catalog.loadTable('default', 'own'))['metadata-location']!);
    const intact = await harness.store.get(key);
    await harness.store.put(key, Buffer.from('{'));
    harness.forgetMetadata();
    await send(2);
    expect(stream.refused).toHaveLength(1);
    await writer.maintain();
    expect((await setAsideRows()).map(({ key: name }) => name)).toEqual(['set-aside/default/own/a-2-2.arrow']);
    await harness.store.put(key, intact);
    // The writer that has failed before also tries again at once, because the table has changed.
    const other = await harness.start();
    await Promise.all([writer.maintain(), other.writer.maintain()]);
    await writer.maintain();
    expect(await setAsideRows()).toEqual([]);
    await send(3);
    const ids = await duckdb.query(
      await harness.files('default', 'own'),
      'select n, id::varchar from FILES order by n',
    );
    expect(ids).toEqual([1, 2, 3].map((n) => [String(n), expect.stringMatching(new RegExp(`^0${n}0${n}0${n}0${n}-`))]));
  });

  it('are tried again as soon as their table was mended, however long they have waited', async () => {
    const { client, writer } = await harness.start();
    const uuid = await makeTable('own');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const { batch } = numbers('own', uuid, 1);
    const text = vectorFromArray(['x'], new Utf8()).data[0]!;
    const wrong = recordBatchOf(new Schema([new Field('n', new Utf8(), true)]), [text], batch.numRows);
    stream.send({ ...numbers('own', uuid, 1), batch: wrong });
    stream.through(1);
    await stream.acknowledged(1);
    await writer.maintain();
    expect(await setAsideRows()).toHaveLength(1);
    const { metadata } = await harness.catalog.loadTable('default', 'own');
    const [former] = metadata.schemas;
    const fields = [{ id: 2, name: 'n', required: false, type: 'string' as const }];
    await harness.catalog.commitTable('default', 'own', {
      requirements: [],
      updates: [
        { action: 'add-schema', schema: { ...former!, fields }, 'last-column-id': 2 },
        { action: 'set-current-schema', 'schema-id': -1 },
      ],
    });
    await writer.maintain();
    expect(await setAsideRows()).toEqual([]);
  });

  it('are stored once when they come again after they went into their table', async () => {
    const { client, writer } = await harness.start();
    const uuid = await makeTable('own');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const send = async (to: ScriptedStream, ...lsns: number[]) => {
      for (const lsn of lsns) to.send(numbers('own', uuid, lsn));
      to.through(lsns.at(-1)!);
      await to.acknowledged(lsns.at(-1)!);
    };
    await send(stream, 1);
    const key = harness.store.keyOf((await harness.catalog.loadTable('default', 'own'))['metadata-location']!);
    const intact = await harness.store.get(key);
    await harness.store.put(key, Buffer.from('{'));
    harness.forgetMetadata();
    await send(stream, 2);
    await harness.store.put(key, intact);
    await writer.maintain();
    expect(await numbersIn('own')).toEqual([1, 2]);
    await send(openStream(client, { logId: 'a', epoch: 2 }), 1, 2, 3);
    expect(await numbersIn('own')).toEqual([1, 2, 3]);
  });

  it('are neither doubled nor lost when they come again because their acknowledgement was lost', async () => {
    const uuid = await makeTable('own');
    await setProperty('own', 'signaldb.log.a', 'garbage');
    const stream = openStream((await harness.start()).client, { logId: 'a', epoch: 1 });
    const columns = [vectorFromArray([1n, 2n], new Int64()).data[0]!];
    const runs = [1, 2].map((lsn) => [lsn, 1] as const);
    stream.send({ ...numbers('own', uuid, 1), batch: recordBatchOf(schema, columns, 2), lastLsn: 2, runs });
    stream.through(2);
    await stream.acknowledged(2);
    const aside = async () =>
      (await setAsideRows()).flatMap(({ rows }) => rows.map((row) => Number((row as { n: bigint }).n)));
    expect(await aside()).toEqual([1, 2]);
    await setProperty('own', 'signaldb.log.a', '{"lsn":0,"epoch":0}');
    const again = async (epoch: number, afterLsn: number) => {
      const next = openStream((await harness.start()).client, { logId: 'a', epoch });
      if (afterLsn > 0) next.through(afterLsn);
      for (const lsn of [1, 2, 3]) if (lsn > afterLsn) next.send(numbers('own', uuid, lsn));
      next.through(3);
      await next.acknowledged(3);
      return [await aside(), await numbersIn('own')];
    };
    expect(await again(2, 1)).toEqual([[1, 2], [3]]); // the second row came again and was skipped
    expect(await again(3, 0)).toEqual([[1, 2], [3]]); // the table's mark has passed them
  });

  describe('are named in answers to queries', () => {
    const own = (uuid: string, rows: number) => ({
      table: 'own',
      tableUuid: uuid,
      rows,
      reason: expect.stringContaining('signaldb.log.a'),
      uncertain: true,
    });
    const missingIn = (
      client: FlightClient,
      logs: Record<string, { epoch: number; lsn: number }>,
      tenant = 'default',
    ) => askHotFiles(client, { tenant, tables: ['own'], logs });
    async function setOneAside(client: FlightClient, uuid: string, logId: string, lsn: number): Promise<void> {
      await setProperty('own', `signaldb.log.${logId}`, 'garbage');
      const stream = openStream(client, { logId, epoch: 1 });
      stream.through(lsn - 1);
      stream.send(numbers('own', uuid, lsn));
      stream.through(lsn);
      await stream.acknowledged(lsn);
    }

    it('by the writer that has set them aside, at once and until they are gone', async () => {
      const { client, writer } = await harness.start();
      const uuid = await makeTable('own');
      await setOneAside(client, uuid, 'a', 1);
      const logs = { a: { epoch: 1, lsn: 1 } };
      expect(await missingIn(client, logs)).toEqual({
        files: [],
        batches: [],
        generations: [],
        missing: [],
        setAside: [own(uuid, 1)],
      });
      expect((await missingIn(client, logs, 'other')).setAside).toEqual([]);
      await harness.store.delete((await setAsideRows()).map(({ key }) => key));
      await writer.maintain();
      expect((await missingIn(client, logs)).setAside).toEqual([]);
    });

    it('by a writer that receives the log after it, and not before it knows them', async () => {
      const uuid = await makeTable('own');
      await setOneAside((await harness.start()).client, uuid, 'a', 1);
      const { client } = await harness.start();
      harness.store.fail('refuse');
      const stream = openStream(client, { logId: 'a', epoch: 2 });
      stream.through(1);
      const logs = { a: { epoch: 2, lsn: 1 } };
      const reason = expect.stringContaining('not known yet whether rows of it were set aside');
      expect(await missingIn(client, logs)).toMatchObject({ missing: [{ logId: 'a', reason }] });
      harness.store.heal();
      while ((await missingIn(client, logs)).missing.length > 0);
      expect((await missingIn(client, logs)).setAside).toEqual([own(uuid, 1)]);
    });
  });

  it('stay when the acceptor has lost them, so that they do not come again', async () => {
    const uuid = await makeTable('own');
    await setProperty('own', 'signaldb.log.a', 'garbage');
    const { client } = await harness.start();
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    for (const lsn of [1, 2]) {
      stream.send(numbers('own', uuid, lsn));
      stream.through(lsn);
      await stream.acknowledged(lsn);
    }
    await setProperty('own', 'signaldb.log.a', '{"lsn":0,"epoch":0}');
    const restored = openStream((await harness.start()).client, { logId: 'a', epoch: 2, lostLsns: [[2, 999]] });
    for (const lsn of [1, 1000]) restored.send(numbers('own', uuid, lsn));
    restored.through(1000);
    await restored.acknowledged(1000);
    expect((await setAsideRows()).map(({ rows }) => rows)).toEqual([[{ n: 2n }]]);
    expect(await numbersIn('own')).toEqual([1, 1000]);
  });

  it('go with their table when it is dropped, a signal’s as well as a user’s', async () => {
    const { client, writer } = await harness.start();
    const uuid = await makeTable('own');
    await harness.catalog.createTable('default', { name: 'traces', schema: storeColumns(schema).schema });
    for (const name of ['own', 'traces']) await setProperty(name, 'signaldb.log.a', 'garbage');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(numbers('own', uuid, 1));
    await sendTraces(stream, 2);
    await stream.acknowledged(2);
    await writer.maintain();
    expect(await setAsideRows()).toHaveLength(2);
    for (const name of ['own', 'traces']) await harness.catalog.dropTable('default', name);
    const other = await harness.start();
    await other.writer.maintain();
    expect(await setAsideRows()).toEqual([]);
    expect(await harness.catalog.listTables('default')).toEqual([]);
  });

  it('go into the table that was mended meanwhile when they all come again', async () => {
    const uuid = await makeTable('own');
    await setProperty('own', 'signaldb.log.a', 'garbage');
    for (const epoch of [1, 2]) {
      const stream = openStream((await harness.start()).client, { logId: 'a', epoch });
      stream.send(numbers('own', uuid, 1));
      stream.through(1);
      await stream.acknowledged(1);
      expect(await setAsideRows()).toHaveLength(2 - epoch);
      await setProperty('own', 'signaldb.log.a', '{"lsn":0,"epoch":0}');
    }
    expect(await numbersIn('own')).toEqual([1]);
  });
});

describe('many tables', () => {
  it('are committed oldest rows first, whichever came first to this writer', async () => {
    const committed: string[] = [];
    const catalog = withTrouble(async (call, table) => {
      if (call === 'commitTable') committed.push(table);
    });
    const { client, writer } = await harness.start({ commitsAtOnce: 1, commitIntervalMs: 100_000 }, { catalog });
    const names = Array.from({ length: 12 }, (_, i) => `t${i}`);
    const uuids = new Map<string, string>();
    for (const name of names) uuids.set(name, await makeTable(name));
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    let lsn = 0;
    const order = names.toSorted((a, b) => (a < b ? 1 : -1));
    for (const round of [names, order]) {
      committed.length = 0;
      for (const name of round) {
        stream.send(numbers(name, uuids.get(name)!, ++lsn));
        stream.through(lsn);
        await stream.acknowledged(lsn, 'memory');
      }
      await writer.flush();
      await stream.acknowledged(lsn);
    }
    // The first commit begins before the other tables have hot files, so it can be that of any table.
    expect(committed).toHaveLength(names.length);
    expect(committed.slice(1)).toEqual(order.filter((name) => name !== committed[0]));
  });
});

describe('a table that is renamed', () => {
  it('gets the rows that were on their way, and later ones of either name', async () => {
    const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
    const uuid = await makeTable('old');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(numbers('old', uuid, 1));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    await writer.flush();
    stream.send(numbers('old', uuid, 2));
    stream.through(2);
    await stream.acknowledged(2, 'memory');
    await harness.catalog.renameTable({ namespace: 'default', name: 'old' }, { namespace: 'default', name: 'new' });
    const another = await makeTable('old');
    const { files } = await askHotFiles(client, { tables: ['new'], logs: { a: { epoch: 1, lsn: 2 } } });
    expect(files).toContainEqual(expect.objectContaining({ table: 'new', tableUuid: uuid, firstLsn: 2 }));
    stream.send(numbers('old', uuid, 3), numbers('new', uuid, 4), numbers('old', another, 5));
    stream.through(5);
    await stream.acknowledged(5, 'memory');
    await writer.flush();
    await stream.acknowledged(5);
    expect(await numbersIn('new')).toEqual([1, 2, 3, 4]);
    expect(await numbersIn('old')).toEqual([5]);
    expect(stream.refused).toEqual([]);
  });
});

describe('rows of a signal’s table that was dropped', () => {
  const accepted = (rows: LogRows, ms: number): LogRows => ({ ...rows, acceptedMs: rows.runs.map(() => ms) });

  it.each([false, true])('do not bring it back; newer ones do (committed before: %s)', async (isCommitted) => {
    const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const send = async (rows: LogRows) => {
      stream.send(rows);
      stream.through(rows.lastLsn);
      await stream.acknowledged(rows.lastLsn, 'memory');
    };
    await send(accepted(spansOf([1], { tenant: 't' }), Date.now()));
    if (isCommitted) await writer.flush();
    await send(accepted(spansOf([2], { tenant: 't' }), Date.now()));
    while (!(await harness.catalog.tableExists('t', 'traces').catch(() => false)))
      await new Promise((resolve) => setTimeout(resolve, 10));
    const beforeMs = Date.now();
    while (Date.now() === beforeMs);
    await harness.catalog.dropTable('t', 'traces', { purge: true });
    await harness.catalog.dropNamespace('t');
    await send(accepted(spansOf([3], { tenant: 't' }), beforeMs));
    await writer.flush();
    await stream.acknowledged(3);
    expect(await harness.catalog.listNamespaces()).toEqual(['default']);
    await new Promise((resolve) => setTimeout(resolve, 5));
    await send(accepted(spansOf([4], { tenant: 't' }), beforeMs));
    await send(accepted(spansOf([5], { tenant: 't' }), Date.now()));
    await writer.flush();
    await stream.acknowledged(5);
    const names = await duckdb.query(await harness.files('t', 'traces'), 'select distinct name from FILES order by 1');
    expect(names).toEqual([['span 0 of 5'], ['span 1 of 5']]);
  });

  it('leave the stream open if a slow check for the drop ends after the new table has rows', async () => {
    const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const send = async (lsn: number, ms: number) => {
      stream.send(accepted(spansOf([lsn], { tenant: 't' }), ms));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
    };
    await send(1, 1);
    await writer.flush();
    await harness.catalog.dropTable('t', 'traces', { purge: true });
    const { store } = harness;
    const { get, put } = store;
    const asked = Promise.withResolvers<void>();
    const gate = Promise.withResolvers<void>();
    store.get = async (key, options) => {
      if (!key.includes('drop')) return get(key, options);
      store.get = get;
      const bytes = await get(key, options);
      asked.resolve();
      return gate.promise.then(() => bytes);
    };
    await send(2, 1);
    await asked.promise;
    await writer.flush();
    await send(3, Date.now() + 1);
    store.put = (key, ...rest) => {
      if (key.endsWith('.parquet')) gate.resolve();
      return put(key, ...rest);
    };
    await writer.flush();
    await stream.acknowledged(3);
    const names = await duckdb.query(await harness.files('t', 'traces'), 'select distinct name from FILES order by 1');
    expect(names).toEqual([['span 0 of 3'], ['span 1 of 3']]);
  });
});
