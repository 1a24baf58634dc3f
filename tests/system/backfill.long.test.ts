// A pipeline can be corrected: backfills, rejected changes, and windows that follow the calendar.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from './cluster.ts';
import { pipelineClient, pipelineFile, type SeenPipeline } from './pipeline-client.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const timeoutMs = 180_000;
const dir = mkdtempSync(join(tmpdir(), 'signaldb-backfill-'));
let cluster: Cluster;
let url: string;
let client: ReturnType<typeof pipelineClient>;

beforeAll(async () => {
  const flags = { signaldb: ['--writer-commit-interval-ms=100', '--runner-allow=files'] };
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', flags });
  await cluster.ready();
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  client = pipelineClient(url);
}, timeoutMs);
afterAll(async () => {
  await cluster?.stop();
  rmSync(dir, { recursive: true, force: true });
}, timeoutMs);

const statusIs = (name: string, isWanted: (status: SeenPipeline) => boolean | undefined) =>
  until(
    () => client.json<SeenPipeline>('GET', `pipelines/${name}`).catch(() => undefined),
    (status) => (status && isWanted(status)) === true,
    120_000,
  );
const becomeEqual = (a: string, b: string) =>
  until(
    () => client.sql(`((${a}) EXCEPT ALL (${b})) UNION ALL ((${b}) EXCEPT ALL (${a})) LIMIT 5`).catch(String),
    (rows) => rows.length === 0,
    60_000,
  );
const source = (table: string, from = 'beginning') => [{ id: 'in', type: 'table', config: { table, from } }];
const step = (id: string, type: string, input: string, config: object) => ({ id, type, inputs: [input], config });

it(
  'replaces a time of all tables exactly once, while rows arrive and the process is killed',
  async () => {
    const sales = (from: number, to: number) =>
      `SELECT i AS id, TIMESTAMPTZ '2026-01-01' + INTERVAL (i * 7 % 240) HOUR AS sold, i % 5 AS shop FROM range(${from}, ${to}) t(i)`;
    const file = (query: string) =>
      pipelineFile('sales', {
        sources: source('sales'),
        processors: [
          step('net', 'sql', 'in', { query }),
          step('days', 'rollup', 'net', {
            table: 'days',
            time: 'sold',
            every: '1d',
            by: ['shop'],
            aggregates: { total: 'sum(net)' },
          }),
        ],
        sinks: [
          step('all', 'table', 'net', { table: 'appended', time: 'sold' }),
          step('keyed', 'table', 'net', { table: 'keyed', time: 'sold', key: ['id'] }),
        ],
      });
    await client.sql(`CREATE TABLE sales AS ${sales(0, 3000)}`);
    await client.start('sales', file('SELECT *, id AS net FROM input'));
    await becomeEqual('SELECT id FROM appended', 'SELECT id FROM sales');
    await becomeEqual('SELECT sum(total)::BIGINT FROM days', 'SELECT sum(id)::BIGINT FROM sales');

    // The correction leaves out one shop, and all of one day.
    const kept = "shop <> 4 AND sold::DATE <> '2026-01-05'";
    await client.start('sales', file(`SELECT *, 2 * id AS net FROM input WHERE ${kept}`));
    await client.json('POST', 'pipelines/sales/backfill?from=2026-01-03T05:00:00Z&to=2026-01-08T23:00:00Z');
    for (const [i, day] of ['2026-01-04', '2026-01-06'].entries()) {
      await client.sql(`INSERT INTO sales ${sales(3000 + 100 * i, 3100 + 100 * i)}`);
      await statusIs('sales', ({ backfill }) => backfill && backfill.doneMs >= Date.parse(day));
      await cluster.process('signaldb').kill('SIGKILL');
      cluster.process('signaldb').start();
      await cluster.ready();
    }
    await statusIs('sales', ({ backfill }) => backfill?.doneMs === Date.parse('2026-01-09'));

    const isNew = "(id >= 3000 OR sold >= '2026-01-03' AND sold < '2026-01-09')";
    const expected = `SELECT *, id * if(${isNew}, 2, 1) AS net FROM sales WHERE NOT ${isNew} OR ${kept}`;
    async function check(): Promise<void> {
      for (const table of ['appended', 'keyed']) await becomeEqual(`FROM ${table}`, expected);
      await becomeEqual(
        'SELECT window_start::DATE, shop, total::BIGINT FROM days',
        `SELECT sold::DATE, shop, sum(net)::BIGINT FROM (${expected}) GROUP BY ALL`,
      );
    }
    await check();
    const again = await runSignaldb(
      'pipelines',
      'backfill',
      'sales',
      '--from=2026-01-04',
      '--to=2026-01-05',
      `--url=${url}`,
    );
    expect(again).toContain('Backfill from 2026-01-04T00:00:00Z to 2026-01-05T00:00:00Z: 100 %.');
    await check();

    await client.start('sales', file('SELECT id, sold + INTERVAL 2 DAY AS sold, shop, id AS net FROM input'));
    await client.json('POST', 'pipelines/sales/backfill?from=2026-01-03T00:00:00Z&to=2026-01-04T00:00:00Z');
    await statusIs(
      'sales',
      ({ state, backfill }) => state === 'running' && backfill?.error.includes('a row with another'),
    );
    await check();
    await client.sql(
      "ALTER TABLE sales SET TBLPROPERTIES ('signaldb.retention-column' = 'sold', 'signaldb.retention' = '1d')",
    );
    await expect(
      client.json('POST', 'pipelines/sales/backfill?from=2026-01-03T00:00:00Z&to=2026-01-04T00:00:00Z'),
    ).rejects.toThrow(/may have expired|have no rows/);
    await client.json('DELETE', 'pipelines/sales');
  },
  timeoutMs,
);

it('replaces the last microsecond of its range, and keeps the one before the range', async () => {
  const times = "TIMESTAMPTZ '2026-01-01 23:59:59.999999Z' + INTERVAL (i) DAY";
  await client.sql(`CREATE TABLE edges AS SELECT i AS id, ${times} AS seen FROM range(3) t(i)`);
  const file = (version: number) =>
    pipelineFile('edges', {
      sources: source('edges'),
      processors: [step('mark', 'sql', 'in', { query: `SELECT *, ${version} AS version FROM input` })],
      sinks: [step('out', 'table', 'mark', { table: 'marked', time: 'seen' })],
    });
  await client.start('edges', file(1));
  await becomeEqual('SELECT id FROM marked', 'SELECT id FROM edges');
  await client.start('edges', file(2));
  await client.json('POST', 'pipelines/edges/backfill?from=2026-01-02T00:00:00Z&to=2026-01-03T00:00:00Z');
  await statusIs('edges', ({ backfill }) => backfill?.doneMs === Date.parse('2026-01-03'));
  const rows = await client.sql('SELECT id::INT AS id, version FROM marked ORDER BY ALL');
  expect(rows).toEqual([1, 2, 1].map((version, id) => ({ id, version })));
  await client.json('DELETE', 'pipelines/edges');
});

it(
  'rejects a file that breaks its rule, and stops at a renamed column',
  async () => {
    await client.sql("CREATE TABLE orders AS SELECT 1 AS id, 'ada' AS customer");
    const arrow = { schema_evolution: 'backward' };
    const file = (query: string, ofStep: object, ofSink: object) =>
      pipelineFile('orders', {
        sources: source('orders'),
        processors: [step('pick', 'sql', 'in', { query, ...ofStep })],
        sinks: [step('out', 'table', 'pick', { table: 'copies', ...ofSink })],
      });
    await client.start('orders', file('FROM input', { arrow }, { arrow }));
    await becomeEqual('FROM copies', 'FROM orders');
    const { runId } = (await statusIs('orders', ({ state }) => state === 'running'))!;
    for (const rules of [
      [{ arrow }, {}],
      [{}, { arrow }],
    ] as const)
      await expect(
        client.start('orders', file('SELECT id, 1 AS customer FROM input', rules[0], rules[1])),
      ).rejects.toThrow(/422.*has changed/);
    await statusIs('orders', (status) => status.state === 'running' && status.runId === runId);

    await client.start('orders', file('FROM input', {}, {}));
    await client.sql('ALTER TABLE orders RENAME COLUMN customer TO buyer');
    await client.sql("INSERT INTO orders VALUES (2, 'max')");
    await statusIs('orders', ({ state, error }) => state === 'failed' && error.includes('was renamed to "buyer"'));
    await client.sql('ALTER TABLE copies RENAME COLUMN customer TO buyer');
    await client.json('POST', 'pipelines/orders/resume');
    await becomeEqual('FROM copies', 'FROM orders');
  },
  timeoutMs,
);

it(
  'rejects a query that breaks its rule after a step that a check can’t open',
  async () => {
    const path = join(dir, 'visits.csv');
    writeFileSync(path, 'id,page\n1,home\n');
    const file = (query: string) =>
      pipelineFile('visits', {
        sources: [{ id: 'in', type: 'file', config: { path, watch: true } }],
        processors: [step('pick', 'sql', 'in', { query, arrow: { schema_evolution: 'backward' } })],
        sinks: [step('out', 'table', 'pick', { table: 'visits' })],
      });
    await client.start('visits', file('SELECT id, page FROM input'));
    await becomeEqual('FROM visits', "SELECT 1, 'home'");
    await expect(client.start('visits', file('SELECT id, id AS page FROM input'))).rejects.toThrow(/422.*has changed/);
    await client.start('visits', file('SELECT id, page, later_column FROM input'));
    await client.json('DELETE', 'pipelines/visits');
  },
  timeoutMs,
);

it(
  'has the weeks, months and days of the calendar, and doesn’t mix them with earlier windows',
  async () => {
    await client.sql(
      "CREATE TABLE ticks AS SELECT TIMESTAMPTZ '2026-02-20' + INTERVAL (i * 5) HOUR AS tick FROM range(250) t(i)",
    );
    const rollup = (table: string, every: string, zone?: string) =>
      step(table, 'rollup', 'in', { table, time: 'tick', every, time_zone: zone, aggregates: { n: 'count(*)' } });
    const windows = [
      ['week', '1w', undefined],
      ['month', '1mo', 'America/New_York'],
      ['day', '1d', 'Europe/Berlin'],
    ] as const;
    const processors = windows.map(([unit, every, zone]) => rollup(`by_${unit}`, every, zone));
    await client.start('ticks', pipelineFile('ticks', { sources: source('ticks'), processors }));
    for (const [unit, , zone = 'UTC'] of windows)
      await becomeEqual(
        `SELECT window_start, n FROM by_${unit}`,
        `SELECT date_trunc('${unit}', tick AT TIME ZONE '${zone}')::TIMESTAMP AT TIME ZONE '${zone}', count(*) FROM ticks GROUP BY ALL`,
      );
    await client.sql('CREATE TABLE thursdays (window_start TIMESTAMPTZ PRIMARY KEY, n BIGINT)');
    await client.sql("INSERT INTO thursdays VALUES ('2026-01-01', 1)");
    const old = pipelineFile('old', { sources: source('ticks', 'now'), processors: [rollup('thursdays', '1w')] });
    await expect(client.start('old', old)).rejects.toThrow(/weeks begin on Monday/);
  },
  timeoutMs,
);
