// Pipelines in the single process, with the examples of docs/pipelines/guide.md and the presets.
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { presets } from '@signaldb/runner';
import { type Cluster, startCluster } from './cluster.ts';
import { pipelineClient, pipelineFile } from './pipeline-client.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/pipelines/guide.md'), 'utf8');
const blocks = (language: string) =>
  [...page.matchAll(new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``, 'g'))].map(([, text]) => text!);
const [example, exampleTest] = blocks('yaml') as [string, string];
const timeoutMs = 300_000;

const dir = mkdtempSync(join(tmpdir(), 'signaldb-pipelines-'));
let cluster: Cluster;
let url: string;
let client: ReturnType<typeof pipelineClient>;
const as = (token: string) => pipelineClient(url, { authorization: `Bearer ${token}` });
const rowsAre = (sql: string, rows: object[]) =>
  until(
    () => client.sql(sql).catch(String),
    (found) => JSON.stringify(found) === JSON.stringify(rows),
    120_000,
  );

beforeAll(async () => {
  const account = (name: string, tenant: string, write: boolean) => ({
    name,
    sha256: createHash('sha256').update(name).digest('hex'),
    tenants: [tenant],
    write,
  });
  const auth = {
    tokens: [
      account('owner', 'default', true),
      account('reader', 'default', false),
      account('other', 'other', true),
      account('typed', 'typed', true),
    ],
  };
  const flags = { signaldb: ['--writer-commit-interval-ms=100'] };
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, auth, flags });
  await cluster.ready();
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  client = as('owner');
}, timeoutMs);

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
}, timeoutMs);

// This comes first, so that no other pipeline runs queries.
it(
  'describes each source and query once for the check and the start together',
  async () => {
    const other = as('other');
    await other.json('PUT', 'pipelines/span-metrics', presets.get('span-metrics')!.yaml);
    await until(
      () => other.status('span-metrics'),
      ({ round }) => round > 0,
    );
    await other.call('DELETE', 'pipelines/span-metrics');
    const metrics = await (await fetch(`http://127.0.0.1:${cluster.ports.ops.acceptor}/metrics`)).text();
    const counts = metrics.matchAll(/^signaldb_querier_query_seconds_count\{.*kind="step".*\} (\d+)$/gm);
    // The table's columns, two sources and six queries.
    expect(counts.reduce((sum, [, count]) => sum + Number(count), 0)).toBe(9);
  },
  timeoutMs,
);

it(
  'runs the example: late rows, a pause, dead letters and their replay',
  async () => {
    const [setup, letters] = blocks('sql') as [string, string];
    for (const statement of setup.trim().split('\n')) await client.sql(statement);
    const pay = (id: number, time: string, amount: string) =>
      client.sql(`INSERT INTO payments VALUES (${id}, '2026-01-01 ${time}', 1, '41111234', '${amount}')`);
    const totalsAre = (...hours: [number, number][]) =>
      rowsAre(
        'SELECT payments, total::DOUBLE AS total FROM payments_by_hour ORDER BY window_start',
        hours.map(([payments, total]) => ({ payments, total })),
      );
    await pay(1, '10:00', '1.5');
    await pay(2, '11:00', '2');
    await client.start('payments', example);
    await totalsAre([1, 1.5], [1, 2]);

    await client.json('POST', 'pipelines/payments/pause');
    await pay(3, '10:59', '4');
    await pay(4, '11:30', '8 EUR');
    await until(
      () => client.status('payments'),
      ({ state, lagSeconds }) => state === 'paused' && lagSeconds! > 0,
    );
    await client.json('POST', 'pipelines/payments/resume');
    await totalsAre([2, 5.5], [1, 2]);
    expect(await client.sql(letters)).toMatchObject([
      { step: 'clean', reason: expect.stringContaining('8 EUR'), row: expect.stringContaining('"id":4') },
    ]);

    await client.start('payments', example.replace('amount::', "replace(amount, ' EUR', '')::"));
    for (let twice = 0; twice < 2; twice++) await client.json('POST', 'pipelines/payments/replay');
    await totalsAre([2, 5.5], [2, 10]);
    await until(
      () => client.status('payments'),
      ({ deadLetters }) => deadLetters === 0,
    );
    await rowsAre('SELECT count(*) AS n, any_value(card) AS card FROM clean_payments', [{ n: 4, card: '****1234' }]);
  },
  timeoutMs,
);

it(
  'keeps a rollup’s table from other pipelines and other windows',
  async () => {
    const refusalOf = async (file: string) => {
      const response = await client.call('PUT', 'pipelines/second', file.replace('name: payments', 'name: second'));
      expect(response.status).toBe(422);
      return response.text();
    };
    expect(await refusalOf(example)).toContain('writes to payments_by_hour too');
    const sink = example.replace('payments_by_hour', 'other').replace('clean_payments', 'Payments_By_Hour');
    expect(await refusalOf(sink)).toContain('spec.sinks[0].config.table');
    const source = example.replace('payments_by_hour', 'other').replace('table: payments', 'table: payments_by_hour');
    expect(await refusalOf(source)).toContain('would count both');
    const minutes = await client.call('PUT', 'pipelines/payments', example.replace('every: 1h', 'every: 1m'));
    expect(await minutes.text()).toContain('windows of another length');
  },
  timeoutMs,
);

it(
  'upserts rows in the order of their commits, also if some have only nulls in a column',
  async () => {
    await client.sql('CREATE TABLE changes (id INTEGER, note VARCHAR, v INTEGER)');
    const start = (name: string) =>
      client.start(
        name,
        pipelineFile(name, {
          sources: [{ id: 'in', type: 'table', config: { table: 'changes', from: 'beginning' } }],
          sinks: [{ id: 'out', type: 'table', inputs: ['in'], config: { table: name, key: ['id'] } }],
        }),
      );
    await start('singly');
    for (const [v, note] of ['NULL', "'x'", 'NULL'].entries()) {
      await client.sql(`INSERT INTO changes VALUES (1, ${note}, ${v})`);
      await rowsAre('SELECT v FROM singly', [{ v }]);
    }
    await start('together');
    await rowsAre('SELECT v FROM together', [{ v: 2 }]);
  },
  timeoutMs,
);

const tableStep = (id: string, table: string, config: object = {}, input?: string) => ({
  ...{ id, type: 'table', config: { table, ...(!input && { from: 'beginning' }), ...config } },
  ...(input && { inputs: [input] }),
});
const copy = (name: string, from: string, to: string, config: object = {}) =>
  pipelineFile(name, { sources: [tableStep('in', from)], sinks: [tableStep('out', to, config, 'in')] });
const rollup = (name: string, from: string, config: object, source = 'in') =>
  pipelineFile(name, {
    sources: [tableStep(source, from)],
    processors: [
      {
        id: 'sums',
        type: 'rollup',
        inputs: [source],
        config: { table: name, every: '1000d', aggregates: { n: 'count(*)' }, ...config },
      },
    ],
  });

async function rejectionOf(name: string, file: string): Promise<string> {
  const response = await client.call('PUT', `pipelines/${name}`, file);
  expect(response.status).toBe(422);
  return response.text();
}

it(
  'rejects what would count rows twice',
  async () => {
    await client.sql(`CREATE TABLE visits AS SELECT TIMESTAMP '2026-01-01' AS seen, 1 AS id`);
    await client.sql('CREATE TABLE keyed (id INTEGER PRIMARY KEY, seen TIMESTAMP)');
    const counts = (source?: string) => rollup('counts', 'visits', { time: 'seen' }, source);
    expect(await rejectionOf('counts', rollup('counts', 'keyed', { time: 'seen' }))).toContain('would count both');

    await client.start('counts', counts());
    await client.start('first', copy('first', 'visits', 'visits_b'));
    await rowsAre('SELECT n FROM counts', [{ n: 1 }]);
    await rowsAre('SELECT id FROM visits_b', [{ id: 1 }]);
    await client.start('counts', counts());
    expect(await rejectionOf('counts', counts('renamed'))).toContain('would count twice');
    expect(await (await client.call('POST', 'pipelines/counts/reset')).text()).toContain('would count twice');
    await client.json('DELETE', 'pipelines/counts');
    expect(await rejectionOf('counts', counts())).toContain('drop the table');
    await client.sql('DROP TABLE counts');
    await client.start('counts', counts());

    await client.sql('CREATE TABLE filled AS FROM visits');
    for (const table of ['visits_b', 'filled'])
      expect(await rejectionOf('again', copy('again', 'visits', table))).toContain('would count twice');
    await client.start('again', copy('again', 'visits', 'filled', { allow_duplicates: true }));
    await client.sql(`CREATE TABLE unrelated AS SELECT TIMESTAMP '2025-01-01' AS seen, 2 AS id`);
    await client.start('second', copy('second', 'visits_b', 'unrelated'));
    expect(await rejectionOf('third', copy('third', 'unrelated', 'Visits'))).toContain(
      'in a circle: unrelated → visits',
    );
    await rowsAre('SELECT n FROM counts', [{ n: 1 }]);
    for (const name of ['counts', 'again', 'first', 'second']) await client.json('DELETE', `pipelines/${name}`);

    await client.sql('DROP TABLE visits');
    await client.sql('CREATE TABLE visits AS FROM visits_b');
    expect(await rejectionOf('counts', counts())).toContain('would count twice');
  },
  timeoutMs,
);

it(
  'keeps the strings of one source when another has numbers in the same round',
  async () => {
    await client.sql(`CREATE TABLE named AS SELECT 'abc' AS id`);
    await client.sql('CREATE TABLE numbered AS SELECT 5 AS id');
    const inputs = ['named', 'numbered'];
    const spec = {
      sources: inputs.map((table) => ({ id: table, type: 'table', config: { table, from: 'beginning' } })),
      sinks: [{ id: 'store', type: 'table', inputs, config: { table: 'all_ids' } }],
    };
    await client.start('ids', JSON.stringify({ metadata: { name: 'ids' }, spec }));
    await rowsAre('FROM all_ids ORDER BY id', [{ id: '5' }, { id: 'abc' }]);
    await client.json('DELETE', 'pipelines/ids');
  },
  timeoutMs,
);

it(
  'shows structs as JSON once their column gets strings',
  async () => {
    await client.sql(`CREATE TABLE structs AS SELECT {'code': 1} AS x`);
    await client.sql(`CREATE TABLE messages AS SELECT 'timeout' AS x`);
    await client.start('structs', copy('structs', 'structs', 'failures'));
    await rowsAre('FROM failures', [{ x: { code: 1 } }]);
    await client.start('messages', copy('messages', 'messages', 'failures'));
    await rowsAre('FROM failures ORDER BY x', [{ x: 'timeout' }, { x: '{"code":1}' }]);
    for (const name of ['structs', 'messages']) await client.json('DELETE', `pipelines/${name}`);
  },
  timeoutMs,
);

it(
  'stores numbers as strings in a column that has strings, also within lists',
  async () => {
    await client.sql(`CREATE TABLE words AS SELECT 'a' AS x, ['a'] AS l`);
    await client.sql('CREATE TABLE numbers AS SELECT 1 AS x, [1] AS l');
    await client.start('words', copy('words', 'words', 'both_kinds'));
    await rowsAre('SELECT x FROM both_kinds', [{ x: 'a' }]);
    await client.start('numbers', copy('numbers', 'numbers', 'both_kinds'));
    await rowsAre(
      'FROM both_kinds ORDER BY x',
      ['1', 'a'].map((x) => ({ x, l: [x] })),
    );
  },
  timeoutMs,
);

it(
  'follows an attribute from integers to doubles, through a view, a copy and a rollup by it',
  async () => {
    const send = async (...values: (object | undefined)[]) => {
      const logRecords = values.map((value) => ({ attributes: value ? [{ key: 'total', value }] : [] }));
      const response = await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/logs`, {
        method: 'POST',
        headers: { authorization: 'Bearer typed', 'content-type': 'application/json' },
        body: JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }),
      });
      expect(response.status).toBe(200);
    };
    client = as('typed');
    try {
      await send({ intValue: 10 }, undefined);
      const aggregates = { n: 'count(*)', total: 'sum("log.total")' };
      await client.start('totals', rollup('totals', 'log_lines', { time: 'time', by: ['log.total'], aggregates }));
      const renamed = {
        id: 'name',
        type: 'sql',
        inputs: ['in'],
        config: { query: 'SELECT "log.total" AS x, 1 AS y FROM input' },
      };
      const steps = {
        sources: [tableStep('in', 'logs')],
        processors: [renamed],
        sinks: [tableStep('out', 'copied', {}, 'name')],
      };
      await client.start('copied', pipelineFile('copied', steps));
      await rowsAre('SELECT x FROM copied ORDER BY x', [{ x: 10 }, { x: null }]);
      await client.start('twice', copy('twice', 'copied', 'twice'));
      await rowsAre('SELECT sum(n) AS n FROM totals', [{ n: 2 }]);
      await rowsAre('SELECT count(*) AS n FROM twice', [{ n: 2 }]);

      await send({ doubleValue: 19.5 }, { intValue: 10 }, undefined);
      await rowsAre('SELECT "log.total" AS x, n, total FROM totals ORDER BY x', [
        { x: 10, n: 2, total: 20 },
        { x: 19.5, n: 1, total: 19.5 },
        { x: null, n: 2, total: null },
      ]);
      await rowsAre('SELECT count(*) AS n FROM twice', [{ n: 5 }]);
      await client.sql('INSERT INTO twice VALUES (0.5, 1)');
      await rowsAre(
        'FROM twice WHERE x > 0 ORDER BY x',
        [0.5, 10, 10, 19.5].map((x) => ({ x, y: 1 })),
      );
    } finally {
      client = as('owner');
    }
  },
  timeoutMs,
);

it(
  'keeps a pipeline within its tenant, its permissions and the sandbox',
  async () => {
    const statusOf = async (token: string, method: string, path: string) => (await as(token).call(method, path)).status;
    expect(await statusOf('reader', 'GET', 'pipelines/payments')).toBe(200);
    expect(await statusOf('reader', 'GET', 'pipelines/payments/file')).toBe(403);
    expect(await statusOf('reader', 'POST', 'pipelines/payments/pause')).toBe(403);
    expect(await statusOf('other', 'GET', 'pipelines/payments')).toBe(404);
    expect(await statusOf('nobody', 'GET', 'pipelines')).toBe(401);
    const refusal = async (config: object) => {
      const file = pipelineFile('spy', {
        sources: [{ id: 'in', type: 'table', config: { table: 'logs' } }],
        processors: [{ id: 'query', type: 'sql', inputs: ['in'], config }],
        sinks: [{ id: 'out', type: 'table', inputs: ['query'], config: { table: 'found' } }],
      });
      const response = await as('other').call('PUT', 'pipelines/spy', file);
      expect(response.status).toBe(422);
      return response.text();
    };
    expect(await refusal({ query: 'FROM payments' })).toContain('there is no table payments');
    expect(await refusal({ query: `FROM read_text('${join(dir, 'auth.json')}')` })).toContain(
      'read_text is not available',
    );
    expect(
      await refusal({ query: 'FROM input', output_schemas: [{ event_type: 'a', schema_file: 'auth.json' }] }),
    ).toContain('runner.allow');
    expect(await as('other').json('GET', 'pipelines')).toEqual({ pipelines: [] });
  },
  timeoutMs,
);

it(
  'derives tables and metrics with the presets',
  async () => {
    const start = BigInt(Date.now() - 60_000) * 1_000_000n;
    const span = (trace: string, id: string, parent: string, kind: number, more = {}) => ({
      ...{ traceId: trace.repeat(32), spanId: id.repeat(16), parentSpanId: parent.repeat(16), name: 'GET /', kind },
      ...{ startTimeUnixNano: String(start), endTimeUnixNano: String(start + 50_000_000n), ...more },
    });
    const send = async (signal: string, body: object) => {
      const headers = { authorization: 'Bearer owner', 'content-type': 'application/json' };
      const response = await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/${signal}`, {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
      });
      expect(response.status).toBe(200);
    };
    const of = (service: string, ...spans: object[]) => ({
      resource: { attributes: [{ key: 'service.name', value: { stringValue: service } }] },
      scopeSpans: [{ spans }],
    });
    for (const name of ['keep-traces', 'parse-logs', 'span-metrics'])
      await client.start(name, presets.get(name)!.yaml.replace('delay: 15s', 'delay: 0'));
    await send('traces', {
      resourceSpans: [
        of('shop', span('a', '1', '', 2), span('a', '2', '1', 3), span('b', '4', '', 2)),
        of(
          'till',
          span('c', '5', '', 3, {
            endTimeUnixNano: String(start + 70_000_000n),
            attributes: [{ key: 'server.service.name', value: { stringValue: 'bank' } }],
          }),
        ),
        of('stock', span('a', '3', '2', 2, { status: { code: 2 } })),
      ],
    });
    const bodies = [
      '{"level": "INFO", "msg": "paid", "status": 200}',
      String.raw`note="a level=debug" path= level=warn msg="\"x y\" not found in C:\\" status=404`,
      'plain',
    ];
    await send('logs', {
      resourceLogs: [{ scopeLogs: [{ logRecords: bodies.map((stringValue) => ({ body: { stringValue } })) }] }],
    });

    const file = join(dir, 'pipeline.yaml');
    await runSignaldb('init', '--output', file);
    expect(await runSignaldb('run', file, '--url', url, '--token', 'owner')).toMatch(/requests +running/);
    await rowsAre(
      'SELECT service_name, requests, errors, duration_ms_avg::INTEGER AS ms FROM requests_by_minute ORDER BY 1',
      [
        { service_name: 'shop', requests: 2, errors: 0, ms: 50 },
        { service_name: 'stock', requests: 1, errors: 1, ms: 50 },
        { service_name: 'till', requests: 1, errors: 0, ms: 70 },
      ],
    );
    await rowsAre('SELECT left(trace_id, 1) AS trace, count(*) AS spans FROM kept_traces GROUP BY 1', [
      { trace: 'a', spans: 3 },
    ]);
    await rowsAre('SELECT level, message, status FROM parsed_logs ORDER BY status', [
      { level: 'info', message: 'paid', status: 200 },
      { level: 'warn', message: '"x y" not found in C:\\', status: 404 },
      { level: null, message: 'plain', status: null },
    ]);
    const valueIs = (query: string, value: string) =>
      until(
        async () =>
          (
            await fetch(`${url}/prometheus/api/v1/query?${new URLSearchParams({ query })}`, {
              headers: { authorization: 'Bearer owner' },
            })
          ).text(),
        (text) => text.includes(`,"${value}"]`),
      );
    await valueIs('sum(increase(traces_spanmetrics_calls_total{span_kind="SPAN_KIND_SERVER"}[10m]))', '3');
    await valueIs('sum(increase(traces_spanmetrics_latency_bucket{le="0.064"}[10m]))', '4');
    await valueIs('increase(traces_service_graph_request_total{client="till", server="bank"}[10m])', '1');
    await valueIs('increase(traces_service_graph_request_failed_total{client="shop", server="stock"}[10m])', '1');
    await valueIs(
      'increase(traces_service_graph_request_server_seconds_count{client="user", connection_type="virtual_node"}[10m])',
      '2',
    );
  },
  timeoutMs,
);

it(
  'tests the example with its sample rows',
  async () => {
    writeFileSync(join(dir, 'example.yaml'), example);
    writeFileSync(join(dir, 'example.test.yaml'), exampleTest.replace('total: 19.75', 'total: 19.76'));
    await expect(runSignaldb('test', join(dir, 'example.yaml'))).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringMatching(
        /ok +dead_letters.*\nok +store: 2 rows\nFAIL totals: 1 row\n +missing: .*19.76.*\n +unexpected: .*19.75/,
      ),
    });
  },
  timeoutMs,
);
