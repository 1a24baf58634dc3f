import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient, type FlightMessage, recordBatchOf } from '@signaldb/flight';
import { createFlightSqlClient, type FlightSqlClient } from '@signaldb/flight-sql';
import { type Catalog, createRestCatalogClient } from '@signaldb/iceberg';
import { Field, Int64, Schema, vectorFromArray } from 'apache-arrow';
import { createSystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

const schema = new Schema([new Field('id', new Int64(), true)]);
const rowOf = (id: number) => recordBatchOf(schema, [vectorFromArray([BigInt(id)], new Int64()).data[0]!], 1);

interface Ack {
  readonly durability_level: string;
  readonly error: string | null;
}

describe('Tables that are changed while rows are on their way to them', () => {
  let dir: string;
  let cluster: Cluster;
  let flight: FlightClient;
  let client: FlightSqlClient;
  let catalog: Catalog;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-changed-'));
    const flags = { signaldb: ['--writer-commit-interval-ms', '500'] };
    cluster = await startCluster({ dir, processes: 'one', ports: 'free', store: 'local', flags });
    await cluster.ready();
    flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
    client = createFlightSqlClient(flight);
    catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` });
  });
  afterAll(async () => {
    await flight?.close();
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  async function ids(table: string, as = client): Promise<number[]> {
    const found: number[] = [];
    for await (const batch of await as.query(`SELECT id FROM ${table} ORDER BY id`))
      for (const row of batch) found.push(Number(row.id));
    return found;
  }

  /** Writes a row and returns all acknowledgements. `afterDisk` runs when the row is on disk. */
  async function write(table: string, id: number, durability: string, afterDisk = async () => {}): Promise<Ack[]> {
    const request = { table_name: table, requested_durability: durability };
    async function* messages(): AsyncGenerator<FlightMessage> {
      yield { descriptor: { path: [table] } };
      yield { batch: rowOf(id), appMetadata: Buffer.from(JSON.stringify(request)) };
    }
    const acks: Ack[] = [];
    for await (const { appMetadata } of flight.doExchange(messages())) {
      const ack = JSON.parse(Buffer.from(appMetadata!).toString()) as Ack;
      acks.push(ack);
      if (ack.durability_level === 'disk' && ack.error === null) await afterDisk();
    }
    return acks;
  }

  it('keep their rows when they are renamed, also those that are not committed', async () => {
    await client.update('CREATE TABLE orders (id BIGINT)');
    await write('orders', 1, 'iceberg_committed');
    await write('orders', 2, 'disk');
    await catalog.renameTable({ namespace: 'default', name: 'orders' }, { namespace: 'default', name: 'purchases' });
    expect(await ids('purchases')).toEqual([1, 2]);
    const last = (await write('purchases', 3, 'iceberg_committed')).at(-1);
    expect(last).toMatchObject({ durability_level: 'iceberg_committed', error: null });
    expect(await ids('purchases')).toEqual([1, 2, 3]);
  });

  it('that are dropped: who waits for the commit is told', async () => {
    let acks: Ack[];
    // The writer commits at once if a client waits for it, so it may be faster than the drop.
    do {
      await client.update('CREATE TABLE brief (id BIGINT)');
      acks = await write('brief', 1, 'iceberg_committed', () => catalog.dropTable('default', 'brief', { purge: true }));
    } while (acks.some((ack) => ack.durability_level === 'iceberg_committed'));
    expect(acks.at(-1)!.error).toContain('was dropped');
  });

  it('that are damaged do not hold up others', async () => {
    await client.update('CREATE TABLE broken (id BIGINT)');
    await client.update('CREATE TABLE sound (id BIGINT)');
    await write('broken', 1, 'iceberg_committed');
    const { metadata } = await catalog.loadTable('default', 'broken');
    const marks = Object.keys(metadata.properties).filter((key) => key.startsWith('signaldb.log.'));
    expect(marks).toHaveLength(1);
    const updates = Object.fromEntries(marks.map((key) => [key, 'garbage']));
    await catalog.commitTable('default', 'broken', {
      requirements: [],
      updates: [{ action: 'set-properties', updates }],
    });
    const [broken, sound] = await Promise.all([
      write('broken', 2, 'iceberg_committed'),
      write('sound', 1, 'iceberg_committed'),
    ]);
    expect([broken.at(-1)!.error, sound.at(-1)!.error]).toEqual([null, null]);
    expect([await ids('broken'), await ids('sound')]).toEqual([[1, 2], [1]]);
  });

  it('that can not take them: queries say which rows are missing until somebody has decided', async () => {
    for (const table of ['marked', 'intact']) await client.update(`CREATE TABLE ${table} (id BIGINT)`);
    await write('intact', 1, 'iceberg_committed');
    const { metadata } = await catalog.loadTable('default', 'intact');
    const mark = Object.keys(metadata.properties).find((key) => key.startsWith('signaldb.log.'))!;
    await catalog.commitTable('default', 'marked', {
      requirements: [],
      updates: [{ action: 'set-properties', updates: { [mark]: 'garbage' } }],
    });
    expect((await write('marked', 1, 'iceberg_committed')).at(-1)!.error).toContain('set aside');
    await expect(ids('marked')).rejects.toThrow(
      /1 acknowledged row of table default.marked was set aside .*signaldb.log/,
    );
    expect(await ids('intact')).toEqual([1]);
    const headers = { 'x-signaldb-allow-partial': 'true' };
    const patient = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`, { headers });
    expect(await ids('marked', createFlightSqlClient(patient))).toEqual([]);
    await patient.close();
    rmSync(join(dir, 'warehouse', 'set-aside'), { recursive: true });
    await until(
      () => ids('marked').catch(() => undefined),
      (found) => found?.length === 0,
    );
  });

  it('of a tenant that is gone do not come back with rows that were sent before', async () => {
    const shop = createSystemClient({ ports: cluster.ports, tenant: 'gone' });
    await shop.sendTracesGrpc(shopTrace().request);
    await until(
      () => catalog.tableExists('gone', 'traces'),
      (exists) => exists,
    );
    await shop.sendTracesGrpc(shopTrace().request);
    await catalog.dropTable('gone', 'traces', { purge: true });
    await catalog.dropNamespace('gone');
    // When the writer commits later rows of the same log, it must not create the dropped table again for earlier ones.
    await write('sound', 2, 'iceberg_committed');
    expect(await catalog.namespaceExists('gone')).toBe(false);
    const { request, traceId } = shopTrace();
    await shop.sendTracesGrpc(request);
    expect(await shop.sql('SELECT DISTINCT trace_id FROM traces')).toEqual([{ trace_id: traceId }]);
    await shop.close();
  });
});
