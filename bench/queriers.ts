// `npm run bench queriers [-- --spans 2000000 --lines 2000000 --series 100000]`: measures how much sooner two queriers answer
// a long scan than one. Their column caches are too small for the data, so each query reads its files.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startCluster } from '../tests/system/cluster.ts';
import { queryPath, timeOf } from './console/ask.ts';
import { store } from './console/data.ts';
import { figure, hardware, printTable } from './report.ts';

const all = '{service_name=~".+"}';
const scans = [
  [
    'TraceQL: quantiles by parent',
    'spanMetrics',
    '{} | quantile_over_time(duration, .99) by (parent.resource.service.name)',
  ],
  ['TraceQL: a structure that no trace has', 'search', '{ kind = server } >> { kind = client } | avg(duration) > 1h'],
  ['LogQL: count after `logfmt`', 'logql', `sum by (status) (count_over_time(${all} | logfmt | drop __error__ [1m]))`],
  ['LogQL: a field that no line has', 'logql', `${all} | json | status = "none"`],
  [
    'PromQL: the greatest of all deviations',
    'promql',
    'max(stddev_over_time({__name__="http_server_request_duration_seconds_bucket"}[5m]))',
  ],
] as const;

export async function main(args: string[]): Promise<void> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const options = { spans: text('2000000'), lines: text('2000000'), series: text('100000'), rounds: text('3') };
  const { values } = parseArgs({ args, options });
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-bench-queriers-'));
  const flags = {
    querier: ['--querier-memory-bytes-max', '32MiB'],
    'router-2': ['--router-split-after-ms', '1h'],
    writer: ['--writer-maintenance-interval-ms', '0'],
  };
  const cluster = await startCluster({ dir, ports: 'free', queriers: 2, routers: 2, flags });
  try {
    await cluster.ready();
    const [otlpHttpUrl, catalogUrl] = [cluster.ports.otlpHttp, cluster.ports.flowctlHttp].map(urlOf) as [
      string,
      string,
    ];
    const sizes = { spans: Number(values.spans), lines: Number(values.lines), series: Number(values.series) };
    const data = await store({ otlpHttpUrl, catalogUrl }, sizes);
    const rows = [['scan', 'one querier, ms', 'two queriers', 'times as fast']];
    for (const [name, api, query] of scans) {
      const [one, two]: [number[], number[]] = [[], []];
      const ask = (router: 'router' | 'router-2') =>
        timeOf(urlOf(cluster.portsOf(router).routerHttp) + queryPath(data, api, query));
      await ask('router'); // Both queriers compile their code.
      for (let round = 0; round < Number(values.rounds); round++) {
        one.push(await ask('router-2'));
        two.push(await ask('router'));
      }
      rows.push([name, figure(median(one)), figure(median(two)), (median(one) / median(two)).toFixed(2)]);
    }
    console.log(
      `\n${figure(sizes.spans)} spans, ${figure(sizes.lines)} log lines, ${figure(sizes.series)} series; ${hardware()}.`,
    );
    printTable(rows);
  } finally {
    await cluster.stop('SIGKILL');
    await rm(dir, { recursive: true, force: true });
  }
}

const urlOf = (port: number): string => `http://127.0.0.1:${port}`;
const median = (list: readonly number[]): number => list.toSorted((a, b) => a - b)[list.length >> 1]!;
