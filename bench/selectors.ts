// `npm run bench selectors [-- --rows 600000 --dir DIRECTORY --only PATTERN]`: measures what an account's selectors cost,
// beside the same selection in the query of an account without any. The account sees one of 15 namespaces.

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { parseArgs } from 'node:util';
import { connectFlight } from '@signaldb/flight';
import { type Cluster, startCluster } from '../tests/system/cluster.ts';
import { connectPrometheus } from '../tests/system/prometheus-client.ts';
import { attributesOf, sendOtlp } from '../tests/system/teams/rows.ts';
import { runTimeMsOf, untilIdle } from './process-usage.ts';
import { figure, hardware, printTable } from './report.ts';

const [services, namespaces, requests, rounds] = [150, 15, 20, 15];
/** The last hour but two of yesterday, as Unix time in seconds. */
const start = Math.floor(Date.now() / 86_400_000) * 86_400 - 3 * 3600;
const pattern = 'team3|team3-.*';
const tokens = [
  { name: 'written', token: 'token-of-written', tenants: '*', write: true },
  {
    name: 'restricted',
    token: 'token-of-restricted',
    tenants: '*',
    selectors: [`{namespace=~"${pattern}"}`, '{__name__=~"node_.*"}'],
  },
];
const headers = { authorization: 'Bearer token-of-written' };

/** For each language, a condition that all rows meet, and the selection. `#` changes, so that no result is cached. */
const conditions = {
  TraceQL: ['resource.service.name != "#"', ` && resource.k8s.namespace.name =~ "${pattern}"`],
  LogQL: ['service_name=~".+", service_name!="#"', `, k8s_namespace_name=~"${pattern}"`],
  PromQL: ['pod!="#"', `, namespace=~"${pattern}"`],
  SQL: ['# = #', ` AND "resource.k8s.namespace.name" ~ '${pattern}'`],
} as const;

const queries: readonly (readonly [keyof typeof conditions, path: string, query: string])[] = [
  ['TraceQL', 'api/search?q', '{ @ && status = error }'],
  ['TraceQL', 'api/search?q', '{ @ } >> { @ && span.user = "user77" }'],
  ['TraceQL', 'api/metrics/query_range?q', '{ @ } | rate() by (name)'],
  ['TraceQL', 'api/metrics/query_range?q', '{ @ && span.user =~ ".*7" } | avg_over_time(duration)'],
  ['LogQL', 'loki/api/v1/query_range?query', '{@}'],
  ['LogQL', 'loki/api/v1/query_range?query', 'sum(count_over_time({@}[1m]))'],
  ['LogQL', 'loki/api/v1/query_range?query', 'sum by (status) (rate({@} | logfmt [1m]))'],
  ['LogQL', 'loki/api/v1/label/service_name/values?query', '{@}'],
  ['PromQL', 'prometheus/api/v1/query_range?query', 'sum(rate(requests_total{@}[10m]))'],
  ['PromQL', 'prometheus/api/v1/label/pod/values?match[]', 'requests_total{@}'],
  ['SQL', 'api/sql', 'SELECT count(*) FROM logs WHERE @'],
  ['SQL', 'api/sql', 'SELECT name, avg(duration_ns) FROM traces WHERE @ GROUP BY 1'],
  ['SQL', 'api/sql', `SELECT time, body FROM logs WHERE @ AND body LIKE '%status=500%' ORDER BY time DESC LIMIT 100`],
  ['SQL', 'api/sql', `SELECT * FROM traces WHERE @ AND "span.user" = 'user77'`],
  ['SQL', 'api/sql', 'SELECT name, count(*) FROM metrics_gauge WHERE @ GROUP BY 1'],
];

async function send({ ports }: Cluster, request: number, rows: number): Promise<void> {
  const fromMs = 1000 * start + (request * 3_500_000) / requests + 1;
  const count = Math.ceil(rows / requests / services);
  const resources = Array.from({ length: services }, (_, service) => {
    const items = Array.from({ length: count }, (_, i) => {
      const ms = fromMs + Math.floor((i * 170_000) / count) + service;
      const n = (request * count + i) * services + service;
      const traceId = (Math.imul(Math.floor(n / 6) + 1, 0x9e37_79b1) >>> 0).toString(16).padStart(8, '0').repeat(4);
      const span = {
        ...{ traceId, spanId: String(n + 1).padStart(16, '0'), name: `GET /${i % 4}`, kind: 2 },
        ...(n % 6 > 0 && { parentSpanId: String(n).padStart(16, '0') }),
        ...{ startTimeUnixNano: `${ms}000000`, endTimeUnixNano: `${ms + (n % 97)}000000` },
        ...{ status: { code: n % 53 === 0 ? 2 : 0 }, attributes: attributesOf({ user: `user${n % 9973}` }) },
      };
      const line = `msg="request served" id=${traceId} status=${n % 53 === 0 ? 500 : 200} took=${n % 97}ms`;
      return { span, record: { timeUnixNano: `${ms}000000`, body: { stringValue: line } } };
    });
    const labels = { 'service.name': `app${service}`, 'k8s.namespace.name': `team${(service >> 1) % namespaces}` };
    return { resource: { attributes: attributesOf(labels) }, items };
  });
  await sendOtlp(ports, headers, {
    traces: {
      resourceSpans: resources.map(({ resource, items }) => ({
        resource,
        scopeSpans: [{ spans: items.map(({ span }) => span) }],
      })),
    },
    logs: {
      resourceLogs: resources.map(({ resource, items }) => ({
        resource,
        scopeLogs: [{ logRecords: items.map(({ record }) => record) }],
      })),
    },
  });
  await connectPrometheus(`http://127.0.0.1:${ports.otlpHttp}`, '', headers).write(
    Array.from({ length: rows / requests }, (_, i) => ({
      labels: { __name__: 'requests_total', namespace: `team${i % namespaces}`, pod: `pod${i}` },
      samples: [[fromMs, request * i]],
    })),
  );
}

/** The CPU time and the read bytes of the server and its processes for SQL. */
function usageOf(pid: number): { ms: number; bytes: number } {
  const all = [
    pid,
    ...readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
  ];
  const bytesOf = (one: number) => Number(/rchar: (\d+)/.exec(readFileSync(`/proc/${one}/io`, 'utf8'))![1]);
  return {
    ms: all.reduce((sum, one) => sum + runTimeMsOf(one), 0),
    bytes: all.reduce((sum, one) => sum + bytesOf(one), 0),
  };
}

let serial = 0;

async function measure(cluster: Cluster, account: string, [language, path, template]: (typeof queries)[number]) {
  const [always, usual] = conditions[language];
  const selection = template.includes('metrics_')
    ? ` AND ("metric.namespace" ~ '${pattern}' OR name ~ 'node_.*')`
    : usual;
  const query = template.replaceAll(
    '@',
    always.replaceAll('#', String(++serial)) + (account === 'written' ? selection : ''),
  );
  const url =
    language === 'SQL' ? path : `${path}=${encodeURIComponent(query)}&start=${start}&end=${start + 3600}&step=60`;
  const options = {
    headers: { authorization: `Bearer token-of-${account}` },
    ...(language === 'SQL' && { method: 'POST', body: query }),
  };
  const pid = cluster.process('signaldb').pid!;
  const before = usageOf(pid);
  const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}/${url}`, options);
  const text = await response.text();
  if (!response.ok) throw new Error(`${query}: ${text}`);
  const after = usageOf(pid);
  return { ms: after.ms - before.ms, bytes: after.bytes - before.bytes };
}

async function restart(cluster: Cluster): Promise<void> {
  await cluster.process('signaldb').kill('SIGTERM');
  await cluster.process('signaldb').restart();
  await untilIdle({ pid: cluster.process('signaldb').pid! });
}

async function store(cluster: Cluster, rows: number): Promise<void> {
  for (let request = 0; request < requests; request++) await send(cluster, request, rows);
  await restart(cluster);
  // Maintenance builds the summaries that queries have missed.
  for (const query of queries) await measure(cluster, 'written', query);
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  for (let run = 0; run < 3; run++)
    await Readable.from(
      flight.doAction({ type: 'Maintenance', body: Buffer.from('{}') }, { metadata: headers }),
    ).toArray();
  await flight.close();
}

export async function main(args: string[]): Promise<void> {
  const options = {
    rows: { type: 'string', default: '600000' },
    dir: { type: 'string' },
    only: { type: 'string' },
  } as const;
  const { values } = parseArgs({ args, options });
  const dir = values.dir ?? mkdtempSync(join(tmpdir(), 'signaldb-bench-selectors-'));
  const hasRows = existsSync(join(dir, 'warehouse'));
  mkdirSync(dir, { recursive: true });
  const flags = {
    signaldb: ['--writer-maintenance-interval-ms=0', '--writer-compact-files-min=2', '--querier-engine-threads-max=0'],
  };
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', auth: { tokens }, flags });
  try {
    await cluster.ready(120_000);
    if (!hasRows) await store(cluster, Number(values.rows));
    const chosen = queries.filter((query) => new RegExp(values.only ?? '').test(query.join(' ')));
    const first = chosen.map((): { ms: number; bytes: number }[] => []);
    for (const { name } of tokens) {
      await restart(cluster);
      for (const [i, query] of chosen.entries()) first[i]!.push(await measure(cluster, name, query));
    }
    const compared = ([written, restricted]: number[]) =>
      `${figure(written!)} → ${figure(restricted!)} (${(restricted! / written!).toFixed(2)})`;
    const table = [['written → restricted', 'first run, kB read', 'first run, CPU ms', 'later runs, median CPU ms']];
    for (const [i, query] of chosen.entries()) {
      const later = tokens.map((): number[] => []);
      for (let round = 0; round < rounds; round++)
        for (const [at, { name }] of tokens.entries()) later[at]!.push((await measure(cluster, name, query)).ms);
      const medians = later.map((all) => all.sort((a, b) => a - b)[rounds >> 1]!);
      const cells = [first[i]!.map(({ bytes }) => bytes / 1000), first[i]!.map(({ ms }) => ms), medians];
      table.push([`${query[0]}: \`${query[2].replaceAll('|', '\\|')}\``, ...cells.map(compared)]);
    }
    console.log(`\n${figure(Number(values.rows))} spans, lines and samples each; ${hardware()}.`);
    printTable(table);
  } finally {
    await cluster.stop('SIGKILL');
    if (!values.dir) rmSync(dir, { recursive: true, force: true });
  }
}
