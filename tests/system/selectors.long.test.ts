// An account with selectors gets the responses of a second tenant, which has only the permitted rows. `SEED=n` varies them.

import { mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { commandDescriptor, connectFlight, type FlightClient } from '@signaldb/flight';
import { createSystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { lokiClient } from './loki-client.ts';
import { connectPrometheus } from './prometheus-client.ts';
import { searchByStream } from './search-stream.ts';
import { isShort } from './short-form.ts';
import { members, teams, testOwnRules } from './teams/own-rules.ts';
import { current, denied, filtered, type Request, shared, testedApart } from './teams/routes.ts';
import { selectors, sendRows, start, traceIdOf } from './teams/rows.ts';
import { occasionalSenders, patientQueries, until } from './until.ts';

// Each comparison makes hundreds of queries, which takes minutes on a busy machine.
jest.setTimeout(600_000);

const seed = Number(process.env.SEED ?? 1);
const accounts = {
  admin: { tenants: '*', write: true },
  twin: { tenants: ['twin'], write: true },
  team: { tenants: ['default', 'twin'], role: 'editor', selectors },
  bank: { tenants: ['default'], selectors: ['{namespace="bank"}'] },
  editor: { tenants: ['default'], role: 'editor' },
};
type Name = keyof typeof accounts;
const fileOf = (all: typeof accounts, declared = teams) => ({
  teams: declared,
  tokens: [
    ...Object.entries(all),
    ...Object.entries(members).filter(([member]) => declared.some(({ name }) => name === member)),
  ].map(([name, rights]) => ({ name, token: `token-of-${name}`, ...rights })),
});
const allOf = <T>(items: AsyncIterable<T>): Promise<T[]> => Readable.from(items).toArray();
const as = (name: Name) => ({ authorization: `Bearer token-of-${name}` });

/** Leaves out statistics, and sorts the lists whose order follows from that of the table's columns or series. */
function comparable(key: string, value: unknown): unknown {
  if (['metrics', 'stats', 'chunks', 'link'].includes(key)) return undefined;
  // The exemplars of spans are a sample, so only hidden ones count.
  if (key === 'exemplars' && !JSON.stringify(value).includes('"timestamp"'))
    return JSON.stringify(value).match(/"ffff\w+"/g) ?? undefined;
  if (key === 'text') return parse(String(value));
  const isUnordered = ['attributes', 'resource', 'result', 'series'].includes(key) && Array.isArray(value);
  return isUnordered ? value.map((item) => JSON.stringify(item)).sort() : value;
}

function parse(text: string): unknown {
  const json = text.replace(/^event: message\ndata: /, '');
  return /^[[{]/.test(json) ? JSON.parse(json, comparable) : text;
}

/** With selectors, a trace without a root is named by a visible span. Checks such names, and takes the twin's instead. */
function withNamesOf(twin: unknown, own: unknown): unknown {
  if (!twin || !own || typeof own !== 'object') return own;
  const theirs = twin as Record<string, unknown>;
  if (Array.isArray(own)) return own.map((item, i) => withNamesOf(theirs[i], item));
  const { rootServiceName, rootTraceName } = theirs;
  if (rootServiceName !== '<root span not yet received>')
    return Object.fromEntries(Object.entries(own).map(([key, value]) => [key, withNamesOf(theirs[key], value)]));
  const visible = Object.keys(theirs.serviceStats!).map((service) => [service, `GET /${service}`]);
  expect(visible).toContainEqual([Reflect.get(own, 'rootServiceName'), Reflect.get(own, 'rootTraceName')]);
  return { ...own, rootServiceName, rootTraceName };
}

/** The second tenant's responses depend only on its rows. */
const ofTwin = new Map<string, object>();

describe.each(['one', 'five'] as const)(`selectors in %s, with the seed ${seed}`, (processes) => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-selectors-'));
  const ruleFile = join(dir, 'rules.yaml');
  let cluster: Cluster;
  let flight: FlightClient;

  async function send(name: Name, method: string, path: string, body?: string, more = {}) {
    const headers = {
      ...as(name),
      accept: 'application/json, text/event-stream',
      ...(body && { 'content-type': 'application/json' }),
      ...more,
    };
    const options = { method, headers, body: body ?? null, redirect: 'manual' } as const;
    const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}${path}`, options);
    return { status: response.status, text: await response.text() };
  }

  async function ask(name: Name, route: string, { path = '', body, ...own }: Request, headers = {}) {
    const times = { start: `${start}`, end: `${start + 7200}`, time: `${start + 7010}`, step: '600' };
    const url = `${route.replace(/:\w+|\*/, path)}?${new URLSearchParams({ ...times, ...own })}`;
    const { status, text } = await send(name, body ? 'POST' : 'GET', url, body, headers);
    return { status, body: parse(text) };
  }

  async function compareAll(loads: number, ...others: Name[]): Promise<void> {
    for (const [route, requests] of Object.entries(filtered))
      for (const request of requests) {
        const responseFor = async (name: Name) => ({ route, request, ...(await ask(name, route, request)) });
        // Other accounts fill the caches first.
        const [whole] = await Promise.all([responseFor('admin'), ...others.map(responseFor)]);
        const key = JSON.stringify([loads, route, request]);
        const expected = ofTwin.get(key) ?? ofTwin.set(key, await responseFor('twin')).get(key);
        expect(whole).not.toEqual(expected);
        expect(withNamesOf(expected, await responseFor('team'))).toEqual(expected);
      }
  }

  function replaceAccounts(file: object): void {
    writeFileSync(join(dir, 'next.json'), JSON.stringify(file));
    renameSync(join(dir, 'next.json'), join(dir, 'auth.json'));
  }

  async function load(load: number): Promise<void> {
    await sendRows(cluster.ports, as('admin'), { seed, load, hasHidden: true });
    await sendRows(cluster.ports, as('twin'), { seed, load, hasHidden: false });
  }

  async function restart(...names: ProcessName[]): Promise<void> {
    for (const name of processes === 'one' ? (['signaldb'] as const) : names) {
      await cluster.process(name).kill('SIGTERM');
      await cluster.process(name).restart();
    }
    await cluster.ready(120_000);
  }

  const stored = (table: string, suffix: string): string[] =>
    readdirSync(cluster.storeFolder!, { recursive: true, encoding: 'utf8' }).filter(
      (name) => name.includes(`default/${table}`) && name.endsWith(suffix),
    );
  const tableUrl = (table: string): string =>
    `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/${table}`;
  const act = (name: Name, type: string) =>
    allOf(flight.doAction({ type, body: Buffer.from('{}') }, { metadata: as(name) }));

  const signalTables = ['traces', 'logs', 'metrics_sum'];
  async function totalOf(table: string, total: string): Promise<number> {
    const { metadata } = JSON.parse(await (await fetch(tableUrl(table), { headers: as('admin') })).text());
    return Number(metadata.snapshots.at(-1)?.summary[total] ?? 0);
  }

  /** A writer that stops commits what it has received, for a few seconds. A query waits until it has all rows. */
  async function commitAll(): Promise<void> {
    async function isCommitted(table: string): Promise<boolean> {
      const committed = await totalOf(table, 'total-records');
      const sql = `SELECT if(count(*) = ${committed}, 'committed', 'waiting') AS state FROM ${table}`;
      return (await send('admin', 'POST', '/api/sql', sql)).text.includes('"committed"');
    }
    const stopUnlessCommitted = async () =>
      (await Promise.all(signalTables.map(isCommitted))).every(Boolean) || restart('writer');
    await until(stopUnlessCommitted, 'all rows are committed', 150_000);
  }

  beforeAll(async () => {
    const writer = ['--writer-commit-interval-ms=1h', '--writer-maintenance-interval-ms=0'];
    const runner = [`--rules-files=${ruleFile}`, occasionalSenders];
    writeFileSync(ruleFile, 'groups: []');
    // Each query is divided among two queriers, which run it in a thread.
    const flags = {
      signaldb: [...writer, ...runner, patientQueries],
      runner,
      writer,
      router: ['--router-split-after-ms=0'],
      querier: ['--querier-engine-thread-after-ms=0', '--querier-engine-threads-max=1', patientQueries],
    };
    const counts = processes === 'five' && { queriers: 2, runners: 1 };
    cluster = await startCluster({ dir, processes, ports: 'free', auth: fileOf(accounts), flags, ...counts });
    flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
    await cluster.ready(120_000);
    await load(0);
  });

  afterAll(async () => {
    await flight?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  it('filters rows in the writer’s memory', async () => {
    await compareAll(1);
    expect(stored('traces', '.parquet')).toEqual([]);
  });

  it('filters committed rows', async () => {
    await commitAll();
    for (const table of signalTables) expect(await totalOf(table, 'total-data-files')).toBe(2);
    if (!isShort || processes === 'one') await compareAll(1);
  });

  it('filters compacted and summarized rows', async () => {
    await load(1);
    await commitAll();
    const query = 'sum(bytes_over_time({service_name=~".+"}[10m]))';
    for (const [table, name] of Object.entries({ traces: 'spanSummary', logs: 'logSummary' })) {
      const updates = [{ action: 'set-properties', updates: { [`signaldb.wanted.${name}`]: 'true' } }];
      const headers = { ...as('admin'), 'content-type': 'application/json' };
      expect(
        (await fetch(tableUrl(table), { method: 'POST', headers, body: JSON.stringify({ requirements: [], updates }) }))
          .status,
      ).toBe(200);
    }
    await until(
      async () => {
        await act('admin', 'Maintenance');
        return ['traces', 'logs'].every((table) => stored(table, '.summaries').length >= 2);
      },
      'both hours are compacted and have summaries',
      120_000,
    );
    expect(stored('metrics_sum', '.series')).not.toEqual([]);
    const counted = await send(
      'admin',
      'GET',
      `/loki/api/v1/query_range?${new URLSearchParams({ query, start: `${start}`, end: `${start + 3000}`, step: '600' })}`,
    );
    expect(JSON.parse(counted.text).data).toMatchObject({
      result: [{}],
      stats: { summary: { totalBytesProcessed: 0 } },
    });
    await compareAll(2, 'bank');
  });

  it('reports no statistics that would tell a hidden value from an absent one', async () => {
    const range = `start=${start}&end=${start + 7200}`;
    const pathsFor = (word: string, trace: number) => [
      `/api/search?${range}&explain=true&q={resource.service.name="${word}"}`,
      `/loki/api/v1/query_range?${range}&query={service_name=~"c.*"} |= " by=${word} "`,
      `/api/v2/traces/${traceIdOf(0, trace)}`,
    ];
    const withoutTimes = async (path: string) =>
      (await send('team', 'GET', path)).text.replace(/"(ms|execTime)":[\d.e-]+/g, '');
    const hidden = await Promise.all(pathsFor('secretbank', 1).map(withoutTimes));
    expect(hidden).toEqual(await Promise.all(pathsFor('absentbank', 99_999).map(withoutTimes)));
    expect(hidden.join()).toMatch(/"stages":\[\].*"totalLinesProcessed":0/);
  });

  it('filters each of several tenants', async () => {
    for (const route of ['/api/search', '/api/metrics/query', '/loki/api/v1/series', '/prometheus/api/v1/query']) {
      const text = JSON.stringify(await ask('team', route, filtered[route]![0]!, { 'x-scope-orgid': 'twin|default' }));
      expect(text).toContain('cart');
      expect(text).not.toContain('secret');
    }
  });

  it('ignores the filters that proxies of other systems take from a request', async () => {
    const form = new URLSearchParams({ 'match[]': 'up', 'extra_filters[]': '{job!=""}', restrictions: '[]' });
    const headers = { 'content-type': 'application/x-www-form-urlencoded', 'x-prom-label-policy': 'default:{job!=""}' };
    const { text } = await send('team', 'POST', '/prometheus/api/v1/label/job/values', String(form), headers);
    expect(JSON.parse(text).data).toEqual(['cart', 'mail']);
  });

  it('knows every route, and denies those that it can’t filter', async () => {
    const routes = (await send('admin', 'GET', '/status/endpoints')).text
      .trim()
      .split('\n')
      .map((line) => line.split(' ') as [string, string]);
    const known = [...Object.keys(filtered), ...current, ...testedApart, ...shared, ...denied];
    expect([...new Set(routes.map(([, url]) => url))].sort()).toEqual(known.sort());
    for (const [method, url] of routes) {
      const response = async () => ({ method, url, ...(await send('team', method, url.replace(/:\w+|\*/g, '1'))) });
      if (denied.includes(url))
        expect(await response()).toEqual({ method, url, status: 403, text: expect.stringContaining('has selectors') });
      else if (method === 'GET' && shared.includes(url))
        expect(JSON.stringify(await response())).not.toMatch(/secret|has selectors/);
    }
    const catalog = await fetch(tableUrl('logs'), { headers: as('team') });
    expect([catalog.status, await catalog.text()]).toEqual([403, expect.stringContaining('has selectors')]);
    for (const type of ['Status', 'ListTables', 'DescribeTable'])
      await expect(act('team', type)).rejects.toThrow('has selectors');
  });

  it('denies copies of rows and plans, and filters views', async () => {
    const sql = (name: Name, text: string, path = '') => send(name, 'POST', `/api/sql${path}`, text);
    for (const text of [
      'TABLE copied AS SELECT DISTINCT name FROM traces',
      'VIEW of_copy AS FROM copied',
      'VIEW names AS SELECT DISTINCT name FROM traces',
    ])
      expect(await sql('admin', `CREATE ${text}`)).toMatchObject({ status: 200 });
    for (const text of [
      'SELECT * FROM copied',
      'FROM of_copy',
      'DESCRIBE copied',
      'EXPLAIN ANALYZE FROM logs',
      'DROP TABLE copied',
    ])
      for (const path of text.startsWith('SELECT') ? [''] : ['', '/describe'])
        expect(await sql('team', text, path)).toEqual({ status: 403, text: expect.stringContaining('selectors') });
    expect(await sql('team', 'FROM names ORDER BY 1')).toEqual(
      await sql('twin', 'SELECT DISTINCT name FROM traces ORDER BY 1'),
    );
    const { text } = await send('team', 'GET', '/api/tables');
    expect(text).toContain('"traces"');
    expect(text).not.toMatch(/copied|"(rows|bytes)":\d/);
    expect((await sql('editor', 'DROP TABLE copied')).status).toBe(403);
  });

  it('filters Flight, its tickets, and Tempo’s gRPC', async () => {
    const query = 'SELECT DISTINCT service_name FROM traces ORDER BY 1';
    const [own, expected] = await Promise.all(
      (['team', 'twin'] as const).map((name) => {
        const client = createSystemClient({ ports: cluster.ports, ...as(name) });
        return client.sql(query).finally(() => client.close());
      }),
    );
    expect(own).toEqual(expected);
    // The selectors of both the ticket and its bearer apply.
    for (const [planner, reader] of [
      ['team', 'admin'],
      ['admin', 'team'],
    ] as const) {
      const { endpoints } = await flight.getFlightInfo(commandDescriptor(Buffer.from(query)), {
        metadata: as(planner),
      });
      const messages = await allOf(flight.doGet(endpoints[0]!.ticket, { metadata: as(reader) }));
      expect(messages.flatMap(({ batch }) => batch?.toArray().map((row) => row.toJSON()) ?? [])).toEqual(expected);
    }
    const search = (name: Name) =>
      searchByStream(
        { address: `127.0.0.1:${cluster.ports.routerHttp}`, tls: false, headers: as(name) },
        '{} with (most_recent=true)',
      );
    const visible = expect.not.stringMatching(/secret|<root/);
    expect(await search('team')).toEqual((await search('twin')).map((name) => (name[0] === '<' ? visible : name)));
  });

  it('lets editors save, and filters targets, cardinality and alerts', async () => {
    const dashboard = JSON.stringify({ dashboard: { title: 'Shop', panels: [] } });
    expect((await send('bank', 'POST', '/api/dashboards/db', dashboard)).status).toBe(403);
    expect((await send('team', 'POST', '/api/dashboards/db', dashboard)).status).toBe(200);
    await connectPrometheus(`http://127.0.0.1:${cluster.ports.otlpHttp}`, '', as('admin')).write(
      ['shop-now', 'secret'].map((namespace) => ({
        labels: { __name__: 'up', namespace, job: namespace },
        samples: [[Date.now() - 60_000, 0]],
      })),
    );
    const rules = [
      { alert: 'Down', expr: 'up == 0' },
      { alert: 'Failing', expr: 'up + on () up' },
    ];
    const group = JSON.stringify({ name: 'targets', interval: '1s', rules });
    expect(await send('editor', 'POST', '/api/rules/all', group)).toMatchObject({ status: 200 });
    await until(
      async () => (await send('admin', 'GET', '/prometheus/api/v1/rules')).text.includes('lastError'),
      'a rule has failed',
      90_000,
    );
    for (const path of current) {
      const route = path.endsWith('/federate') ? `${path}?match[]=up` : path;
      await until(
        async () => (await send('admin', 'GET', route)).text.includes('secret'),
        `${route} has all namespaces`,
        60_000,
      );
      const { text } = await send('team', 'GET', route);
      expect(text).toContain('shop-now');
      expect(text).not.toContain('secret');
    }
  });

  it('filters a tail, and ends it when the selectors change', async () => {
    const push = (line: string) =>
      lokiClient(cluster.ports, as('admin')).push(
        ['secret', 'shop'].map((namespace) => ({
          labels: { namespace, app: 'live' },
          entries: [[BigInt(Date.now()) * 1_000_000n, `${line} ${namespace}`]],
        })),
      );
    await push('before');
    const tail = await lokiClient(cluster.ports, as('team')).tail({ query: '{app="live"}' });
    await push('after');
    await until(async () => tail.lines.includes('after shop'), 'the new line has arrived');
    replaceAccounts(fileOf({ ...accounts, team: { ...accounts.team, selectors: ['{a="b"}'] } }));
    await tail.closed;
    expect(tail.lines).toEqual(['before shop', 'after shop']);
  });

  if (isShort && processes === 'one') return;
  describe('with teams', () => {
    testOwnRules({
      seed,
      ruleFile,
      ports: () => cluster.ports,
      setTeams: (next) => replaceAccounts(fileOf(accounts, next)),
    });
  });
});
