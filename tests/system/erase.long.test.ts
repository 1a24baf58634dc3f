// `signaldb erase` in a cluster: afterwards no disk has the person's rows, or the command says which one may.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { connectFlight, withCallHeaders } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { eraseQueries } from '../../services/signaldb/src/erase-queries.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-erase-'));
const token = 'the-token-of-the-operator';
/** It has no repetitions, so compression leaves it as it is. */
const secret = 'Zq8xK3vB7mW1';
let cluster: Cluster;

beforeAll(async () => {
  const writer = ['--writer-commit-interval-ms', '200', '--writer-maintenance-interval-ms', '0'];
  const acceptor = ['--acceptor-recover-after-ms', '1000'];
  const auth = { tokens: [{ name: 'operator', token, tenants: '*', write: true }] };
  cluster = await startCluster({
    dir,
    ports: 'free',
    isPatient: true,
    acceptors: 2,
    auth,
    flags: { writer, acceptor },
  });
  await cluster.ready(180_000);
});
afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

async function post(port: number, path: string, body: object): Promise<Response> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(await response.text());
  return response;
}

async function send(acceptor: 'acceptor' | 'acceptor-2', body: string, value: object): Promise<void> {
  const record = {
    timeUnixNano: `${Date.now()}000000`,
    body: { stringValue: body },
    attributes: [{ key: 'user.id', value }],
  };
  await post(cluster.portsOf(acceptor).otlpHttp, '/v1/logs', {
    resourceLogs: [{ scopeLogs: [{ logRecords: [record] }] }],
  });
  await bodies(); // The querier gets a copy, and the first value gives the column its type.
}

async function bodies(): Promise<string[]> {
  const response = await post(cluster.ports.routerHttp, '/api/sql', { sql: 'SELECT body FROM logs ORDER BY 1' });
  return ((await response.json()) as { rows: { body: string }[] }).rows.map(({ body }) => body);
}

/** The directories with files that contain the secret, such as `acceptor/wal`. */
function places(): string[] {
  const found = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((entry) => {
    try {
      return entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(secret);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
      throw error;
    }
  });
  return [...new Set(found.map(({ parentPath }) => relative(dir, parentPath).split('/').slice(0, 2).join('/')))];
}

const connection = () => [
  '--token',
  token,
  '--control-plane-catalog-uri',
  `http://127.0.0.1:${cluster.ports.flowctlHttp}`,
];

const erase = (where: string, table = 'logs') =>
  signaldbCommand(
    cluster,
    ...['erase', 'default', table, where, '--yes', '--writer-delete-grace-ms', '0'],
    ...['--store-url', cluster.store, '--flight-url', `grpc://127.0.0.1:${cluster.ports.routerFlight}`],
    ...connection(),
  );

it('removes values of every type from the table, WALs, their copies, hot files and caches', async () => {
  await send('acceptor', secret, { intValue: 42 });
  await send('acceptor-2', secret, { stringValue: '42' });
  await send('acceptor', 'another user', { stringValue: 'bob' });
  const copies = [
    'acceptor/wal',
    'acceptor/copies',
    'acceptor-2/wal',
    'acceptor-2/copies',
    'querier/cache',
    'writer/hot',
  ];
  await until(
    () => bodies().then(places),
    (found) => copies.every((place) => found.includes(place)),
  );
  expect(await erase(`"log.user.id" = '42'`)).toContain('Erased 2 rows');
  expect(places()).toEqual([]);
  expect(await bodies()).toEqual(['another user']);
});

it('fails for a misspelt attribute, and names the rows that it leaves', async () => {
  await expect(erase('"log.usr.id" IS NULL')).rejects.toMatchObject({
    stderr: expect.stringContaining('No row of logs has the attribute log.usr.id'),
  });
  await send('acceptor-2', 'a list', { arrayValue: { values: [{ stringValue: 'bob' }] } });
  await expect(erase(`"log.user.id" = 'bob'`)).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/Not erased: 1 rows of the table, because .* log_overflow.*\n.*Erased 1 rows/),
  });
  expect(await bodies()).toEqual(['a list']);
  expect(await erase(`log_overflow::VARCHAR LIKE '%bob%'`)).toContain('Erased 1 rows');
});

it('counts a large table period by period, and erases from earlier hours', async () => {
  const times = [4, 3, 2, 1].map((hours) => BigInt(Date.now() - hours * 3_600_000) * 1_000_000n);
  const logRecords = times.map((time, i) => ({ timeUnixNano: String(time), body: { stringValue: `old ${i % 2}` } }));
  await post(cluster.ports.otlpHttp, '/v1/logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  const client = createFlightSqlClient(withCallHeaders(flight, { authorization: `Bearer ${token}` }));
  const survey = { uuid: '', sequenceNumber: 0, timeColumn: { id: 0, name: 'time' }, borders: times.slice(1) };
  try {
    for (const where of [
      `body = 'old 0' AND time > 0`,
      `NOT body = 'old 1' AND (body = 'x' OR time > 0) AND "log.user.id" IS NULL`,
      `body = 'x' OR body = 'old 0' AND time > 0`,
      `ends_with(body, '0') -- a comment`,
    ]) {
      const queries = eraseQueries(client, 'logs', where, survey);
      const found = [times[2], times[0]].map((time) => ({ min: time, max: time }));
      let scans = 0;
      for (let i = 0; i < 2; i++) expect(await queries.count(() => scans++)).toMatchObject({ rows: 2, found });
      expect(scans).toBe(4 + 3);
    }
  } finally {
    await flight.close();
  }
  expect(await erase(`body LIKE 'old %'`)).toContain('Erased 4 rows');
});

it('finds values of another type in a copy of the table, as a pipeline makes it', async () => {
  const query = async (sql: string) => (await post(cluster.ports.routerHttp, '/api/sql', { sql })).json();
  const overflow = 'log_overflow STRUCT(key VARCHAR, value VARCHAR)[]';
  await query(`CREATE TABLE kept (body VARCHAR PRIMARY KEY, "log.user.id" BIGINT, ${overflow})`);
  const asString = `[{key: 'user.id', value: '{"stringValue":"7"}'}]`;
  await query(`INSERT INTO kept VALUES ('a string', NULL, ${asString}), ('no id', NULL, NULL)`);
  expect(await erase('"log.user.id" = 7', 'kept')).toContain('Erased 1 rows');
  expect(await query('SELECT body FROM kept')).toMatchObject({ rows: [{ body: 'no id' }] });
});

it('leaves WALs that survive a restart, and names an acceptor that was lost with its disk', async () => {
  await cluster.process('acceptor').kill();
  cluster.process('acceptor').start();
  await cluster.ready(180_000);
  await send('acceptor', 'after a restart', { intValue: 1 });
  await cluster.remove('acceptor-2', { deleteData: true });
  // The holder recovers its copy, which has only an empty segment, and deletes it.
  const outcome = () => erase(`body = 'nothing'`).catch((error) => String(error.stderr));
  await until(outcome, (said) => /Not erased: the disk of the acceptor.*\nsignaldb: Erased 0 rows/.test(said), 240_000);
  expect(await bodies()).toEqual(['after a restart']);
  expect(JSON.parse(await signaldbCommand(cluster, 'status', '--json', ...connection())).lostRecords).toEqual([]);
});
