import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { randomTrace, seededRandom } from '@signaldb/traceql/reference';
import { sendOtlp } from '../model/send.ts';
import { type Cluster, startCluster } from '../system/cluster.ts';
import { until } from '../system/until.ts';
import type { Target } from './client.ts';
import { requestsOf } from './rounds.ts';
import { startVerification } from './verify.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-verify-test-'));
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true });
  await cluster.ready(60_000);
});

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
});

it('finds every answer right, until there is a trace that it has not written', async () => {
  const { routerHttp: tempo, otlpGrpc, otlpHttp } = cluster.ports;
  const target: Target = { host: '127.0.0.1', tempo, otlpGrpc, otlpHttp, headers: { 'x-scope-orgid': 'verify' } };
  const stop = new AbortController();
  const run = startVerification({ target, seed: 1, tracesPerRound: 20, signal: stop.signal });
  const difference = run.done.catch((error: Error) => error.message);
  const answered = async () => [...run.answers.keys()].sort();
  await until(answered, (names) => names.length === 4, 60_000);
  expect(await Promise.race([difference, undefined])).toBeUndefined();

  const foreign = randomTrace(seededRandom(2), { startNs: BigInt(Date.now()) * 1_000_000n, spreadNs: 1n });
  const [request] = requestsOf([foreign], 1);
  await sendOtlp(target, 'gRPC', { signal: 'traces', request: request! });
  expect(await difference).toMatch(/were counted|too many|missing/);
});
