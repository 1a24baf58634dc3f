// Tables are copied elsewhere while clients write, and come back in another cluster or for another tenant.
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { type Catalog, createRestCatalogClient, damagedFilesOf } from '@signaldb/iceberg';
import { createSystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { signaldbCommand } from './signaldb-command.ts';

interface Site {
  readonly cluster: Cluster;
  readonly flight: FlightClient;
  readonly sql: ReturnType<typeof createFlightSqlClient>;
  readonly catalog: Catalog;
}

let dir: string;
const sites: Site[] = [];
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-table-backup-'));
});
afterAll(async () => {
  for (const { flight, cluster } of sites) {
    await flight.close();
    await cluster.stop();
  }
  rmSync(dir, { recursive: true, force: true });
});

async function start(name: string, tenant: string): Promise<Site> {
  const flags = { signaldb: ['--writer-commit-interval-ms', '300'] };
  const cluster = await startCluster({
    dir: join(dir, name),
    processes: 'one',
    ports: 'free',
    isPatient: true,
    store: 'local',
    flags,
  });
  await cluster.ready();
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`, {
    headers: { 'x-scope-orgid': tenant },
  });
  const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` });
  const site = { cluster, flight, sql: createFlightSqlClient(flight), catalog };
  sites.push(site);
  return site;
}

async function rows({ sql }: Pick<Site, 'sql'>, query: string): Promise<unknown[][]> {
  const found: unknown[][] = [];
  for await (const batch of await sql.query(query)) for (const row of batch) found.push(row.toArray().map(plain));
  return found;
}
const plain = (value: unknown) => (typeof value === 'bigint' ? Number(value) : value);

const command = ({ cluster }: Site, ...args: string[]) =>
  signaldbCommand(
    cluster,
    'tables',
    ...args,
    '--data-dir',
    cluster.dir,
    '--control-plane-catalog-uri',
    `http://127.0.0.1:${cluster.ports.flowctlHttp}`,
    '--backup-url',
    join(dir, 'backup'),
  );

it('copies tables while rows are written, and restores them anywhere', async () => {
  const site = await start('one', 'acme');
  const client = createSystemClient({ ports: site.cluster.ports, tenant: 'acme' });
  const { request, traceId } = shopTrace();
  await client.sendTracesGrpc(request);
  await site.sql.update('CREATE TABLE numbers (id BIGINT)');
  await site.sql.update('CREATE TABLE latest (id BIGINT PRIMARY KEY, n BIGINT)');
  await site.catalog.createView('acme', {
    name: 'sums',
    schema: { type: 'struct', 'schema-id': 0, fields: [{ id: 1, name: 'n', required: false, type: 'long' }] },
    'view-version': {
      'version-id': 1,
      'timestamp-ms': 1,
      'schema-id': 0,
      summary: {},
      representations: [{ type: 'sql', sql: 'SELECT count(*) AS n FROM numbers', dialect: 'duckdb' }],
      'default-namespace': ['acme'],
    },
  });

  const { metadata } = await site.catalog.loadTable('acme', 'numbers');
  const updates = { home: `${metadata.location}/` }; // no valid key
  await site.catalog.commitTable('acme', 'numbers', {
    requirements: [],
    updates: [{ action: 'set-properties', updates }],
  });

  let written = 0;
  let isBackedUp = false;
  const write = async () => {
    while (!isBackedUp) {
      await site.sql.update(`INSERT INTO numbers VALUES (${written})`);
      await site.sql.update(`INSERT INTO latest VALUES (${written % 3}, ${written})`);
      written++;
    }
  };
  const writing = write();
  while (written < 10) await new Promise((resolve) => setTimeout(resolve, 50));
  const before = written;
  const said = await command(site, 'backup', '--tenant', 'acme').finally(() => {
    isBackedUp = true;
  });
  await writing;
  expect(said).toMatch(/acme\.numbers: \d+ rows.*Backed up 3 tables of 1 tenants/s);
  expect(said).not.toContain("aren't committed yet");
  for (const table of await site.catalog.listTables('acme'))
    expect(Object.keys((await site.catalog.loadTable('acme', table)).metadata.refs)).toEqual(['main']);
  await expect(command(site, 'backup', '--table', 'numbers')).rejects.toMatchObject({
    stderr: expect.stringContaining('has a backup of'),
  });
  await expect(command(site, 'restore')).rejects.toMatchObject({
    stderr: expect.stringMatching(/nothing was restored: .* already has other tables or views named latest, numbers/),
  });

  const check = async (restored: Pick<Site, 'sql'>): Promise<void> => {
    const ids = (await rows(restored, 'SELECT id FROM numbers ORDER BY id')).flat();
    expect(ids).toEqual(Array.from(ids.keys()));
    expect(ids.length).toBeGreaterThanOrEqual(before);
    expect(ids.length).toBeLessThan(written);
    expect(await rows(restored, 'SELECT n FROM sums')).toEqual([[ids.length]]);
    const latest = await rows(restored, 'SELECT id, n FROM latest ORDER BY id');
    expect(latest.map(([id]) => id)).toEqual([0, 1, 2]);
    expect(latest.every(([id, n]) => (n as number) % 3 === id)).toBe(true);
    expect(await rows(restored, `SELECT count(*) > 0 FROM traces WHERE trace_id = '${traceId}'`)).toEqual([[true]]);
    await restored.sql.update(`INSERT INTO numbers VALUES (${ids.length})`);
    await restored.sql.update('DELETE FROM latest WHERE id = 1');
    expect(await rows(restored, 'SELECT count(*) FROM numbers')).toEqual([[ids.length + 1]]);
    expect(await rows(restored, 'SELECT id FROM latest ORDER BY id')).toEqual([[0], [2]]);
  };

  const other = await start('two', 'acme');
  expect(await command(other, 'restore', '--tenant', 'acme')).toContain('Restored 3 tables as of');
  const { metadata: restored } = await other.catalog.loadTable('acme', 'numbers');
  expect(restored.properties.home).toBe(restored.location);
  await check(other);

  await command(site, 'restore', '--into', 'copy');
  const copy = connectFlight(`grpc://127.0.0.1:${site.cluster.ports.routerFlight}`, {
    headers: { 'x-scope-orgid': 'copy' },
  });
  try {
    await check({ sql: createFlightSqlClient(copy) });
  } finally {
    await copy.close();
  }
  expect(await rows(site, 'SELECT count(*) FROM numbers')).toEqual([[written]]);

  // Clients write into a signal's table all the time, so it can't be dropped before it is restored.
  const countOf = async (table: string, id: string) =>
    (await rows(site, `SELECT count(*) > 0 FROM ${table} WHERE trace_id = '${id}'`)).flat()[0];
  const snapshotOf = async () => (await site.catalog.loadTable('acme', 'traces')).metadata['current-snapshot-id'];
  const [second, third] = [shopTrace(), shopTrace()];
  const former = await snapshotOf();
  await client.sendTracesGrpc(second.request);
  while ((await snapshotOf()) === former) await new Promise((resolve) => setTimeout(resolve, 50));
  const replaced = await command(site, 'restore', '--tenant', 'acme', '--table', 'traces', '--replace');
  const [, formerName] = /the table that had its name is (\w+) now/.exec(replaced)!;
  await client.sendTracesGrpc(third.request);
  await client.close();
  const ids = [traceId, second.traceId, third.traceId];
  expect(await Promise.all(ids.map((id) => countOf('traces', id)))).toEqual([true, false, true]);
  expect(await Promise.all(ids.map((id) => countOf(formerName!, id)))).toEqual([true, true, false]);
});

it('queries and status name a damaged file, and a repair needs no restart', async () => {
  rmSync(join(dir, 'backup'), { recursive: true, force: true });
  const site = await start('damaged', 'acme');
  const { ports } = site.cluster;
  const client = createSystemClient({ ports, tenant: 'acme' });
  const { request, traceId } = shopTrace();
  await client.sendTracesGrpc(request);
  await client.close();
  await command(site, 'backup');
  const [path] = globSync(join(site.cluster.dir, '**/acme/traces*/data/**/*.parquet'));
  const bytes = readFileSync(path!);
  bytes[bytes.indexOf(traceId)]! ^= 1;
  writeFileSync(path!, bytes);

  const ids = () => rows(site, 'SELECT DISTINCT trace_id FROM traces');
  const trace = () =>
    fetch(`http://127.0.0.1:${ports.routerHttp}/api/traces/${traceId}`, { headers: { 'x-scope-orgid': 'acme' } });
  const status = () =>
    signaldbCommand(site.cluster, 'status', '--control-plane-catalog-uri', `http://127.0.0.1:${ports.flowctlHttp}`);
  const message = `${basename(path!)} is damaged: column trace_id: a page has a wrong checksum`;
  await expect(ids()).rejects.toThrow(message);
  expect(await (await trace()).text()).toContain(message);
  while (damagedFilesOf((await site.catalog.loadTable('acme', 'traces')).metadata.properties).length === 0)
    await new Promise((resolve) => setTimeout(resolve, 50));
  expect(await status()).toContain(`${path} is damaged or missing. Put it back with "signaldb tables restore --repair`);
  expect(await command(site, 'verify')).toContain('No file is damaged');
  await command(site, 'restore', '--repair');
  expect([await ids(), (await trace()).status]).toEqual([[[traceId]], 200]);

  await site.catalog.dropTable('acme', 'traces');
  await command(site, 'restore');
  await site.sql.update(/ALTER TABLE.*\)/.exec(await status())![0]);
  expect(await status()).not.toMatch(/is damaged|Retention spares/);
});
