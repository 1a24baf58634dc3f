// Runs one store through the phases of the benchmark: ingest, a restart if asked for, the first queries, and those of
// a server that has run for long.
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuOf, peakMemoryOf } from '../process-usage.ts';
import { watchPss } from '../pss.ts';
import type { Alternation } from './alternation.ts';
import { ask, sumOf, type Timing } from './ask.ts';
import { intervalMs } from './cluster.ts';
import { completenessOf, queriesOf } from './queries.ts';
import { type Sent, sendStream } from './send.ts';
import type { StartStore, Store } from './stores.ts';
import { fleetStream, type StreamOptions, startOf } from './stream.ts';
import { laterRoundsOf, measureWarm, type Warm, type WarmPlan } from './warm.ts';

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
  readonly warm: WarmPlan | undefined;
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

export interface Measurement {
  readonly name: string;
  readonly ingest?: Ingest | undefined;
  readonly recovery?: Recovery | undefined;
  readonly timings: readonly Timing[];
  readonly warm?: Warm | undefined;
  /** Until the end of `timings`. */
  readonly peakBytes: number;
}

export interface Run {
  readonly name: string;
  readonly start: StartStore;
  readonly dir: string;
  /** Shared with the stores that run at the same time. */
  readonly turns: Alternation;
  readonly stream: StreamOptions;
  /** Whether the directory has the stream already. */
  readonly isStored: boolean;
  /** How far the stream's clock is behind the machine's. */
  readonly clockBackMs: number;
  /** Called when the store has acknowledged all of the stream. */
  onSent(): Promise<void>;
}

const recoveryMsMax = 120_000;
const probePauseMs = 250;

export async function measure(run: Run, plan: Plan): Promise<Measurement> {
  const { name, start, dir, stream, isStored, clockBackMs, onSent, turns } = run;
  const awaitOthers = () => turns.step(name, async () => {});
  let store = await turns.step(name, () => start(dir, clockBackMs));
  // The kernel knows the exact peak of one process. Those of several would count different moments and shared pages.
  using pss = store.pids.length > 1 ? watchPss(() => store.pids) : undefined;
  const peakSoFar = () => pss?.peakBytes() ?? sumOf(store, peakMemoryOf);
  try {
    await awaitOthers();
    console.error(
      `${name} (process ${store.pids.join(', ')}): the stream ends at ${new Date(stream.endMs).toISOString()}`,
    );
    const later = plan.warm ? laterRoundsOf(plan.warm) : 0;
    const requests = fleetStream({
      ...stream,
      rounds: stream.rounds + later,
      endMs: stream.endMs + later * intervalMs,
    });
    const send = (rounds: number, isRealTime: boolean) => {
      const urls = store.remoteWriteUrls;
      return sendStream({ ...stream, rounds }, { ...plan, isRealTime, clockBackMs, urls }, requests);
    };
    const sendAll = () => send(stream.rounds, plan.isRealTime);
    const ingest = isStored
      ? undefined
      : { ...(await measureIngest(store, sendAll, plan, run)), peakBytes: peakSoFar() };
    await onSent();
    let recovery: Recovery | undefined;
    if (plan.restart) {
      console.error(`restarting ${name} with ${plan.restart} …`);
      await store.end(plan.restart);
      const endedAt = performance.now();
      store = await start(dir, clockBackMs);
      if (plan.restart === 'SIGKILL') recovery = await measureRecovery(store, stream, endedAt);
    }
    console.error(`querying ${name} …`);
    const timings = await measureQueries(store, stream, plan, run);
    await awaitOthers();
    const peakBytes = Math.max(ingest?.peakBytes ?? 0, peakSoFar());
    const measurement = { name, ingest, recovery, timings, peakBytes };
    if (!plan.warm) return measurement;
    console.error(`querying ${name} during ingest, until after the hour's end …`);
    const warmRun = {
      ...{ store, stream, clockBackMs, firstRound: plan.queryRounds, kinds: plan.kinds },
      sendRound: () => send(1, true),
      inTurn: <T>(work: () => Promise<T>) => turns.step(name, work),
    };
    return { ...measurement, warm: await measureWarm(warmRun, plan.warm) };
  } finally {
    await store.end(plan.end);
  }
}

async function measureIngest(
  store: Store,
  sendAll: () => Promise<Sent>,
  plan: Plan,
  { name, turns, stream, clockBackMs }: Run,
): Promise<Omit<Ingest, 'peakBytes'>> {
  if (plan.isRealTime) await sleep(Math.max(0, startOf(stream) + clockBackMs - Date.now()));
  const cpuSeconds = () => sumOf(store, (pid) => cpuOf(pid).total);
  const storeBefore = cpuSeconds();
  const send = async () => {
    const [startedAt, senderBefore] = [performance.now(), cpuOf(process.pid).total];
    const sent = await sendAll();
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

async function measureRecovery(store: Store, stream: StreamOptions, endedAt: number): Promise<Recovery> {
  const { request, samples } = completenessOf(stream);
  let wrongResponses = 0;
  for (; performance.now() - endedAt < recoveryMsMax; await sleep(probePauseMs)) {
    const { result } = await ask(store, request, stream.endMs);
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
      const timing = await turns.step(name, () => ask(store, request, stream.endMs));
      timings.push({ kind, round, key: keys[i]!.request, ...timing });
    }
  }
  return timings;
}
