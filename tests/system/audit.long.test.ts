// Who did what: running queries, audit records, and an authentication file that can't be loaded.
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { type Cluster, startCluster } from './cluster.ts';
import { runSignaldb, signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

type Fields = Record<string, unknown>;

/** Every credential and private value of this test contains it. */
const secret = 'hush-hush-hush-hush';
const auth = {
  users: [{ name: 'ada', password: secret, tenants: ['default'], write: true }],
  tokens: [
    { name: 'admin', tenants: '*', write: true },
    { name: 'ada', tenants: ['default'], write: true },
    { name: 'shop', tenants: ['default'], selectors: ['{namespace="shop"}'] },
  ].map((account) => ({ ...account, token: `${secret}-${account.name}` })),
};
const [admin, ada, shop] = auth.tokens.map(({ token }) => `Bearer ${token}`) as [string, string, string];
const namesake = `Basic ${btoa(`ada:${secret}`)}`;
const endless = 'SELECT sum(range) FROM range(10000000000000)';

describe.each(['one', 'five'] as const)('as %s', (processes) => {
  const output: string[] = [];
  const clients: FlightClient[] = [];
  function connect(port: number): FlightClient {
    clients.push(connectFlight(`grpc://127.0.0.1:${port}`));
    return clients.at(-1)!;
  }
  let dir: string;
  let cluster: Cluster;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-audit-'));
    const stored = ['--auth-audit-tenant', 'audit'];
    const router = [...stored, '--router-slow-query-ms', '0'];
    const writer = ['--writer-commit-interval-ms', '300'];
    const flags = { signaldb: [...router, ...writer], router, writer, acceptor: stored, flowctl: stored };
    const onLine = (_: unknown, line: string) => output.push(line);
    cluster = await startCluster({
      dir,
      processes,
      ports: 'free',
      auth,
      flags,
      onLine,
      ...(processes === 'five' && { queriers: 2 }),
    });
    await cluster.ready();
  });
  afterAll(async () => {
    for (const client of clients) await client.close();
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  async function call(authorization: string, request: string, body?: unknown, more = {}) {
    const [method, path] = request.split(/ (.*)/) as [string, string];
    const port = path.startsWith('/v1/namespaces') ? cluster.ports.flowctlHttp : cluster.ports.routerHttp;
    const headers = { authorization, 'content-type': 'application/json', ...more };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, {
      method,
      headers,
      body: body ? JSON.stringify(body) : null,
    });
    return { status: response.status, text: await response.text() };
  }
  const sql = (account: string, text: string) =>
    call(account, 'POST /api/sql', { sql: text }, { 'x-dashboard-uid': 'sales', 'x-grafana-user': 'carol' });
  const running = async (account: string): Promise<Fields[]> =>
    JSON.parse((await call(account, 'GET /api/queries')).text).queries;
  const queries = (account: string, ...args: string[]) =>
    runSignaldb('queries', ...args, '--token', account, '--url', `http://127.0.0.1:${cluster.ports.routerHttp}`);

  /** Waits until LogQL finds each record, and checks that it is there once. */
  async function expectRecords(...wanted: Fields[]): Promise<void> {
    async function counts() {
      const path = '/loki/api/v1/query_range?limit=5000&query={service_name="signaldb-audit"}';
      const { text } = await call(admin, `GET ${path}`, undefined, { 'x-scope-orgid': 'audit' });
      expect(text + output.join()).not.toContain('hush');
      const streams: { values: string[][] }[] = JSON.parse(text).data.result;
      const records = streams.flatMap(({ values }) => values.map(([, line]) => JSON.parse(line!)));
      return wanted.map(
        (fields) => records.filter((one) => Object.keys(fields).every((key) => one[key] === fields[key])).length,
      );
    }
    expect(await until(counts, (found) => !found.includes(0))).toEqual(wanted.map(() => 1));
  }

  it('shows a query to its owner and to operators, who can cancel it', async () => {
    const response = sql(ada, endless);
    const [query] = await until(
      () => running(ada),
      (found) => found.length > 0,
    );
    expect(query).toMatchObject({ account: 'ada', text: endless, dashboard: 'sales', language: 'sql' });
    for (const other of [shop, namesake]) {
      expect(await running(other)).toEqual([]);
      expect((await call(other, `DELETE /api/queries/${query!.id}`)).status).toBe(404);
    }
    if (processes === 'one') {
      expect(await queries(admin, 'list')).toMatch(/ada +default +[\d.]+ s +- +sales +sql +SELECT sum/);
      await queries(admin, 'cancel', String(query!.id));
    } else await call(admin, `DELETE /api/queries/${query!.id}`);
    expect(await response).toEqual({ status: 499, text: 'the query was cancelled' });
    await expectRecords(
      { event: 'failed_query', account: 'ada', query: 'SELECT sum(range) FROM range(?)', status: 'CANCELLED' },
      { event: 'change', account: 'admin', target: query!.id, owner: 'ada' },
    );
  });

  it('lets an account with selectors cancel its own queries by Flight and MCP, and its tail', async () => {
    const flight = connect(cluster.ports.routerFlight);
    const ended = (async () => {
      for await (const _ of await createFlightSqlClient(flight).query(endless, { metadata: { authorization: shop } }));
    })().catch(String);
    const params = { name: 'sql', arguments: { query: endless } };
    const tool = call(
      shop,
      'POST /api/mcp',
      { jsonrpc: '2.0', id: 1, method: 'tools/call', params },
      { accept: 'application/json, text/event-stream' },
    );
    const token = Buffer.from(`${secret}-shop`).toString('base64url');
    const tail = new WebSocket(`ws://127.0.0.1:${cluster.ports.routerHttp}/loki/api/v1/tail?query={a="b"}`, [
      'signaldb',
      `bearer.${token}`,
    ]);
    await once(tail, 'open');
    const closed = once(tail, 'close');
    for (const { id } of await until(
      () => running(shop),
      (found) => found.length === 3,
    ))
      expect((await call(shop, `DELETE /api/queries/${id}`)).status).toBe(200);
    expect(await ended).toContain('the query was cancelled');
    expect((await tool).text).toContain('the query was cancelled');
    // The console connects again after any other end.
    expect(await closed).toMatchObject([{ code: 1008, reason: 'the query was cancelled' }]);
    expect(await running(admin)).toEqual([]);
  });

  it('records slow and failed queries of each language, without their values', async () => {
    const paths = {
      logql: '/loki/api/v1/query_range?query={a',
      promql: '/prometheus/api/v1/query?query={a',
      traceql: '/api/search?q={.a',
    };
    for (const path of Object.values(paths))
      for (const end of [`="${secret}"}`, `=${secret}`])
        await call(ada, `GET ${path}${end}`, undefined, { 'x-dashboard-uid': 'sales' });
    await sql(ada, `SELECT '${secret}'`);
    await sql(ada, `SELECT '${secret}'::INT`);
    await call(ada, 'GET /prometheus/api/v1/query?query=vector(1) * on() (absent(a{b="c"}) or absent(a{b="d"}))');
    await expectRecords(
      { event: 'failed_query', query: 'vector(?) * on() (absent(a{b=?}) or absent(a{b=?}))', address: '127.0.0.1' },
      { event: 'failed_query', query: 'SELECT ?::INT', grafana_user: 'carol' },
      ...[...Object.keys(paths), 'sql'].flatMap((action) => [
        { event: 'slow_query', account: 'ada', action, tenant: 'default', dashboard: 'sales' },
        { event: 'failed_query', account: 'ada', action, status: 'INVALID_ARGUMENT' },
      ]),
    );
  });

  it('records changes by each protocol, and sign-ins', async () => {
    await call(ada, 'POST /api/dashboards/db', {
      dashboard: { uid: 'sales', title: 'Sales', description: secret, panels: [] },
    });
    await call(shop, 'DELETE /api/dashboards/uid/sales');
    await call(ada, 'DELETE /api/dashboards/uid/sales');
    await call(ada, 'POST /api/folders', { uid: 'team', title: 'Team' });
    await call(ada, 'POST /prometheus/config/v1/rules/team', { name: 'up', rules: [{ alert: 'A', expr: 'up' }] });
    await call(shop, 'DELETE /api/silences/1');
    await call(shop, 'DELETE /v1/namespaces/default');
    await call(ada, 'DELETE /api/folders/none', undefined, { 'x-scope-orgid': secret });
    await call(shop, 'PUT /api/pipelines/copy', { password: secret });
    await sql(ada, `CREATE TABLE notes AS SELECT '${secret}' AS note`);
    await sql(ada, `ALTER TABLE notes SET TBLPROPERTIES ('signaldb.retention' = '1GB', 'comment' = '${secret}')`);
    const updates = [{ action: 'remove-properties', removals: ['signaldb.retention'] }];
    await call(ada, 'POST /v1/namespaces/default/tables/notes', { requirements: [], updates });
    for (const [type, port] of [
      ['AlterTable', cluster.ports.acceptorFlight],
      ['DropTable', cluster.ports.routerFlight],
    ] as const) {
      const flight = connect(port);
      const body = Buffer.from(JSON.stringify({ name: 'notes', properties: { comment: secret } }));
      for await (const _ of flight.doAction({ type, body }, { metadata: { authorization: ada } }));
    }
    for (const credentials of [namesake, shop, `Basic ${btoa('ada:hush')}`, `Basic ${btoa('hush:ada')}`])
      await call(credentials, 'POST /api/session', {});
    const done = { event: 'change', account: 'ada', address: '127.0.0.1', tenant: 'default', outcome: 'done' };
    await expectRecords(
      { ...done, action: 'POST /api/dashboards/db', target: 'sales', title: 'Sales', version: 1 },
      { ...done, action: 'DELETE /api/dashboards/uid/:uid', target: 'sales' },
      ...['sales', '1', 'copy', '/v1/namespaces/default'].map((target) => ({
        account: 'shop',
        target,
        outcome: 'denied',
      })),
      { ...done, action: 'POST /api/folders', target: 'team' },
      { ...done, target: 'team/up' },
      { ...done, action: 'create_table_as', target: 'notes', rows: 1 },
      ...['1GB', 'removed'].map((retention) => ({ ...done, target: 'notes', retention })),
      ...['AlterTable', 'DropTable'].flatMap((action) => [{ action }, { ...done, action, target: 'notes' }]),
      ...['ada', 'shop'].map((account) => ({ event: 'sign_in', account, outcome: 'done' })),
      ...['ada', ''].map((account) => ({ event: 'sign_in', account, action: 'password', outcome: 'denied' })),
    );
  });

  if (processes === 'one')
    it('records an erasure with its account, and without the erased value', async () => {
      const values = [[`${Date.now()}000000`, secret]];
      await call(ada, 'POST /loki/api/v1/push', { streams: [{ stream: { app: 'a' }, values }] });
      await signaldbCommand(
        cluster,
        ...['erase', 'default', 'logs', `body = '${secret}'`, '--yes', '--writer-delete-grace-ms', '0'],
        ...['--token', ada, '--data-dir', dir, '--store-url', cluster.store],
        ...['--flight-url', `grpc://127.0.0.1:${cluster.ports.routerFlight}`],
        ...['--control-plane-catalog-uri', `http://127.0.0.1:${cluster.ports.flowctlHttp}`],
      );
      await expectRecords(
        ...['started', 'done'].map((outcome) => ({
          event: 'erasure',
          account: 'ada',
          target: 'logs',
          rows: 1,
          outcome,
        })),
      );
    });

  if (processes === 'one')
    it('records what a silence mutes', async () => {
      const silence = { matchers: [{ name: 'job', value: 'a|b', isRegex: true }], duration: '1h', comment: secret };
      const { id } = JSON.parse((await call(ada, 'POST /api/silences', silence)).text);
      await call(ada, `DELETE /api/silences/${id}`);
      const actions = ['POST /api/silences', 'DELETE /api/silences/:id'];
      await expectRecords(...actions.map((action) => ({ action, target: id, matchers: 'job=~"a|b"' })));
    });

  it('shows an invalid authentication file until it is corrected', async () => {
    const file = join(dir, 'auth.json');
    const shows = (path: string, text: string) =>
      until(
        () => call(admin, `GET ${path}`),
        (found) => found.text.includes(text),
      );
    renameSync(file, `${file}.kept`);
    writeFileSync(file, '{"tokns": []}');
    await shows('/api/cluster', 'auth_file_invalid');
    const metric = async () =>
      /^signaldb_auth_file_last_reload_successful\S* (\d)/m.exec((await call(admin, 'GET /metrics')).text)?.[1];
    await until(metric, (value) => value === '0');
    renameSync(`${file}.kept`, file);
    await until(metric, (value) => value === '1');
  });
});
