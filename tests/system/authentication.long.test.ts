import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { cancelFlightInfo, connectFlight, type FlightClient, type FlightInfo } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { Status } from '@signaldb/grpc';
import { createRestCatalogClient } from '@signaldb/iceberg';
import { createSystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { connectPrometheus } from './prometheus-client.ts';
import { shopTrace } from './shop-trace.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const secrets = {
  collector: 'collector-token-of-this-test',
  sender: 'sender-token-of-this-test',
  reader: 'reader-token-of-this-test',
  other: 'other-token-of-this-test',
  admin: 'admin-token-of-this-test',
  leaving: 'leaving-token-of-this-test',
  ada: 'a password of this test',
};
const auth = {
  users: [{ name: 'ada', password: secrets.ada, tenants: ['acme'], write: true }],
  tokens: [
    { name: 'collector', token: secrets.collector, tenants: ['acme'], write: true },
    { name: 'admin', token: secrets.admin, tenants: '*', write: true },
    { name: 'leaving', token: secrets.leaving, tenants: ['acme'], write: true },
    { name: 'sender', token: secrets.sender, tenants: '*', role: 'sender' },
    { name: 'reader', token: secrets.reader, tenants: ['acme'] },
    { name: 'other', token: secrets.other, tenants: ['other'], write: true },
  ],
};
const bearer = (token: string) => `Bearer ${token}`;
const asToken = (token: string) => ({ metadata: { authorization: bearer(token) } });

describe.each(['one', 'five'] as const)('SignalDB with authentication, as %s', (processes) => {
  const lines: string[] = [];
  let dir: string;
  let cluster: Cluster;
  const clients: FlightClient[] = [];
  const connect = (port: number) => {
    const client = connectFlight(`grpc://127.0.0.1:${port}`);
    clients.push(client);
    return client;
  };
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-system-'));
    const many = processes === 'five' ? { queriers: 2, routers: 2 } : {};
    // Small shares, so that a small table is split.
    const flags = { querier: ['--querier-split-rows-min', '1000', '--querier-split-bytes-min', '1000'] };
    const onLine = (_: unknown, line: string) => lines.push(line);
    cluster = await startCluster({
      dir,
      processes,
      ports: 'free',
      isPatient: true,
      auth,
      onLine,
      ...(processes === 'five' && { flags }),
      ...many,
    });
    await cluster.ready();
  });
  afterAll(async () => {
    for (const client of clients) await client.close();
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  const user = (token?: string) =>
    createSystemClient({ ports: cluster.ports, ...(token && { authorization: bearer(token) }) });

  it('rejects the token of a session on every port once it is signed out', async () => {
    const { routerHttp, otlpHttp, flowctlHttp } = cluster.ports;
    const call = (port: number, method: string, path: string, authorization: string) =>
      fetch(`http://127.0.0.1:${port}${path}`, {
        method,
        headers: { authorization, 'content-type': 'application/json' },
        body: method === 'POST' ? '{}' : null,
      });
    const signIn = await call(routerHttp, 'POST', '/api/session', `Basic ${btoa(`ada:${secrets.ada}`)}`);
    const token = bearer(((await signIn.json()) as { token: string }).token);
    const statuses = async () =>
      (
        await Promise.all([
          call(routerHttp, 'POST', '/api/session', token),
          call(otlpHttp, 'POST', '/v1/logs', token),
          call(flowctlHttp, 'GET', '/v1/config', token),
        ])
      ).map(({ status }) => status);
    expect(await statuses()).toEqual([200, 200, 200]);
    expect((await call(routerHttp, 'DELETE', '/api/session', token)).status).toBe(204);
    expect(await statuses()).toEqual([401, 401, 401]);
  });

  it('takes and shows a tenant’s traces, by token', async () => {
    const [collector, reader, other] = [user(secrets.collector), user(secrets.reader), user(secrets.other)];
    const trace = shopTrace();
    await collector.sendTracesGrpc(trace.request);
    const count = `SELECT count(*) AS spans FROM traces WHERE trace_id = '${trace.traceId}'`;
    expect(await reader.sql(count)).toEqual([{ spans: BigInt(trace.spans) }]);
    expect((await reader.tempo(`/api/traces/${trace.traceId}`)).status).toBe(200);
    expect((await other.tempo(`/api/traces/${trace.traceId}`)).status).toBe(404);
    for (const client of [collector, reader, other]) await client.close();
  });

  it('takes and shows a tenant’s samples, by token', async () => {
    const [writeOrigin, origin] = [cluster.ports.otlpHttp, cluster.ports.routerHttp].map(
      (port) => `http://127.0.0.1:${port}`,
    );
    const as = (token: string, headers = {}) =>
      connectPrometheus(writeOrigin!, `${origin}/prometheus`, { authorization: bearer(token), ...headers });
    const series = [{ labels: { __name__: 'up' }, samples: [[1000, 1]] }] as const;
    await expect(as('wrong').write(series)).rejects.toThrow(/: 401 /);
    const retry = { 'x-signaldb-retry-unauthenticated': 'true' };
    for (const url of [`${writeOrigin}/v1/logs`, `${origin}/v1/logs`, `${writeOrigin}/api/v1/write`]) {
      const headers = { ...retry, authorization: bearer('wrong'), 'content-type': 'application/json' };
      const response = await fetch(url, { method: 'POST', headers, body: '{}' });
      expect([response.status, response.headers.get('retry-after')]).toEqual([503, '5']);
    }
    await expect(as(secrets.reader, retry).write(series)).rejects.toThrow(/: 403 /);
    await expect(as(secrets.reader).write(series)).rejects.toThrow(/: 403 /);
    await as(secrets.collector).write(series);
    const names = 'label/__name__/values';
    expect(await as(secrets.reader).ask(names)).toMatchObject({ data: ['up'] });
    expect(await as(secrets.other).ask(names)).toMatchObject({ data: [] });
    expect(await as(secrets.other, { 'x-scope-orgid': 'acme' }).ask(names)).toMatchObject({
      code: 403,
      status: 'error',
    });
    expect(await as('wrong').ask('rules')).toMatchObject({ code: 401, status: 'error' });
    expect((await fetch(`${origin}/-/healthy`)).status).toBe(200);
  });

  it('rejects strangers, and writes of who may only read', async () => {
    const [nobody, wrong, reader] = [user(), user(`${secrets.collector}!`), user(secrets.reader)];
    for (const client of [nobody, wrong]) {
      await expect(client.sql('SELECT 1')).rejects.toMatchObject({ code: Status.UNAUTHENTICATED });
      await expect(client.sendTracesGrpc(shopTrace().request)).rejects.toMatchObject({ code: Status.UNAUTHENTICATED });
      expect((await client.tempo('/api/search')).status).toBe(401);
    }
    await expect(reader.sendTracesGrpc(shopTrace().request)).rejects.toMatchObject({ code: Status.PERMISSION_DENIED });
    const sql = createFlightSqlClient(connect(cluster.ports.routerFlight));
    await expect(sql.update('CREATE TABLE mine (n INTEGER)', asToken(secrets.reader))).rejects.toMatchObject({
      code: Status.PERMISSION_DENIED,
    });
    for (const client of [nobody, wrong, reader]) await client.close();
  });

  it('lets a sender send signals, and rejects its other requests on every port', async () => {
    const { otlpHttp, routerHttp, flowctlHttp, flowctlGrpc, routerFlight, acceptorFlight } = cluster.ports;
    const headers = {
      authorization: bearer(secrets.sender),
      'content-type': 'application/json',
      'x-scope-orgid': 'acme',
    };
    const call = async (port: number, method: string, path: string, body?: object): Promise<string> => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`, {
        method,
        headers,
        body: body ? JSON.stringify(body) : null,
      });
      return `${response.status} ${path} ${await response.text()}`;
    };
    const sender = user(secrets.sender);
    await sender.sendTracesGrpc(shopTrace().request);
    await sender.close();
    for (const port of [otlpHttp, routerHttp]) {
      const streams = [{ stream: { app: 'sent' }, values: [[`${Date.now()}000000`, `to ${port}`]] }];
      expect(await call(port, 'POST', '/loki/api/v1/push', { streams })).toMatch(/^204/);
      expect(await call(port, 'POST', '/v1/metrics', {})).toMatch(/^200/);
    }
    const reads = ['/api/search', '/api/usage', '/loki/api/v1/labels', '/prometheus/api/v1/rules'];
    const responses = await Promise.all([
      ...reads.map((path) => call(routerHttp, 'GET', path)),
      ...['/api/session', '/api/dashboards/db', '/mcp'].map((path) => call(routerHttp, 'POST', path, {})),
      call(routerHttp, 'POST', '/api/sql', { sql: "ALTER TABLE logs SET TBLPROPERTIES ('signaldb.retention' = '1s')" }),
      call(flowctlHttp, 'GET', '/v1/config'),
      call(flowctlHttp, 'DELETE', '/v1/namespaces/acme/tables/logs?purgeRequested=true'),
    ]);
    for (const response of responses) expect(response).toMatch(/^403 .*can only send/);
    for (const port of [routerFlight, acceptorFlight]) {
      const listed = connect(port).listActions(asToken(secrets.sender))[Symbol.asyncIterator]().next();
      await expect(listed).rejects.toMatchObject({ code: Status.PERMISSION_DENIED });
    }
    const status = runSignaldb(
      'status',
      `--token=${secrets.sender}`,
      `--flowctl-grpc-port=${flowctlGrpc}`,
      `--flowctl-http-port=${flowctlHttp}`,
      `--data-dir=${dir}/none`,
    );
    await expect(status).rejects.toMatchObject({ stderr: expect.stringContaining('can only send') });
  });

  it('keeps strangers from the services’ own ports', async () => {
    const { acceptorFlight, writerFlight, querierFlight, flowctlHttp } = cluster.ports;
    const body = Buffer.from('{"tenant":"acme"}');
    const ownPorts = [
      [acceptorFlight, 'barrier'],
      [writerFlight, 'hot_files'],
      [querierFlight, 'tables'],
    ] as const;
    // The single process opens the first one only.
    for (const [port, type] of processes === 'one' ? ownPorts.slice(0, 1) : ownPorts) {
      const client = connect(port);
      const listed = client.listActions()[Symbol.asyncIterator]().next();
      await expect(listed).rejects.toMatchObject({ code: Status.UNAUTHENTICATED });
      for (const options of [{}, asToken(secrets.collector)]) {
        const asked = client.doAction({ type, body }, options)[Symbol.asyncIterator]().next();
        await expect(asked).rejects.toMatchObject({
          details: expect.stringMatching(/send the header|for the services of the cluster|not created by this service/),
        });
      }
    }
    const catalog = (token: string) =>
      createRestCatalogClient({ uri: `http://127.0.0.1:${flowctlHttp}`, headers: { authorization: bearer(token) } });
    await expect(catalog('nobody').listNamespaces()).rejects.toMatchObject({ code: 'NotAuthorizedException' });
    expect(
      await until(
        () => catalog(secrets.collector).listNamespaces(),
        (found) => found.length > 0,
      ),
    ).toEqual(['acme']);
  });

  it('a bearer token for a password is good at every router', async () => {
    const routers = [...cluster.processes.keys()].filter((name) => /^(signaldb|router)/.test(name));
    const [first, last] = [routers[0]!, routers.at(-1)!].map((name) => connect(cluster.portsOf(name).routerFlight));
    let authorization = '';
    const basic = `Basic ${Buffer.from(`ada:${secrets.ada}`).toString('base64')}`;
    const steps = first!.handshake((async function* () {})(), {
      metadata: { authorization: basic },
      onHeaders: (headers) => {
        authorization = headers.get('authorization') ?? '';
      },
    });
    for await (const _ of steps);
    expect(authorization).toMatch(/^Bearer /);
    expect(await last!.getSchema({ command: Buffer.from('SELECT 1') }, { metadata: { authorization } })).toBeDefined();
  });

  it('answers commands that have a token', async () => {
    const { flowctlGrpc, flowctlHttp } = cluster.ports;
    const server = [
      `--flowctl-grpc-port=${flowctlGrpc}`,
      `--flowctl-http-port=${flowctlHttp}`,
      `--data-dir=${dir}/none`,
    ];
    const run = (...args: string[]) => runSignaldb(...args, ...server).catch(({ stderr }) => stderr);
    expect(await run('status', '--token', secrets.admin)).toMatch(/acme +traces/);
    if (processes === 'five') return;
    expect(await run('status')).toContain('The server requires credentials. Give --token');
    expect(await run('maintain', '--token', secrets.admin)).toContain(
      'Wrong object store: the server keeps its tables in',
    );
  });

  it('ends the open streams of an account that is removed', async () => {
    const ended = Promise.withResolvers<void>();
    const { promise: isOpen, resolve: onOpen } = Promise.withResolvers<void>();
    const client = connect(cluster.ports.routerFlight);
    const sql = createFlightSqlClient(client);
    await sql.update('CREATE TABLE open_stream (n INTEGER)', asToken(secrets.leaving));
    const messages = async function* () {
      for await (const batch of await sql.query('SELECT 1 AS n', asToken(secrets.leaving))) {
        yield { descriptor: { path: ['open_stream'] }, schema: batch.schema };
        yield { batch };
      }
      await ended.promise;
    };
    const written = (async () => {
      for await (const _ of client.doPut(messages(), asToken(secrets.leaving))) onOpen();
    })();
    await Promise.race([isOpen, written]);
    // The server answers 100 when it has the headers. The body never ends.
    const upload = request(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/traces`, {
      method: 'POST',
      headers: { authorization: bearer(secrets.leaving), 'content-type': 'application/json', expect: '100-continue' },
    });
    await once(upload, 'continue');
    const uploadFailed = once(upload, 'error');
    const file = join(dir, 'auth.json');
    writeFileSync(
      `${file}.new`,
      JSON.stringify({ ...auth, tokens: auth.tokens.filter(({ name }) => name !== 'leaving') }),
    );
    renameSync(`${file}.new`, file);
    await expect(written).rejects.toMatchObject({
      code: Status.UNAUTHENTICATED,
      details: expect.stringContaining('was removed'),
    });
    expect(await uploadFailed).toMatchObject([{ code: 'ECONNRESET' }]);
    ended.resolve();
  });

  const rowsOf = async (client: FlightClient, ticket: Uint8Array, options: object) => {
    let rows = 0;
    for await (const { batch } of client.doGet(ticket, options)) rows += batch?.numRows ?? 0;
    return rows;
  };

  if (processes === 'five') {
    it('a large result comes from several queriers, from any router, and after one has died', async () => {
      const options = asToken(secrets.collector);
      const [one, two] = ['router', 'router-2'].map((name) => connect(cluster.portsOf(name as 'router').routerFlight));
      const sql = createFlightSqlClient(one!);
      await sql.update('CREATE TABLE big (n BIGINT)', options);
      let written = 0;
      // Each plan makes the writer cut a hot file. A commit may merge those into one file, which can't be divided.
      const grown = async () => {
        await sql.update('INSERT INTO big SELECT range FROM range(75000)', options);
        written += 75_000;
        return one!.getFlightInfo({ path: ['big'] }, options);
      };
      const info: FlightInfo = await until(grown, ({ endpoints }) => written >= 300_000 && endpoints.length === 2);
      expect(info.totalRecords).toBe(written);
      const sum = async (rows: Promise<number>[]) =>
        (await Promise.all(rows)).reduce((total, count) => total + count, 0);
      // A querier needs only the ticket, and no credentials.
      const direct = info.endpoints.map(({ ticket, locations }) => {
        const client = connectFlight(locations[0]!);
        clients.push(client);
        return rowsOf(client, ticket, {});
      });
      expect(await sum(direct)).toBe(written);
      await cluster.process('querier-2').kill('SIGKILL');
      const proxied = () => sum(info.endpoints.map(({ ticket }) => rowsOf(two!, ticket, options)));
      expect(
        await until(
          () => proxied().catch(() => 0),
          (rows) => rows > 0,
        ),
      ).toBe(written);
      await expect(rowsOf(two!, info.endpoints[0]!.ticket, asToken(secrets.other))).rejects.toMatchObject({
        code: Status.PERMISSION_DENIED,
      });
      expect(await cancelFlightInfo(two!, info, options)).toMatch(/^CANCELL/);
      await expect(rowsOf(one!, info.endpoints[0]!.ticket, options)).rejects.toMatchObject({ code: Status.CANCELLED });
    });
  }

  it('writes no secret into a log', () => {
    expect(lines.length).toBeGreaterThan(10);
    for (const secret of Object.values(secrets)) expect(lines.filter((line) => line.includes(secret))).toEqual([]);
  });
});
