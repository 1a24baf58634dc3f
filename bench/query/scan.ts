// `npm run bench query -- --scan`: queries that have to scan all spans, each asked once. Maintenance is turned off, so the
// files stay as ingest has written them, without summaries.
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sendAll } from '../kit/grpc-sender.ts';
import { committed, type System, startSystem } from '../kit/system.ts';
import { cpuOf, peakMemoryOf } from '../process-usage.ts';
import { figure, hardware, printTable } from '../report.ts';
import { makeTraceRequests, type TraceRequestsOptions } from '../spans.ts';
import { waitFor } from '../subjects/wait-for.ts';
import { ask, type Response } from './measure.ts';
import {
  type Check,
  comparisonIs,
  histogramIs,
  quantileIs,
  type Range,
  samplesAre,
  sqlOf,
  valuesAre,
} from './sql-checks.ts';

const [route, user, statusCode] = ['"span.http.route"', '"span.user.id"', '"span.http.response.status_code"'];
const compared = { 'resource.service.name': 'service_name', 'span.url.path': '"span.url.path"', 'span.user.id': user };

/** A tag or a metrics query. */
const queries: readonly (readonly [text: string, check: Check])[] = [
  ['{} | compare({ status = error })', comparisonIs('true', 'status_code = 2', compared)],
  ['span.user.id', valuesAre(user)],
  ['span.app.session.id', valuesAre('"span.app.session.id"')],
  ['span.app.products', valuesAre('unnest("span.app.products")')],
  ['span.network.peer.port', valuesAre('"span.network.peer.port"')],
  ['{} | rate() by (resource.service.name)', samplesAre({ by: ['service_name'] })],
  [
    '{ span.http.response.status_code >= 500 && duration > 100ms } | rate() by (span.http.route)',
    samplesAre({ where: `${statusCode} >= 500 AND duration_ns > 1e8`, by: [route] }),
  ],
  [
    '{ kind = server && status != error } | quantile_over_time(duration, .99) by (name)',
    quantileIs(0.99, { where: 'kind = 2 AND status_code <> 2', by: ['name'] }),
  ],
  ['{ duration > 1ms } | histogram_over_time(duration)', histogramIs('duration_ns > 1e6')],
  [
    '{ .thread.id > 10 } | avg_over_time(duration) by (resource.service.name)',
    samplesAre({ where: '"span.thread.id" > 10', by: ['service_name'], value: 'avg(duration_ns) / 1e9' }),
  ],
  ['{ span.user.id =~ "customer-1.*7" } | rate()', samplesAre({ where: `${user} LIKE 'customer-1%7'` })],
  [
    '{ event:name = "exception" } | rate()',
    samplesAre({ where: "list_contains([event.name FOR event IN events], 'exception')" }),
  ],
  [
    '{ nestedSetParent < 0 } | rate() by (resource.service.name)',
    samplesAre({ where: 'parent_span_id IS NULL', by: ['service_name'] }),
  ],
  [
    '{ resource.service.name = "web-gateway" } | compare({ duration > 500ms })',
    comparisonIs("service_name = 'web-gateway'", 'duration_ns > 5e8', compared),
  ],
];

export const withoutMaintenance = { SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '0' };

export interface ScanOptions {
  readonly load: TraceRequestsOptions;
  readonly range: Range;
  /** Keeps the data. If it has data already, that is used. */
  readonly dir: string | undefined;
}

/** Starts SignalDB with the spans. `isKept` says that the directory already had them. */
export async function startWithSpans({ load, dir, ...planned }: ScanOptions) {
  const description = dir && join(dir, 'range.json');
  const isKept = description !== undefined && existsSync(description);
  const range: Range = isKept ? JSON.parse(await readFile(description, 'utf8')) : planned.range;
  if (dir) await mkdir(dir, { recursive: true });
  const system = await startSystem({ ...(dir && { dir }), env: withoutMaintenance });
  try {
    if (!isKept) await storeSpans(system, { ...load, hasUsers: true, hasBurst: true });
    if (description) await writeFile(description, JSON.stringify(range));
    return { system, range, isKept };
  } catch (error) {
    await (dir ? system.end() : system.stop());
    throw error;
  }
}

/** Returns what is wrong with the results. With `isCold`, each query is also asked as the first one after a restart. */
export async function measureScans(options: ScanOptions & { readonly isCold: boolean }): Promise<string[]> {
  const { dir, isCold } = options;
  let { system, range, isKept } = await startWithSpans(options);
  try {
    const rounds: (Response & { cpuMs: number })[][] = [[]];
    for (const [text] of queries) rounds[0]!.push(await askOnce(system, text, range));
    const peakMiB = figure(peakMemoryOf(system.pid) / 2 ** 20);
    if (isCold) rounds.push([]);
    for (const [text] of isCold ? queries : []) {
      system = await system.restart();
      rounds[1]!.push(await askOnce(system, text, range));
    }
    const { rows } = await committed(system, 'traces');
    const state = isKept ? 'after a restart' : 'right after ingest';
    console.log(`\n${figure(rows)} spans; ${hardware()}. One after the other, ${state}; at most ${peakMiB} MiB.`);
    printTable([
      ['ms', 'first time', 'CPU', ...(isCold ? ['cold', 'CPU'] : [])],
      ...queries.map(([text], i) => [
        text.startsWith('{') ? `\`${text.replace('|', '\\|')}\`` : `values of \`${text}\``,
        ...rounds.flatMap((round) => [round[i]!.ms, round[i]!.cpuMs].map(figure)),
      ]),
    ]);
    const problems: string[] = [];
    const askSql = sqlOf(system.tempoUrl);
    for (const [i, [text, check]] of queries.entries())
      for (const round of rounds) {
        const found = await check(round[i]!.body.toString(), askSql, range);
        if (found.length > 0) problems.push(`${text}: ${found.slice(0, 5).join('; ')}`);
      }
    return problems;
  } finally {
    await (dir ? system.end() : system.stop());
  }
}

/** Sends the spans, and waits for their commit. */
export async function storeSpans(system: System, load: TraceRequestsOptions): Promise<void> {
  const spans = load.requests * load.spansPerRequest!;
  console.error(`storing ${spans} spans …`);
  const requests = makeTraceRequests(load);
  const { refused } = await sendAll(requests, { url: system.otlpGrpcUrl, concurrency: 8 });
  if (refused > 0) throw new Error(`SignalDB rejected ${refused} requests`);
  await waitFor(`the commit of ${spans} spans`, async () => (await committed(system, 'traces')).rows >= spans);
}

/** Asks for the values of a tag, or runs a metrics query. */
export async function askOnce({ pid, tempoUrl }: System, text: string, { start, end, step }: Range) {
  const path = text.startsWith('{')
    ? `/api/metrics/query_range?step=${step}s&q=${encodeURIComponent(text)}&`
    : `/api/v2/search/tag/${text}/values?`;
  const cpuBefore = cpuOf(pid).total;
  const response = await ask({ name: 'SignalDB', tempoUrl }, {}, `${path}start=${start}&end=${end}`);
  return { ...response, cpuMs: 1000 * (cpuOf(pid).total - cpuBefore) };
}
