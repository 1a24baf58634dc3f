// Runs one store through the phases of the benchmark: ingest, a restart if asked for, and the queries.
import { setTimeout as sleep } from 'node:timers/promises';
import { uncompressed } from '../kit/sender.ts';
import { cpuOf, peakMemoryOf, runTimeMsOf } from '../process-usage.ts';
import { watchPss } from '../pss.ts';
import type { Alternation } from './alternation.ts';
import { completenessOf, queriesOf } from './queries.ts';
import { type Result, resultOf } from './results.ts';
import { type Sent, sendStream } from './send.ts';
import type { StartStore, Store } from './stores.ts';
import { type StreamOptions, startOf } from './stream.ts';

export interface Plan {
  readonly isRealTime: boolean;
  readonly connections: number;
  readonly senders: number;
  /** The time after the stream in which the store's CPU time still counts as ingest. */
  readonly settleMs: number;
  /** The signal of a restart before the queries. */
  readonly restart: 'SIGTERM' | 'SIGKILL' | undefined;
  /** The signal at the end. */
  readonly end: 'SIGTERM' | 'SIGKILL';
  readonly queryRounds: number;
  readonly kinds: RegExp;
}

export interface Ingest extends Sent {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly senderCpuSeconds: number;
  readonly writerSeries?: readonly number[] | undefined;
  readonly peakBytes: number;
}

export interface Recovery {
  /** From the store's end until it counts all samples. Undefined if it didn't within the limit. */
  readonly seconds: number | undefined;
  /** Successful responses that lacked samples or had too many. */
  readonly wrongResponses: number;
}

export interface Timing {
  readonly kind: string;
  readonly round: number;
  /** The request for a stream that ends at time 0. Only equal requests are compared. */
  readonly key: string;
  readonly ms: number;
  readonly cpuMs: number;
  /** Or why the request failed. */
  readonly result: Result | string;
}

export interface Measurement {
  readonly name: string;
  readonly ingest?: Ingest | undefined;
  readonly recovery?: Recovery | undefined;
  readonly timings: readonly Timing[];
  readonly peakBytes: number;
}

export interface Run {
  readonly name: string;
  readonly start: StartStore;
  readonly dir: string;
  /** Shared with the stores that run at the same time. */
  readonly turns: Alternation;
  /** The stream that the directory has already. */
  readonly stored: StreamOptions | undefined;
  /** Chooses the times of a new stream, when the store is ready. */
  newStream(): StreamOptions;
  /** Called when the store has acknowledged all of the stream. */
  onSent(stream: StreamOptions): Promise<void>;
}

const recoveryMsMax = 120_000;
const probePauseMs = 250;
const sumOf = ({ pids }: Store, usage: (pid: number) => number): number =>
  pids.reduce((sum, pid) => sum + usage(pid), 0);

export async function measure(run: Run, plan: Plan): Promise<Measurement> {
  const { name, start, dir, stored, newStream, onSent, turns } = run;
  const awaitOthers = () => turns.step(name, async () => {});
  let store = await turns.step(name, () => start(dir));
  // The kernel knows the exact peak of one process. Those of several would count different moments and shared pages.
  using pss = store.pids.length > 1 ? watchPss(() => store.pids) : undefined;
  const peakSoFar = () => pss?.peakBytes() ?? sumOf(store, peakMemoryOf);
  try {
    await awaitOthers();
    const stream = stored ?? newStream();
    console.error(
      `${name} (process ${store.pids.join(', ')}): the stream ends at ${new Date(stream.endMs).toISOString()}`,
    );
    const ingest = stored ? undefined : { ...(await measureIngest(store, stream, plan, run)), peakBytes: peakSoFar() };
    await onSent(stream);
    let recovery: Recovery | undefined;
    if (plan.restart) {
      console.error(`restarting ${name} with ${plan.restart} …`);
      await store.end(plan.restart);
      const endedAt = performance.now();
      store = await start(dir);
      if (plan.restart === 'SIGKILL') recovery = await measureRecovery(store, stream, endedAt);
    }
    console.error(`querying ${name} …`);
    const timings = await measureQueries(store, stream, plan, run);
    await awaitOthers();
    const peakBytes = Math.max(ingest?.peakBytes ?? 0, peakSoFar());
    return { name, ingest, recovery, timings, peakBytes };
  } finally {
    await store.end(plan.end);
  }
}

async function measureIngest(
  store: Store,
  stream: StreamOptions,
  plan: Plan,
  { name, turns }: Run,
): Promise<Omit<Ingest, 'peakBytes'>> {
  if (plan.isRealTime) await sleep(Math.max(0, startOf(stream) - Date.now()));
  const cpuSeconds = () => sumOf(store, (pid) => cpuOf(pid).total);
  const storeBefore = cpuSeconds();
  const urls = stream.protocol === 'otlp' ? store.otlpUrls : store.remoteWriteUrls;
  const send = async () => {
    const [startedAt, senderBefore] = [performance.now(), cpuOf(process.pid).total];
    const sent = await sendStream(stream, { ...plan, urls });
    const seconds = (performance.now() - startedAt) / 1000;
    return { ...sent, seconds, senderCpuSeconds: cpuOf(process.pid).total - senderBefore };
  };
  // Two clusters at full speed overload a small machine, and their acceptors then store each other's series.
  const sent = await (plan.isRealTime ? send() : turns.step(name, send));
  await store.flush?.();
  await sleep(plan.settleMs);
  return {
    ...sent,
    cpuSeconds: cpuSeconds() - storeBefore,
    writerSeries: await store.writerSeries?.(),
  };
}

/** The time ends with the response's last byte. */
async function ask(
  { apiUrl }: Store,
  request: string,
  endMs: number,
): Promise<{ ms: number; result(): Result | string }> {
  const startedAt = performance.now();
  try {
    const response = await fetch(`${apiUrl}/api/v1/${request}`, { headers: uncompressed });
    const body = Buffer.from(await response.arrayBuffer());
    return {
      ms: performance.now() - startedAt,
      result: () => (response.ok ? resultOf(String(body), endMs) : `${response.status} ${String(body).slice(0, 300)}`),
    };
  } catch (error) {
    return { ms: performance.now() - startedAt, result: () => String((error as Error).cause ?? error) };
  }
}

async function measureRecovery(store: Store, stream: StreamOptions, endedAt: number): Promise<Recovery> {
  const { request, samples } = completenessOf(stream);
  let wrongResponses = 0;
  for (; performance.now() - endedAt < recoveryMsMax; await sleep(probePauseMs)) {
    const result = (await ask(store, request, stream.endMs)).result();
    if (typeof result === 'string') continue;
    if (Number(result['{}']?.[1]) === samples) return { seconds: (performance.now() - endedAt) / 1000, wrongResponses };
    wrongResponses++;
  }
  return { seconds: undefined, wrongResponses };
}

async function measureQueries(
  store: Store,
  stream: StreamOptions,
  { queryRounds, kinds }: Plan,
  { name, turns }: Run,
): Promise<Timing[]> {
  const timings: Timing[] = [];
  for (let round = 0; round < queryRounds; round++) {
    const keys = queriesOf({ ...stream, endMs: 0 }, round);
    for (const [i, { kind, request }] of queriesOf(stream, round).entries()) {
      if (!kinds.test(kind)) continue;
      await turns.step(name, async () => {
        const before = sumOf(store, runTimeMsOf);
        const { ms, result } = await ask(store, request, stream.endMs);
        // The total falls when a thread ends, because only running threads are counted.
        const cpuMs = Math.max(0, sumOf(store, runTimeMsOf) - before);
        timings.push({ kind, round, key: keys[i]!.request, ms, cpuMs, result: result() });
      });
    }
  }
  return timings;
}
