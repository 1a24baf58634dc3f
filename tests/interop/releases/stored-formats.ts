// A dashboard, and the side files that maintenance builds: a series index, a summary of logs, and an imported file's stamp.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createRestCatalogClient, planFiles, replaceFiles } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { lokiClient } from '../../system/loki-client.ts';
import { connectPrometheus } from '../../system/prometheus-client.ts';
import { ruleClient } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import { operatorHeaders } from './server.ts';

type Ports = Readonly<Record<'otlp' | 'tempo' | 'catalog', number>>;

/** The flags with which `storeFormats` doesn't have to wait. */
export const eagerFlags = ['maintenance', 'all-tables', 'commit'].map((name) => `--writer-${name}-interval-ms=300`);

const tenant = 'formats';
const headers = { ...operatorHeaders, 'x-scope-orgid': tenant };
const hourMs = (Math.floor(Date.now() / 3_600_000) - 2) * 3_600_000;
/** Enough for a summary. */
const lineCount = 9000;
const dashboard = { uid: 'kept', title: 'Kept', panels: [{ id: 1, type: 'stat', targets: [{ expr: 'stored' }] }] };

const originOf = (port: number) => `http://127.0.0.1:${port}`;
const clientsOf = ({ otlp, tempo }: Ports) => ({
  api: ruleClient(originOf(tempo), headers),
  loki: lokiClient({ otlpHttp: otlp, routerHttp: tempo }, headers),
  prometheus: connectPrometheus(originOf(otlp), `${originOf(tempo)}/prometheus`, headers),
});

/** Resolves when all formats are in the data directory. */
export async function storeFormats(ports: Ports, dataDir: string): Promise<void> {
  const { api, loki, prometheus } = clientsOf(ports);
  await api.json('POST', '/api/dashboards/db', { dashboard });
  const timesMs = Array.from({ length: lineCount }, (_, i) => hourMs + 100 * (i + 1));
  await loki.push([{ labels: { app: 'shop' }, entries: timesMs.map((ms) => [BigInt(ms) * 1_000_000n, 'line']) }]);
  const samples = timesMs.map((ms) => [ms, 1] as const);
  await prometheus.write(['a', 'b'].map((pod) => ({ labels: { __name__: 'stored', pod }, samples })));
  const dir = join(dataDir, 'warehouse');
  await importLogs(ports, dir);
  const endings = ['.series', 'imported.parquet.stamp', 'imported.parquet.summaries'];
  await until(
    async () => readdirSync(join(dir, tenant), { recursive: true, encoding: 'utf8' }),
    (names) => endings.every((ending) => names.some((name) => name.endsWith(ending))),
  );
}

/** Gives the file of logs a name that marks it as another engine's. */
async function importLogs(ports: Ports, dir: string): Promise<void> {
  const store = createLocalStore({ dir });
  const catalog = createRestCatalogClient({ uri: originOf(ports.catalog), headers: operatorHeaders });
  const plan = async () => (await planFiles({ ...(await catalog.loadTable(tenant, 'logs')), store })).files;
  const [planned] = await until(
    () => plan().catch(() => []),
    ([first]) => first?.file['record-count'] === lineCount,
  );
  const { file } = planned!;
  const uri = file['file-path'].replace(/[^/]+$/, 'imported.parquet');
  await store.put(store.keyOf(uri), await store.get(store.keyOf(file['file-path'])));
  await replaceFiles({
    store,
    catalog,
    ns: tenant,
    table: 'logs',
    remove: [file],
    add: [{ ...file, 'file-path': uri }],
  });
  await store.close();
}

/** Checks what `storeFormats` has stored. The lines are counted from their summary, which needs the stamp. */
export async function checkFormats(ports: Ports): Promise<void> {
  const { api, loki, prometheus } = clientsOf(ports);
  assert.deepEqual((await api.json('GET', '/api/dashboards/uid/kept')).dashboard.panels, dashboard.panels);
  await api.json('POST', '/api/dashboards/db', { dashboard: { ...dashboard, panels: [] }, overwrite: true });
  await api.json('POST', '/api/dashboards/uid/kept/restore', { version: 1 });
  assert.deepEqual((await api.json('GET', '/api/dashboards/uid/kept')).dashboard.panels, dashboard.panels);
  const [start, end] = [String(hourMs / 1000), String(hourMs / 1000 + 1200)];
  const query = 'sum(bytes_over_time({app=~".+"} [10m]))';
  const { result, stats } = (await loki.ask('query_range', { query, start, end, step: '10m' })).json.data;
  assert.deepEqual(
    result[0].values.map(([, bytes]: string[]) => Number(bytes)),
    [24_000, 12_000],
  );
  assert.equal(stats.summary.totalBytesProcessed, 0);
  const { data } = await prometheus.ask('query', { query: 'sum(sum_over_time(stored{pod="b"}[1h]))', time: end });
  assert.equal(data.result[0].value[1], String(lineCount));
}
