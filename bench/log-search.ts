// `npm run bench log-search [-- --lines 450000]`: compares the CPU time of the stage `search` with that of LogQL that
// finds the same lines. With `--dir`, a later run only queries.
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { postUntilAccepted, protobufHeaders } from './kit/sender.ts';
import { startSystem } from './kit/system.ts';
import { askEach, logqlPath } from './logs/ask.ts';
import { type LineFormat, logRequests, logServices, rare } from './logs/lines.ts';
import { untilIdle } from './process-usage.ts';
import { userPath } from './program.ts';
import { figure, hardware, printTable } from './report.ts';

const all = '{service_name=~".+"}';
const writing = (format: LineFormat) =>
  `{service_name=~"${logServices.flatMap((service) => (service.format === format ? service.name : [])).join('|')}"}`;

const searches: readonly (readonly [selector: string, search: string, stages: string])[] = [
  [all, 'service:payment', '| service_name="payment"'],
  [all, 'k8s.pod.name:cart-1', '| k8s_pod_name="cart-1"'],
  [all, 'level:error', '| detected_level="error"'],
  [all, `trace_id:${rare.traceId}`, `| trace_id="${rare.traceId}"`],
  [all, rare.word, `|~ "(?i)${rare.word}"`],
  [all, 'u4711', '|~ "(?i)u4711"'],
  [all, '"POST /api" -mozilla', '|~ "(?i)POST /api" !~ "(?i)mozilla"'],
  [all, '"- u4711 "', '|~ "(?i)- u4711 "'],
  [all, 'user_id:u4711', '| json | logfmt | user_id="u4711" | drop __error__'],
  [writing('json'), 'status>=500', '| json | status>=500'],
  [writing('json'), 'method:get duration_ms>1', '| json | method="GET" and duration_ms>1'],
  [writing('json'), 'path:*/v1/*7', '| json | path=~".*/v1/.*7"'],
  [writing('logfmt'), 'status:(404 OR 500)', '| logfmt | status=~"404|500"'],
  [writing('logfmt'), '-status:200', '| logfmt | status!="200"'],
];

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      lines: { type: 'string', default: '450000' },
      rounds: { type: 'string', default: '7' },
      dir: { type: 'string' },
    },
  });
  await using cleanUp = new AsyncDisposableStack();
  const dir = values.dir
    ? userPath(values.dir)
    : cleanUp.adopt(await mkdtemp(join(tmpdir(), 'signaldb-bench-search-')), (path) => rm(path, { recursive: true }));
  const isStored = existsSync(join(dir, 'warehouse'));
  const lines = Number(values.lines);
  // Yesterday's first hour.
  const start = (Math.floor(Date.now() / 86_400_000) - 1) * 86_400;
  const range = { start, end: start + 3600, step: 60 };
  const soon = { SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '2000', SIGNALDB_WRITER_ALL_TABLES_INTERVAL_MS: '2000' };
  let system = await startSystem({ dir, env: { ...soon, SIGNALDB_QUERIER_QUERY_TIMEOUT_MS: '5m' } });
  cleanUp.defer(() => system.end());
  if (!isStored) {
    for (const body of logRequests({ lines, linesPerSecond: lines / 3500, startNs: BigInt(start) * 1_000_000_000n }))
      await postUntilAccepted(`${system.otlpHttpUrl}/v1/logs`, protobufHeaders, body);
    system = await system.restart(); // A stop commits all rows.
    await untilIdle(system, 5000);
  }
  const database = { name: 'SignalDB', pid: system.pid, apiUrl: system.tempoUrl };
  const requestOf = (kind: 'lines' | 'total', query: string) => {
    const logql = kind === 'lines' ? query : `sum(count_over_time(${query} [$range]))`;
    return { kind, logql, logsql: '', limit: 500 };
  };
  async function countOf(query: string): Promise<string | undefined> {
    const response = await fetch(database.apiUrl + logqlPath(requestOf('total', query), range));
    return JSON.parse(await response.text()).data.result[0]?.value[1];
  }
  const table = [['median CPU ms', 'lines', 'list: search', 'LogQL', 'ratio', 'count: search', 'LogQL', 'ratio']];
  for (const [selector, search, stages] of searches) {
    const queries = [`${selector} | search \`${search}\``, `${selector} ${stages}`];
    const [found, expected] = await Promise.all(queries.map(countOf));
    if (!found || found !== expected) throw new Error(`${search} finds ${found} lines, and its LogQL ${expected}`);
    const row = [search.slice(0, 26), found];
    for (const kind of ['lines', 'total'] as const) {
      const times: number[][] = [[], []];
      for (let round = 0; round < Number(values.rounds); round++)
        for (const [i, query] of queries.entries()) {
          // No cache has the result of a query with another stage.
          const [timing] = await askEach([database], requestOf(kind, `${query} | drop round_${round}`), range);
          times[i]!.push(timing!.cpuMs);
        }
      const medians = times.map((own) => own.sort((a, b) => a - b)[own.length >> 1]!);
      row.push(...medians.map(figure), (medians[0]! / medians[1]!).toFixed(2));
    }
    table.push(row);
  }
  console.log(`\n${figure(lines)} lines; ${hardware()}.`);
  printTable(table);
}
