// What operators do with stored data: look at the write-ahead log, maintain tables, delete a tenant.
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient, type FlightMessage, recordBatchOf } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { Field, Int64, Schema, vectorFromArray } from 'apache-arrow';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { runSignaldb, signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

const schema = new Schema([new Field('id', new Int64(), true)]);

describe('the commands for stored data', () => {
  let dir: string;
  let cluster: Cluster;
  let client: SystemClient;
  let flight: FlightClient;
  async function start(...more: string[]): Promise<void> {
    // Only the command maintains tables.
    const flags = {
      signaldb: ['--writer-commit-interval-ms', '200', '--writer-maintenance-interval-ms', '0', ...more],
    };
    cluster = await startCluster({ dir, processes: 'one', ports: 'free', store: 'local', flags });
    await cluster.ready();
    client = createSystemClient({ ports: cluster.ports });
    flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  }
  async function stop(): Promise<void> {
    await client?.close();
    await flight?.close();
    await cluster?.stop();
  }
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-maintain-'));
    await start('--acceptor-log-retain-ms', '3600000'); // so that committed records can be inspected
  });
  afterAll(async () => {
    await stop();
    rmSync(dir, { recursive: true, force: true });
  });

  const command = (...args: string[]) =>
    signaldbCommand(
      cluster,
      ...args,
      '--data-dir',
      dir,
      '--control-plane-catalog-uri',
      `http://127.0.0.1:${cluster.ports.flowctlHttp}`,
      '--writer-delete-grace-ms',
      '0',
    );

  /** Writes a row, and returns how long each level took. */
  async function write(id: number, durability: string): Promise<Record<string, number>> {
    const started = performance.now();
    const request = { table_name: 'numbers', requested_durability: durability };
    async function* messages(): AsyncGenerator<FlightMessage> {
      yield { descriptor: { path: ['numbers'] } };
      const batch = recordBatchOf(schema, [vectorFromArray([BigInt(id)], new Int64()).data[0]!], 1);
      yield { batch, appMetadata: Buffer.from(JSON.stringify(request)) };
    }
    const times: Record<string, number> = {};
    for await (const { appMetadata } of flight.doExchange(messages()))
      times[JSON.parse(Buffer.from(appMetadata!).toString()).durability_level] = performance.now() - started;
    return times;
  }

  it('acknowledge each level of a row that a client waits for', async () => {
    const schemaJson = JSON.stringify({ fields: [{ name: 'id', type: 'int64' }] });
    const request = { name: 'numbers', schema_json: schemaJson };
    for await (const _ of flight.doAction({ type: 'CreateTable', body: Buffer.from(JSON.stringify(request)) }));
    for (let id = 0; id < 12; id++) {
      const times = await write(id, 'iceberg_committed');
      expect(Object.keys(times)).toEqual(['memory', 'disk', 'object_storage', 'iceberg_committed']);
      if (process.env.TEST_LOG) process.stderr.write(`${JSON.stringify(times)}\n`);
    }
  });

  it('show the write-ahead log while the acceptor writes it', async () => {
    for (let i = 0; i < 3; i++) await client.sendTracesGrpc(shopTrace().request);
    const shown = await runSignaldb('wal', 'inspect', '--data-dir', dir, '--records');
    expect(shown).toMatch(/default\.numbers {2}12 records, LSN 1 to 12, .* 0 idempotency keys/);
    expect(shown).toMatch(/^13 {2}\S+Z {2}default\.traces {2}\d+ bytes {2}key "/m);
    expect(await runSignaldb('wal', 'verify', '--data-dir', dir)).toBe('All 15 records are whole.\n');
    const folder = join(dir, 'acceptor', 'wal');
    const copy = join(dir, 'copy');
    cpSync(folder, copy, { recursive: true });
    const segment = join(copy, readdirSync(copy).find((name) => name.endsWith('.wal'))!);
    const bytes = readFileSync(segment);
    bytes[200]! ^= 1;
    writeFileSync(segment, bytes);
    await expect(runSignaldb('wal', 'verify', '--dir', copy)).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringContaining('unreadable bytes; LSN 1'),
    });
  });

  it('maintain tables beside the writer', async () => {
    const dry = await command('maintain', '--dry-run', '--writer-compact-files-min', '4');
    expect(dry).toMatch(/default\.numbers: would compact 12 small files \(\d+ bytes\)/);
    expect(dry).toContain('Looked at 2 tables.');
    expect(await command('maintain', '--dry-run', '--writer-compact-files-min', '4')).toBe(dry);
    const done = await command(
      'maintain',
      '--writer-compact-files-min',
      '4',
      '--writer-snapshots-max',
      '1',
      '--writer-snapshots-min',
      '1',
    );
    expect(done).toMatch(/default\.numbers: compacted 12 small files/);
    expect(done).toMatch(/default\.numbers: expired \d+ snapshots/);
    expect(await command('maintain', '--table', 'numbers', '--dry-run')).toBe('Looked at 1 tables.\n');
    await expect(command('maintain', '--table', 'number')).rejects.toThrow('There is no such table');
    await write(100, 'iceberg_committed');
  });

  it('erase rows by a condition from every file, those that were just written included', async () => {
    await stop();
    await start();
    await write(7, 'disk');
    const flightUrl = `grpc://127.0.0.1:${cluster.ports.routerFlight}`;
    const said = await command(
      'erase',
      'default',
      'numbers',
      'id = 7 -- all of them',
      '--flight-url',
      flightUrl,
      '--yes',
    );
    expect(said).toMatch(/Erased 2 rows of default\.numbers, which were in 2 files\./);
    const left = createFlightSqlClient(flight).query('SELECT id FROM numbers ORDER BY id');
    const ids: number[] = [];
    for await (const batch of await left) for (const row of batch) ids.push(Number(row.id));
    expect(ids).toEqual([0, 1, 2, 3, 4, 5, 6, 8, 9, 10, 11, 100]);
  }, 180_000);

  it('leave rows alone that are on their way while their table is altered', async () => {
    const sql = createFlightSqlClient(flight);
    await sql.update('ALTER TABLE numbers ADD COLUMN small INTEGER');
    await sql.update('INSERT INTO numbers VALUES (200, 1)');
    await write(201, 'disk'); // like a client that doesn't know the column
    await sql.update('ALTER TABLE numbers ALTER COLUMN small TYPE BIGINT');
    await sql.update('INSERT INTO numbers VALUES (202, 5000000000)');
    const rows = async () => {
      const found: unknown[] = [];
      for await (const batch of await sql.query(
        'SELECT id, small FROM numbers WHERE id BETWEEN 200 AND 202 ORDER BY id',
      ))
        for (const row of batch) found.push([Number(row.id), row.small === null ? null : Number(row.small)]);
      return found;
    };
    const expected = [
      [200, 1],
      [201, null],
      [202, 5_000_000_000],
    ];
    expect(await rows()).toEqual(expected);
    await write(203, 'iceberg_committed');
    expect(await rows()).toEqual(expected);
    await command('maintain', '--table', 'numbers', '--writer-compact-files-min', '2');
    expect(await rows()).toEqual(expected);
  });

  it('delete a tenant with everything that it has', async () => {
    const folder = join(cluster.storeFolder!, 'default');
    expect(readdirSync(folder)).toHaveLength(2);
    await expect(command('tenant', 'delete', 'default')).rejects.toMatchObject({
      stderr: expect.stringContaining('Nothing was changed. Add --yes to confirm.'),
    });
    await expect(command('tenant', 'delete', '..', '--yes')).rejects.toMatchObject({
      stderr: expect.stringContaining('Invalid namespace name'),
    });
    const said = await command('tenant', 'delete', 'default', '--yes', '--quiet-ms', '1000');
    expect(said).toMatch(/Deleted the tenant "default": 2 tables, \d+ files, \d+ bytes\. Nothing of it is left/);
    expect(existsSync(folder)).toBe(false);
    const { request, traceId } = shopTrace();
    await client.sendTracesGrpc(request);
    await until(
      async () => (await client.tempo(`/api/traces/${traceId}`)).status,
      (status) => status === 200,
    );
  });
});
