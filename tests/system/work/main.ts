// The process that bench/work.ts starts: it runs all services in one thread, and writes their counts to its directory.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { createLogger, createMetrics, createReadiness, loadConfig, MemoryBudget } from '@signaldb/runtime';
import { createSignaldb, signaldbConfig } from '@signaldb/signaldb';
import type { Work } from './baseline.ts';
import { countCollections } from './collections.ts';
import { countWork, untilIdle } from './counter.ts';
import { endStartup } from './fixed-machine.ts';
import { nativeQueries, nativeWrites, queries, type Request, rowsPerRequest, writes } from './requests.ts';

const ports = [
  'acceptor-otlp-grpc',
  'acceptor-otlp-http',
  'acceptor-flight',
  'router-http',
  'router-flight',
  'runner-flight',
  'flowctl-grpc',
  'flowctl-http',
];
const argv = [
  ...ports.map((name) => `--${name}-port=0`),
  // No timer sends the rows to the writer.
  `--acceptor-batch-rows-max=${rowsPerRequest}`,
  '--writer-maintenance-interval-ms=0',
  '--writer-encoder-threads=0',
  '--querier-engine-threads-max=0',
  '--querier-threads=1',
];
const { router, writer } = await createSignaldb({
  config: loadConfig(signaldbConfig, { env: {}, argv }),
  logger: createLogger({ level: 'warn' }),
  metrics: createMetrics(),
  readiness: createReadiness(),
  memory: new MemoryBudget({
    services: ['acceptor', 'writer', 'querier', 'router', 'flowctl', 'runner'],
    bytesMax: 4 * 2 ** 30,
    process: { bytes: () => 0, heapShare: () => 0, collectGarbage() {}, releaseFreed() {} },
  }),
  fail(error) {
    throw error;
  },
});

async function send(tenant: string, { path, headers, body, expected = '' }: Request): Promise<void> {
  const options = { method: body ? 'POST' : 'GET', headers: { ...headers, 'x-scope-orgid': tenant } };
  const sent = request(`http://127.0.0.1:${router.httpPort}${path}`, options).end(body);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  const received = await buffer(response);
  if (response.statusCode! >= 300 || !received.includes(expected))
    throw new Error(`unexpected response to ${path}: ${response.statusCode} ${received.subarray(0, 500)}`);
}

/** Sends each request when all work for the previous one is done. */
async function sendAll(tenant: string, requests: readonly Request[]): Promise<void> {
  for (const one of requests) await send(tenant, one).then(untilIdle);
}

function* steps(tenant: string, writesMax?: number): Generator<readonly [string, () => Promise<void>]> {
  for (const [name, all] of Object.entries(writes)) yield [name, () => sendAll(tenant, all.slice(0, writesMax))];
  yield ['commit', () => writer.flush().then(untilIdle)];
  for (const [name, all] of Object.entries(queries)) yield [name, () => sendAll(tenant, all)];
  yield ['native write', () => sendAll(tenant, nativeWrites.slice(0, writesMax))];
  yield ['native PromQL', () => sendAll(tenant, nativeQueries)];
}

// When a query finds a write, all services are connected.
await send('startup', writes['OTLP traces']![0]!);
await send('startup', queries.TraceQL![0]!);
endStartup();
await untilIdle();
// Loading and compiling code isn't counted. Another tenant does that, so that no cache has the results.
for (const [, step] of steps('warm-up', 2)) await step();
await writer.flush().then(untilIdle);
const counts: Record<string, Work> = {};
for (const [name, step] of steps('counted')) counts[name] = await countWork(step);
counts.collections = countCollections();
writeFileSync('counts.json', JSON.stringify(counts));
// An orderly stop needs timers.
process.exit(0);
