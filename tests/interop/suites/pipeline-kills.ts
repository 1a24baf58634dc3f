// A pipeline gives exactly what one query over its input gives, while every process on its way is killed again and again,
// and while tables are compacted and their snapshots expire. `KILLS=30` makes it longer.
// The short form kills each process once.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ProcessName, startCluster } from '../../system/cluster.ts';
import { pipelineClient, pipelineFile } from '../../system/pipeline-client.ts';
import { until } from '../../system/until.ts';
import type { Suite } from '../suite.ts';

export const name = 'pipeline-kills';

const victims: readonly ProcessName[] = ['runner', 'writer', 'flowctl', 'runner-2', 'querier'];
const parsed = 'SELECT id, seen_at, id % 7 AS kind, amount::BIGINT AS amount';
const file = pipelineFile('kills', {
  sources: [
    { id: 'events', type: 'table', config: { table: 'events', from: 'beginning', arrow: { batch_size: 500 } } },
  ],
  processors: [
    { id: 'parse', type: 'sql', inputs: ['events'], config: { query: `${parsed} FROM input WHERE id % 3 > 0` } },
    {
      id: 'slow',
      type: 'sql',
      inputs: ['parse'],
      config: {
        query: 'FROM input WHERE (SELECT sum(hash(range)) FROM range(300000)) > 0',
        performance: { parallel_conversion: true },
      },
    },
    {
      id: 'totals',
      type: 'rollup',
      inputs: ['slow'],
      config: {
        table: 'totals',
        time: 'seen_at',
        every: '1m',
        by: ['kind'],
        aggregates: { n: 'count(*)', amount: 'sum(amount)' },
      },
    },
  ],
  sinks: [
    { id: 'copy', type: 'table', inputs: ['slow'], config: { table: 'copied' } },
    { id: 'mirror', type: 'table', inputs: ['totals'], config: { table: 'mirror', key: ['window_start', 'kind'] } },
  ],
});

const good = `${parsed} FROM events WHERE id % 3 > 0 AND amount <> 'bad'`;
const totals = `SELECT epoch(date_trunc('minute', seen_at)), kind, count(*), sum(amount) FROM (${good}) GROUP BY ALL`;
const comparisons: Readonly<Record<string, readonly [string, string]>> = {
  copied: ['FROM copied', good],
  totals: ['SELECT epoch(window_start), kind, n, amount FROM totals', totals],
  mirror: ['SELECT epoch(window_start), kind, n, amount FROM mirror', totals],
  letters: [
    "SELECT (row->>'id')::BIGINT FROM dead_letters",
    "SELECT id FROM events WHERE id % 3 > 0 AND amount = 'bad'",
  ],
};

export const run: Suite['run'] = async ({ isShort, log }) => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-kills-'));
  const writer = {
    'commit-interval-ms': 300,
    'maintenance-interval-ms': 1000,
    'all-tables-interval-ms': 1000,
    'compact-files-min': 2,
    'snapshots-min': 1,
    'snapshots-max': 3,
    'delete-grace-ms': 1000,
  };
  const flags = { writer: Object.entries(writer).map(([flag, value]) => `--writer-${flag}=${value}`) };
  const cluster = await startCluster({ dir, ports: 'free', store: 'local', runners: 2, flags });
  const client = pipelineClient(`http://127.0.0.1:${cluster.ports.routerHttp}`);
  const patiently = <T>(ask: () => Promise<T>, isDone: (found: T) => boolean = () => true) =>
    until(
      () => {
        for (const [name, { running, output }] of cluster.processes)
          assert.ok(running, `${name} has ended: ${output.slice(-3000)}`);
        return ask().catch((error: Error) => error.message);
      },
      (found) => typeof found !== 'string' && isDone(found),
      600_000,
    );
  let isWriting = true;
  // Whether a failed statement was stored doesn't matter: the result is compared with the table as it is.
  async function write(): Promise<void> {
    for (let first = 0; isWriting; first += 200, await sleep(500)) {
      const rows = `SELECT range, TIMESTAMP '2026-01-01' + to_seconds(hash(range) % 600), if(range % 1999 = 1, 'bad', (range % 100)::VARCHAR) FROM range(${first}, ${first + 200})`;
      await client.sql(`INSERT INTO events ${rows}`).catch(() => {});
    }
  }
  try {
    await cluster.ready(600_000);
    await patiently(() =>
      client.sql('CREATE TABLE IF NOT EXISTS events (id BIGINT, seen_at TIMESTAMP, amount VARCHAR)'),
    );
    const writing = write();
    await patiently(() => client.json('PUT', 'pipelines/kills', file));
    let round = 1;
    for (let kill = 0; kill < Number(process.env.KILLS ?? victims.length * (isShort ? 1 : 2)); kill++) {
      await patiently(
        () => client.status('kills'),
        (status) => {
          const hasMoved = status.round > round;
          if (hasMoved) ({ round } = status);
          return hasMoved;
        },
      );
      await sleep(Math.random() * 2000);
      const victim = victims[kill % victims.length]!;
      log(`killing ${victim} after round ${round}`);
      await cluster.process(victim).restart();
    }
    isWriting = false;
    await writing;
    for (const [table, [found, expected]] of Object.entries(comparisons)) {
      const differences = `SELECT (SELECT count(*) FROM ((${found}) EXCEPT ALL (${expected}))) AS extra,
        (SELECT count(*) FROM ((${expected}) EXCEPT ALL (${found}))) AS missing, (SELECT count(*) FROM (${expected})) AS expected`;
      const [result] = await patiently(
        () => client.sql(differences),
        ([row]) => row!.missing === 0 || (table === 'copied' && row!.extra !== 0),
      );
      log(`${table}: ${JSON.stringify(result)}`);
      assert.equal((result as Record<string, unknown>).extra, 0);
    }
    const response = await fetch(`http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/events`);
    const { metadata } = (await response.json()) as {
      metadata: { snapshots: unknown[]; 'last-sequence-number': number };
    };
    log(`the input has ${metadata.snapshots.length} of ${metadata['last-sequence-number']} snapshots`);
  } finally {
    isWriting = false;
    await cluster.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  }
};
