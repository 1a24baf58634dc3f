// Drop rules with real processes: every protocol, permissions, retries, and replays under other rules.
import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const tokens = [
  { name: 'admin', tenants: '*', write: true },
  { name: 'writer', tenants: ['teams'], write: true },
  ...['shop', 'bank'].map((name) => ({ name, tenants: ['teams'], selectors: [`{namespace="${name}"}`] })),
].map((account) => ({ ...account, token: `token-of-${account.name}` }));
const signals = ['logs', 'traces', 'metrics'];
const cart = '{namespace="shop", service_name="cart"}';
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const attributesOf = (values: object) =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));

describe.each(['one', 'five'] as const)('drop rules in %s', (processes) => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-drops-'));
  const [first, second]: [ProcessName, ProcessName] =
    processes === 'one' ? ['signaldb', 'signaldb'] : ['acceptor', 'acceptor-2'];
  let cluster: Cluster;
  let tenant = '';

  const router = (): string => `http://127.0.0.1:${cluster.ports.routerHttp}`;
  const acceptor = (name: ProcessName): string => `http://127.0.0.1:${cluster.portsOf(name).otlpHttp}`;
  const as = (name = 'admin') => ({
    authorization: `Bearer token-of-${name}`,
    'x-scope-orgid': tenant,
    'x-signaldb-sender': 'any',
  });
  async function call(method: string, path: string, body?: object | string, account?: string) {
    const isJson = typeof body === 'object';
    const headers = { ...as(account), ...(isJson && { 'content-type': 'application/json' }) };
    const response = await fetch(new URL(path, router()), {
      method,
      headers,
      body: isJson ? JSON.stringify(body) : (body ?? null),
    });
    const text = await response.text();
    return { status: response.status, text, json: () => JSON.parse(text) };
  }
  const add = (rule: object, account?: string) =>
    call('POST', '/api/drop-rules', { signal: 'logs', selector: cart, ...rule }, account);
  const addAll = (rule = {}) => Promise.all(signals.map((signal) => add({ signal, ...rule })));
  const list = async (account?: string): Promise<Record<string, unknown>[]> =>
    (await call('GET', '/api/drop-rules?counts=true', undefined, account)).json().rules;
  const endAll = async () => Promise.all((await list()).map(({ id }) => call('DELETE', `/api/drop-rules/${id}`)));
  const droppedRows = async () => Object.fromEntries((await list()).map((rule) => [rule.signal, rule.droppedRows]));
  const preview = async (signal: string, selector: string) =>
    (await call('GET', `/api/drop-preview?${new URLSearchParams({ signal, selector })}`)).json();

  /** The same requests at each call. Each service has 2 lines, 1 span and 3 samples. */
  function requests(services = ['cart', 'pay']): (to?: ProcessName) => Promise<void> {
    const [timeMs, id] = [Date.now() - 1000, randomBytes(16).toString('hex')];
    const timeUnixNano = `${timeMs}000000`;
    const labels = services.map((service_name) => ({ namespace: 'shop', service_name, id }));
    const each = (rest: object) =>
      services.map((name) => ({
        resource: { attributes: attributesOf({ 'k8s.namespace.name': 'shop', 'service.name': name, id }) },
        ...rest,
      }));
    const spans = [
      { traceId: id, spanId: id.slice(16), startTimeUnixNano: timeUnixNano, endTimeUnixNano: timeUnixNano },
    ];
    const metrics = [{ name: 'otlp', gauge: { dataPoints: [{ timeUnixNano, asInt: 1 }] } }];
    const bodies = {
      '/v1/logs': {
        resourceLogs: each({ scopeLogs: [{ logRecords: [{ timeUnixNano, body: { stringValue: id } }] }] }),
      },
      '/v1/traces': { resourceSpans: each({ scopeSpans: [{ spans }] }) },
      '/v1/metrics': { resourceMetrics: each({ scopeMetrics: [{ metrics }] }) },
      '/loki/api/v1/push': { streams: labels.map((stream) => ({ stream, values: [[timeUnixNano, id]] })) },
    };
    // As in a router's attempts, equal log records with one id are one write.
    const headers = { ...as(), 'content-type': 'application/json', 'x-signaldb-write-id': randomUUID() };
    return async (to = first) => {
      for (const [path, body] of Object.entries(bodies)) {
        const response = await fetch(acceptor(to) + path, { method: 'POST', headers, body: JSON.stringify(body) });
        expect(`${response.status} ${await response.text()}`).toMatch(/^(200 {}|204 )$/);
      }
      for (const version of [1, 2] as const) {
        const series = labels.map((own) => ({
          labels: { __name__: `v${version}`, ...own },
          samples: [[timeMs, 1] as const],
        }));
        expect((await sendRemoteWrite(acceptor(to), series, version, as())).status).toBe(204);
      }
    };
  }

  async function counts(names: string): Promise<Record<string, number>> {
    const sql = `SELECT name, count(*)::INT AS n FROM (${names}) t(name) GROUP BY 1`;
    const { json } = await until(
      () => call('POST', '/api/sql', sql),
      ({ status }) => status !== 503,
    );
    return Object.fromEntries(json().rows.map(Object.values));
  }
  const stored = () =>
    counts(`SELECT service_name FROM logs UNION ALL SELECT service_name FROM traces
      UNION ALL SELECT coalesce("metric.service_name", service_name) FROM metrics_gauge`);

  beforeAll(async () => {
    const limits = {
      tenants: { cut: { activeSeries: 1 }, limited: { activeSeries: 2 }, slow: { bytesPerSecond: 1000 } },
    };
    writeFileSync(join(dir, 'limits.json'), JSON.stringify(limits));
    const own = {
      acceptor: [
        `--acceptor-limits-file=${join(dir, 'limits.json')}`,
        '--acceptor-series-max=20000',
        // It extends the wait for relayed parts. If they were sent again, their dropped rows would count twice.
        '--acceptor-copy-wait-ms-max=20000',
        '--acceptor-recover-after-ms=1000',
      ],
      writer: ['--writer-commit-interval-ms=10m'],
      router: ['--auth-audit-tenant=audit'],
    };
    const flags = { ...own, signaldb: Object.values(own).flat() };
    cluster = await startCluster({
      dir,
      processes,
      ports: 'free',
      isPatient: true,
      acceptors: 2,
      auth: { tokens },
      flags,
    });
    await cluster.ready();
  });

  afterAll(async () => {
    await cluster.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  it('previews, drops and counts the rows of each protocol, only in its tenant', async () => {
    tenant = 'protocols';
    await requests()();
    expect(await preview('logs', cart)).toMatchObject({ matched: 2, total: 4, sources: [{ name: 'cart', value: 2 }] });
    expect(await preview('traces', cart)).toMatchObject({ matched: 1, total: 2, warnings: [] });
    expect(await preview('metrics', '{namespace="shop", __name__="v1"}')).toMatchObject({ matched: 2, warnings: [] });
    expect((await preview('logs', '{namespace="shop"}')).warnings).toEqual([expect.stringContaining('all recent')]);
    expect((await preview('logs', '{level="debug"}')).warnings).toEqual([expect.stringContaining('nothing matches')]);
    await addAll();
    await requests()();
    await requests(['cart'])(second);
    const metric = { __name__: 'imported', namespace: 'shop', service_name: 'cart' };
    await call('POST', '/api/v1/import', { metric, values: [1], timestamps: [Date.now()] });
    expect(await stored()).toEqual({ cart: 6, pay: 12 });
    expect(await droppedRows()).toEqual({ logs: 4, traces: 2, metrics: 7 });
    tenant = 'neighbour';
    await requests()();
    expect(await stored()).toEqual({ cart: 6, pay: 6 });
  });

  it('warns if the namespaces of points and their resource differ', async () => {
    tenant = 'scraped';
    const dataPoints = [
      { timeUnixNano: `${Date.now()}000000`, asInt: 1, attributes: attributesOf({ namespace: 'shop' }) },
    ];
    const resource = { attributes: attributesOf({ 'k8s.namespace.name': 'monitoring' }) };
    await call('POST', '/v1/metrics', {
      resourceMetrics: [{ resource, scopeMetrics: [{ metrics: [{ name: 'x', gauge: { dataPoints } }] }] }],
    });
    expect((await preview('metrics', '{namespace="monitoring", __name__="x"}')).warnings.join()).toContain(
      '1 series match',
    );
  });

  it('stores a retry once, at any acceptor and under any rules', async () => {
    tenant = 'retries';
    const [before, during] = [requests(), requests()];
    await before();
    await stored(); // the writer has the first attempt
    await addAll();
    for (const send of [before, during, during]) await send();
    expect(await droppedRows()).toEqual({ logs: 2, traces: 1, metrics: 3 });
    await before(second);
    expect(await stored()).toEqual({ cart: 6, pay: 12 });
    await endAll();
    await during();
    await during(second);
    expect(await stored()).toEqual({ cart: 6, pay: 12 });
  });

  it.each([
    ['cut', 'a limit cuts it', 0],
    ['future', 'the dropped samples are invalid', 3_600_000],
  ])('stores a retry once under other rules in the tenant %s, where %s', async (name, _, aheadMs) => {
    tenant = name;
    const nowMs = Date.now();
    function send(to: ProcessName, names: string): Promise<Response> {
      const series = [...names].map((own) => ({
        labels: { __name__: own },
        samples: [[nowMs + names.length + (own === 'a' ? 0 : aheadMs), 1] as const],
      }));
      return sendRemoteWrite(acceptor(to), series, 1, as());
    }
    const [before, during] = [
      ['ax', 'xya'],
      ['xxxa', 'xxyya'],
    ];
    for (const names of before) await send(first, names);
    await add({ signal: 'metrics', selector: '{__name__="x"}' });
    for (const names of [...before, ...during]) await send(second, names);
    await endAll();
    for (const names of during) await send(first, names);
    expect(await counts('SELECT name FROM metrics_gauge')).toEqual({ a: 4 });
  });

  it('counts dropped rows against no limit', async () => {
    for (tenant of ['limited', 'slow']) {
      await add({ signal: 'metrics', selector: '{__name__="flood"}' });
      for (const name of ['a', 'b']) {
        const labels = [...range(500).map((i) => ({ __name__: 'flood', user: `${i}` })), { __name__: name }];
        const series = labels.map((own) => ({ labels: own, samples: [[Date.now(), 1] as const] }));
        expect((await sendRemoteWrite(acceptor(first), series, 1, as())).status).toBe(204);
      }
      expect(await counts('SELECT name FROM metrics_gauge')).toEqual({ a: 1, b: 1 });
    }
  });

  it('samples the series of a large sender, whose requests a cluster divides', async () => {
    tenant = 'large';
    await add({ signal: 'metrics', selector: '{__name__="flood"}', percent: 90 });
    const nowMs = Date.now();
    async function send(timeMs: number): Promise<void> {
      const series = range(15_000).map((i) => ({
        labels: { __name__: 'flood', user: `${i}` },
        samples: [[timeMs, 1] as const],
      }));
      expect((await sendRemoteWrite(router(), series, 1, { ...as(), 'x-signaldb-sender': 'large' })).status).toBe(204);
    }
    await send(nowMs - 1000);
    await send(nowMs);
    await endAll();
    await send(nowMs);
    const keptSeries = 15_000 - (await droppedRows()).metrics / 2;
    expect(keptSeries / 15_000).toBeCloseTo(0.1, 1);
    expect(await counts('SELECT count(*)::TEXT FROM metrics_gauge GROUP BY "metric.user"')).toEqual({ 2: keptSeries });
    const isDivided = [first, second].some((name) => cluster.process(name).output.includes('sender is divided'));
    expect(isDivided).toBe(processes === 'five');
  });

  it.each([
    [{ selector: '{}' }, 'no matcher'],
    [{ selector: '{namespace=~".*", pod!="a"}' }, 'may match every row'],
    [{ selector: '{namespace=~"shop|.+"}' }, 'may match every row'],
    [{ selector: '{namespace=~"("}' }, 'invalid selector'],
    [{ selector: '{__name__="up"}' }, 'choose the signal metrics'],
    [{ percent: 0 }, 'above 0'],
    [{ percentage: 10 }, 'percentage'],
    [{ duration: '31d' }, '1s to 30d'],
    [{ duration: 'forever' }, '1s to 30d'],
  ])('rejects %j', async (rule, cause) => {
    tenant = 'invalid';
    expect(await add(rule)).toMatchObject({ status: 400, text: expect.stringContaining(cause) });
  });

  it('limits the active rules, and replaces one with the same selector', async () => {
    tenant = 'many';
    for (const i of range(20)) await add({ selector: `{pod="${i}"}` });
    expect((await add({})).text).toContain('20 active drop rules');
    await add({ selector: '{pod="19"}', percent: 50 });
    expect((await list()).slice(0, 2)).toMatchObject([
      { percent: 50, isActive: true },
      { percent: 100, isActive: false },
    ]);
  });

  it('lets only operators change rules, and shows a team those that may affect it', async () => {
    tenant = 'teams';
    const { id } = (await add({})).json();
    await add({ selector: '{service_name="secret"}', comment: 'secret' });
    for (const account of ['writer', 'shop']) {
      expect((await add({}, account)).status).toBe(403);
      expect((await call('DELETE', `/api/drop-rules/${id}`, undefined, account)).status).toBe(403);
    }
    expect((await list('shop')).map(({ selector }) => selector)).toEqual([undefined, cart]);
    expect(await list('bank')).toHaveLength(1);
    expect(JSON.stringify(await list('bank'))).not.toMatch(/secret|shop/);
  });

  it('has commands, whose audit records no rule drops', async () => {
    tenant = 'audit';
    const drop = (...args: string[]) =>
      runSignaldb('drop', ...args, '--tenant', tenant, '--url', router(), '--token', 'token-of-admin');
    const rule = ['--signal', 'logs', '--for', '1h', '{service_name="signaldb-audit"}'];
    expect(await drop('preview', ...rule)).toContain('lines of the last 5 minutes match');
    const id = /^The rule (\w+) drops 100 %/.exec(await drop('add', ...rule))![1]!;
    expect(await drop('list')).toMatch(new RegExp(`${id} +active +logs`));
    const record = await until(
      async () => Object.keys(await counts(`SELECT body FROM logs WHERE body LIKE '%${id}%'`)).join(),
      Boolean,
    );
    expect(JSON.parse(record)).toMatchObject({ account: 'admin', selector: rule[4], percent: 100, outcome: 'done' });
    await drop('remove', id);
    expect(await list()).toMatchObject([{ isActive: false, endedBy: 'admin' }]);
  });

  it('replays what was admitted, after a rule has expired and another was added', async () => {
    tenant = 'replay';
    // Without a writer, the rows are only in the WAL and its copy.
    if (processes === 'five') await cluster.process('writer').kill();
    await addAll();
    await requests()();
    await requests()(second);
    await addAll({ duration: '1s' });
    await until(list, (rules) => rules.every(({ endsAtMs }) => Date.now() > Number(endsAtMs)));
    await requests()(second);
    await addAll({ selector: '{service_name="pay"}' });
    await cluster.process(first).restart('SIGKILL');
    await requests()(second);
    await requests()();
    if (processes === 'five') {
      // While the first acceptor was away, the second one may have continued without a copy.
      await until(
        async () => (await fetch(`http://127.0.0.1:${cluster.portsOf(second).ops.acceptor}/metrics`)).text(),
        (text) => /_log_copies(\{.*\})? 1$/m.test(text) && /_log_uncopied_records(\{.*\})? 0$/m.test(text),
      );
      await cluster.remove(second, { deleteData: true });
      cluster.process('writer').start();
    }
    expect(await stored()).toEqual({ cart: 18, pay: 18 });
  });
});
