// `npm run bench remote-store [-- --latency 20]`: measures queries with empty caches, from an S3 server whose answers take
// this many milliseconds longer. It counts their requests and bytes.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { queryPath, timeOf } from './console/ask.ts';
import { type StoredData, startIn, storedIn } from './console/data.ts';
import { rare } from './logs/lines.ts';
import { podName } from './metrics/scrapes.ts';
import { figure, hardware, printTable } from './report.ts';
import { startSlowStore } from './slow-store.ts';

const all = '{service_name=~".+"}';
const questionsOf = (data: StoredData): [name: string, path: string][] => [
  ['trace by id', `/api/v2/traces/${data.traceId}`],
  ['search: errors of a service', queryPath(data, 'search', '{ resource.service.name = "payment" && status = error }')],
  ['search: no match', queryPath(data, 'search', '{ span.app.user.id = "nobody" }')],
  ['spans: rate by service', queryPath(data, 'spanMetrics', '{} | rate() by (resource.service.name)')],
  ['logs: the newest lines', queryPath(data, 'logql', all)],
  ['logs: a rare word', queryPath(data, 'logql', `${all} |= "${rare.word}"`)],
  ['logs: count by level', queryPath(data, 'logql', `sum by (detected_level) (count_over_time(${all} [30s]))`)],
  ['metrics: one series', queryPath(data, 'promql', `pool1_usage{k8s_pod_name="${podName(7)}",state="idle"}`)],
  ['metrics: rate by service', queryPath(data, 'promql', 'sum by (job) (rate(http_server_requests_total[5m]))')],
];

export async function main(args: string[]): Promise<void> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const options = { spans: text('1000000'), lines: text('2000000'), series: text('50000'), latency: text('20') };
  const { values } = parseArgs({ args, options });
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-bench-remote-store-'));
  const proxy = await startSlowStore(dir, Number(values.latency));
  const { env } = proxy;
  try {
    const sizes = { spans: Number(values.spans), lines: Number(values.lines), series: Number(values.series) };
    const data = await storedIn(join(dir, 'signaldb'), sizes, async () => {}, env);
    const rows = [['query', 'cold, ms', 'requests', 'MB', 'repeated, ms', 'requests']];
    for (const [name, path] of questionsOf(data)) {
      const system = await startIn(join(dir, 'signaldb'), env);
      const measure = async () => {
        proxy.take();
        return { ms: figure(await timeOf(system.tempoUrl + path)), ...proxy.take() };
      };
      const [first, again] = [await measure(), await measure()];
      rows.push([name, first.ms, `${first.requests}`, figure(first.bytes / 1e6), again.ms, `${again.requests}`]);
      await system.stop();
    }
    console.log(`\n${values.latency} ms of latency, each query after a restart; ${hardware()}.`);
    printTable(rows);
  } finally {
    await proxy[Symbol.asyncDispose]();
    await rm(dir, { recursive: true, force: true });
  }
}
