// What a flood leaves behind: drop rules, records of the WAL without their dropped rows, and retired columns.
import assert from 'node:assert/strict';
import { createRestCatalogClient, currentSchema, retiredColumns, type TableMetadata } from '@signaldb/iceberg';
import { ruleClient } from '../../system/rule-client.ts';
import { firstAnswer, until } from '../../system/until.ts';
import { repository } from './checkout.ts';
import { type Ports, withServer } from './server.ts';
import { sendSignals } from './signals.ts';

const retiringFlags = [
  '--writer-retention=*=3d',
  '--writer-commit-interval-ms=200',
  '--writer-maintenance-interval-ms=500',
  '--writer-snapshot-age-ms-max=1s',
];
/** With two others, they take all of a table's columns for attributes. */
const items = Object.fromEntries(Array.from({ length: 198 }, (_, i) => [`item.${i}`, 'x']));

const clientOf = (port: number) => ruleClient(`http://127.0.0.1:${port}`, { 'content-type': 'application/json' });
const rulesOf = async (ports: Ports): Promise<{ id: string; signal: string }[]> =>
  (await clientOf(ports.tempo).json('GET', '/api/drop-rules')).rules;
const rowsOf = async (ports: Ports, sql: string): Promise<object[]> =>
  (await clientOf(ports.tempo).json('POST', '/api/sql', { sql })).rows;

/** Lets a release store these formats in `dataDir`, and checks that this code continues them. */
export async function upgradeAfterFlood(checkout: string, dataDir: string): Promise<void> {
  const args = [`--data-dir=${dataDir}`];
  const stored = await withServer(checkout, [...args, ...retiringFlags], 'SIGKILL', async (ports) => {
    const statusLines = await retireColumns(ports);
    const rules = await storeDropRules(ports);
    await sendSignals(ports.otlp, 'default', 'a');
    return { statusLines, rules, retired: retiredColumns(await logsTable(ports)) };
  });
  assert.equal(stored.rules.length, 3);
  assert.ok(stored.retired.has('log.item.7'));

  await withServer(repository, args, 'SIGKILL', async (ports) => {
    assert.deepEqual(await rulesOf(ports), stored.rules);
    await sendSignals(ports.otlp, 'default', 'b');
    const rounds = `SELECT 'logs' AS signal, body AS round FROM logs WHERE service_name = 'shop'
      UNION ALL SELECT 'metrics', name FROM metrics_gauge UNION ALL SELECT 'traces', name FROM traces ORDER BY ALL`;
    const kept = ['a', 'b'].map((round) => ({ signal: 'traces', round }));
    assert.deepEqual(await rowsOf(ports, rounds), kept, 'only the rule that has ended drops nothing');

    assert.deepEqual(retiredColumns(await logsTable(ports)), stored.retired);
    await sendLine(ports, 0, { status: 500 });
    const counts = `SELECT count("log.zone")::INT AS zones, count("log.item.7")::INT AS items,
      sum("log.status" / 500)::INT AS statuses FROM logs`;
    assert.deepEqual(await rowsOf(ports, counts), [{ zones: 1, items: 0, statuses: stored.statusLines + 1 }]);
  });
}

async function sendLine({ otlp }: Ports, daysAgo: number, values: Record<string, string | number>): Promise<void> {
  const attributes = Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === 'string' ? { stringValue: value } : { intValue: value },
  }));
  const logRecords = [{ timeUnixNano: `${Date.now() - daysAgo * 86_400_000}000000`, attributes }];
  await clientOf(otlp).json('POST', '/v1/logs', {
    resourceLogs: [{ scopeLogs: [{ logRecords }] }],
  });
}

async function logsTable({ catalog }: Ports): Promise<TableMetadata> {
  return (await createRestCatalogClient({ uri: `http://127.0.0.1:${catalog}` }).loadTable('default', 'logs')).metadata;
}

/** Lets the columns of an expired line retire, so that `status` changes its type. Returns how many lines have the new one. */
async function retireColumns(ports: Ports): Promise<number> {
  const typeOf = async (column: string) =>
    currentSchema(await firstAnswer(() => logsTable(ports))).fields.find(({ name }) => name === column)?.type;
  await sendLine(ports, 0, { zone: 'north' });
  await until(() => typeOf('log.zone'), Boolean);
  await sendLine(ports, 10, { status: '200', ...items });
  await until(() => typeOf('log.status'), Boolean);
  let lines = 0;
  async function sendStatus(): Promise<unknown> {
    await sendLine(ports, 0, { status: 500, provider: 'card' });
    lines++;
    return typeOf('log.status');
  }
  await until(sendStatus, (type) => type === 'long', 120_000);
  return lines;
}

/** Stores a rule for each signal of `sendSignals`, and ends that of spans. Returns the rules as they are listed. */
async function storeDropRules(ports: Ports): Promise<object[]> {
  const { call, json } = clientOf(ports.tempo);
  const add = (signal: string) =>
    json('POST', '/api/drop-rules', { signal, selector: '{service_name="shop"}', comment: `too many ${signal}` });
  await add('logs');
  await add('metrics');
  await add('traces');
  const { id } = (await rulesOf(ports)).find(({ signal }) => signal === 'traces')!;
  assert.ok((await call('DELETE', `/api/drop-rules/${id}`)).status < 300);
  return rulesOf(ports);
}
