import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createRestCatalogClient, currentSnapshot, type LoadTableResult } from '@signaldb/iceberg';
import { makeTraceRequests } from '../../../../bench/spans.ts';
import { createSystemClient, type SystemClient } from '../../../system/client.ts';
import { type Cluster, startCluster } from '../../../system/cluster.ts';
import { firstAnswer, until } from '../../../system/until.ts';

/** The output of a Python script. */
export type RunPython = (script: string, ...args: (string | number)[]) => Promise<Record<string, unknown>>;

interface Facts {
  readonly rows: number;
  readonly sum: number;
  readonly values: readonly number[];
  readonly duckdb: { readonly rows: number; readonly sum: number; readonly values: readonly number[] };
}

/** A numeric column of each table that is written here, so that values can be compared and not only counted. */
export const tables = { traces: 'duration_ns', logs: 'severity_number', metrics_gauge: 'value', metrics_sum: 'value' };

/**
 * Reads the tables of a running SignalDB from their metadata files. The rows and values have to be the same as over
 * Flight SQL.
 */
export async function checkSignalTables(folder: string, python: RunPython): Promise<void> {
  const dir = join(folder, 'system');
  // Other engines could not delete rows of files that a compaction has just replaced.
  const flags = { signaldb: ['--writer-maintenance-interval-ms', '0'] };
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, store: 'local', flags });
  const user = createSystemClient({ ports: cluster.ports });
  try {
    await cluster.ready();
    await sendSignals(cluster);
    const locations: Record<string, [string, string]> = {};
    const wanted: Record<string, { rows: number; sum: number }> = {};
    for (const [table, column] of Object.entries(tables)) {
      const [row] = await user.sql(`SELECT count(*) AS n, sum(${column})::DOUBLE AS s FROM ${table}`);
      wanted[table] = { rows: Number(row!.n), sum: Number(row!.s) };
      const loaded = await whenCommitted(cluster, table, wanted[table].rows);
      locations[table] = [loaded['metadata-location']!, column];
    }
    const seen = (await python('read_signals', JSON.stringify(locations))) as Record<string, Facts>;
    for (const [table, facts] of Object.entries(seen)) {
      assert.ok(wanted[table]!.rows > 0, `${table} is empty`);
      assert.deepEqual({ rows: facts.rows, sum: facts.sum }, wanted[table], table);
      assert.deepEqual(facts.duckdb, { ...wanted[table]!, values: facts.values }, `${table} by DuckDB`);
    }
    await checkDeletedSpans(cluster, user, python);
  } finally {
    await user.close();
    await cluster.stop();
  }
}

/** No answer may contain spans that another engine has deleted. */
async function checkDeletedSpans(cluster: Cluster, user: SystemClient, python: RunPython): Promise<void> {
  const common = 'SELECT name, min(trace_id) AS trace FROM traces GROUP BY name ORDER BY count(*) DESC, name LIMIT 2';
  const gone = (await user.sql(common)).map(({ name, trace }) => ({ name: String(name), trace: String(trace) }));
  const uri = `http://127.0.0.1:${cluster.ports.flowctlHttp}`;
  const { left } = await python('delete_spans', uri, ...gone.map(({ name }) => name));
  const [row] = await user.sql('SELECT count(*) AS n FROM traces');
  assert.equal(Number(row!.n), left);
  const now = Math.floor(Date.now() / 1000);
  for (const { name, trace } of gone) {
    const query = encodeURIComponent(`{ name = ${JSON.stringify(name)} }`);
    const found = await user.tempo(`/api/search?q=${query}&start=${now - 86_400}&end=${now + 3600}`);
    assert.deepEqual([found.status, found.body.traces], [200, []], name);
    const { status, body } = await user.tempo(`/api/traces/${trace}`);
    const isGone = !JSON.stringify(body).includes(`"name":${JSON.stringify(name)}`);
    assert.ok(status === 404 || (status === 200 && isGone), `trace ${trace} has ${name}`);
  }
}

export async function whenCommitted(
  cluster: Cluster,
  table: string,
  rows: number,
  headers: Headers = {},
): Promise<LoadTableResult> {
  const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}`, headers });
  return until(
    () => firstAnswer(() => catalog.loadTable('default', table)),
    ({ metadata }) => Number(currentSnapshot(metadata)?.summary['total-records'] ?? 0) >= rows,
    60_000,
  );
}

export type Headers = Readonly<Record<string, string>>;

/** Sends 2,000 spans, 500 log records and 1,000 data points. Resolves when they are acknowledged. */
export async function sendSignals(cluster: Cluster, headers: Headers = {}, nowMs = Date.now()): Promise<void> {
  const post = async (signal: string, type: string, body: string | Uint8Array<ArrayBuffer>) => {
    const url = `http://127.0.0.1:${cluster.ports.otlpHttp}/v1/${signal}`;
    const response = await fetch(url, { method: 'POST', headers: { ...headers, 'content-type': type }, body });
    assert.equal(response.status, 200, `${url}: ${await response.text()}`);
  };
  const nowNs = BigInt(nowMs) * 1_000_000n;
  const bodies = makeTraceRequests({
    seed: Math.floor(nowMs / 3_600_000),
    requests: 8,
    spansPerRequest: 250,
    startTimeNs: nowNs - 7_200_000_000_000n,
    spansPerSecond: 0.3,
  });
  for (const body of bodies) await post('traces', 'application/x-protobuf', new Uint8Array(body));
  await post('logs', 'application/json', JSON.stringify(logs(nowNs)));
  await post('metrics', 'application/json', JSON.stringify(metrics(nowNs)));
}

const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'reader' } }] };
const numbers = Array.from({ length: 500 }, (_, i) => i);

function logs(nowNs: bigint): unknown {
  const logRecords = numbers.map((i) => ({
    timeUnixNano: String(nowNs + BigInt(i)),
    severityNumber: (i % 24) + 1,
    body:
      i % 3 === 0
        ? { kvlistValue: { values: [{ key: 'i', value: { intValue: String(i) } }] } }
        : { stringValue: `line ${i} ☃` },
    attributes: [
      { key: 'n', value: { intValue: String(i) } },
      { key: 'tags', value: { arrayValue: { values: [{ stringValue: 'a' }] } } },
    ],
  }));
  return { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] };
}

function metrics(nowNs: bigint): unknown {
  const dataPoints = numbers.map((i) => ({
    timeUnixNano: String(nowNs + BigInt(i)),
    asDouble: i / 8,
    attributes: [{ key: 'core', value: { intValue: String(i % 4) } }],
    exemplars: i % 10 === 0 ? [{ timeUnixNano: String(nowNs), asDouble: 1.5 }] : [],
  }));
  const sum = { name: 'requests', sum: { aggregationTemporality: 2, isMonotonic: true, dataPoints } };
  return {
    resourceMetrics: [{ resource, scopeMetrics: [{ metrics: [{ name: 'load', gauge: { dataPoints } }, sum] }] }],
  };
}
