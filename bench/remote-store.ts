// `npm run bench remote-store`: measures cold queries over a small week, in a directory and in an S3 server with latency.
// The first run stores the data in `--dir`. A result that differs between the two stores fails the run.
import { mkdtemp, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { firstTraceId, startIn } from './console/data.ts';
import { uncompressed } from './kit/sender.ts';
import { emptyDiskCache } from './kit/system.ts';
import { rare } from './logs/lines.ts';
import { untilIdle } from './process-usage.ts';
import { figure, hardware, printTable } from './report.ts';
import { type SlowStore, startSlowStore } from './slow-store.ts';
import { requestsOf, secondsOf, type Week } from './week/requests.ts';
import { copyData, maintain, storedWeek } from './week/stored.ts';

type Question = readonly [name: string, path: string, posted?: string];

function questionsOf(week: Week): Question[] {
  const start = week.end - secondsOf.traces;
  const pathOf = (path: string, name: string) => (query: string) =>
    `${path}?${new URLSearchParams({ [name]: query, start: `${start}`, end: `${week.end}`, step: '1800' })}`;
  const search = pathOf('/api/search', 'q');
  const spanMetrics = pathOf('/api/metrics/query_range', 'q');
  const logql = pathOf('/loki/api/v1/query_range', 'query');
  const all = '{service_name=~".+"}';
  const [request] = requestsOf(week, 'traces', start, secondsOf.traces);
  return [
    ['a trace by its id', `/api/v2/traces/${firstTraceId(request!)}`],
    ["a service's failed traces", search('{ resource.service.name = "payment" && status = error }')],
    ['a search that finds nothing', search('{ span.app.user.id = "nobody" }')],
    ['the rate of slow root spans', spanMetrics('{ nestedSetParent < 0 && duration > 300ms } | rate()')],
    ['the newest lines', logql(all)],
    ['a rare word', logql(`${all} |= "${rare.word}"`)],
    ['an IP address', logql(`${all} |= "10.1.2.3 "`)],
    ['log volume by level', logql(`sum by (detected_level) (count_over_time(${all} [30m]))`)],
    ['SQL over one small column', '/api/sql', 'SELECT severity_number, count(*) FROM logs GROUP BY 1 ORDER BY 1'],
  ];
}

export async function main(args: string[]): Promise<void> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    args,
    options: {
      dir: text(join(homedir(), '.cache', 'signaldb', 'remote-store')),
      spans: text('2000000'),
      lines: text('2000000'),
      latency: text('30'),
      // Only the queries whose names match this regular expression.
      only: text(''),
    },
  });
  const dir = resolve(process.env.INIT_CWD ?? '.', values.dir);
  const sizes = { spans: Number(values.spans), lines: Number(values.lines), series: 0 };
  const week = await storedWeek(dir, sizes, ['traces', 'logs'], async () => {});
  await maintain(dir, ['traces', 'logs']);
  await using cleanUp = new AsyncDisposableStack();
  const copy = cleanUp.adopt(await mkdtemp(join(dir, 'copy-')), (path) => rm(path, { recursive: true }));
  const store = cleanUp.use(await startSlowStore(copy, Number(values.latency)));
  await copyData(dir, copy, store.folder);
  // The first start after a move writes the tables' metadata anew, and maintenance then the trace index.
  const moved = await startIn(copy, store.env);
  await moved.command('maintain', '--steps=trace-index', '--writer-delete-grace-ms=0').finally(moved.stop);
  const rows = [
    [
      'query',
      'directory, ms',
      'S3, ms',
      'requests',
      'in sequence',
      'MB',
      'MB twice',
      'MB after a restart',
      '1 % stalls, ms',
    ],
  ];
  for (const question of questionsOf(week).filter(([name]) => new RegExp(values.only).test(name))) {
    const local = await afterStart(dir, question, {});
    const cold = await afterStart(copy, question, { store });
    const again = await afterStart(copy, question, { store, keepsCache: true });
    const stalled = await afterStart(copy, question, { store, stalledShare: 0.01 });
    if (![cold, again, stalled].every(({ result }) => isDeepStrictEqual(result, local.result))) {
      console.log(`${question[0]}: the results differ`);
      process.exitCode = 1;
    }
    const { requests, depth, bytes, repeatedBytes } = cold.traffic!;
    const megabytes = [bytes, repeatedBytes, again.traffic!.bytes].map((count) => figure(count / 1e6));
    rows.push([question[0], local.ms, cold.ms, `${requests}`, `${depth}`, ...megabytes, stalled.ms]);
  }
  console.log(`\n${values.latency} ms of latency, each query after a start; ${hardware()}.`);
  printTable(rows);
}

interface Run {
  readonly store?: SlowStore;
  readonly keepsCache?: boolean;
  readonly stalledShare?: number;
}

/** Statistics and exemplars depend on how a query was divided. */
const withoutStatistics = (key: string, value: unknown): unknown =>
  ['stats', 'metrics', 'exemplars'].includes(key) ? undefined : value;

async function afterStart(dir: string, [name, path, posted]: Question, { store, keepsCache, stalledShare = 0 }: Run) {
  if (!keepsCache) await emptyDiskCache(join(dir, 'data'));
  const system = await startIn(dir, { ...store?.env, SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '0' });
  try {
    await untilIdle(system);
    store?.take();
    if (store) store.stalledShare = stalledShare;
    const beganMs = performance.now();
    const response = await fetch(system.tempoUrl + path, {
      headers: uncompressed,
      ...(posted && { method: 'POST', body: posted }),
    });
    const body = await response.text();
    const ms = figure(performance.now() - beganMs);
    if (!response.ok) throw new Error(`${name}: status ${response.status}: ${body}`);
    return { ms, result: JSON.parse(body, withoutStatistics) as unknown, traffic: store?.take() };
  } finally {
    if (store) store.stalledShare = 0;
    await system.stop();
  }
}
