// The state of a server that has run for long. The stream continues in real time, the store gets many queries that
// aren't timed, and then new ones across an hour's end.
import { setTimeout as sleep } from 'node:timers/promises';
import { ask, type Timing } from './ask.ts';
import { intervalMs } from './cluster.ts';
import { heaviestKind, queriesOf } from './queries.ts';
import type { Store } from './stores.ts';
import type { StreamOptions } from './stream.ts';

export interface WarmPlan {
  /** The number of queries before the timed ones. */
  readonly queries: number;
  /** The rounds of timed queries. Each takes one interval of the stream. */
  readonly rounds: number;
  /** The time from the stream's end to the hour's end. */
  readonly leadMs: number;
}

export interface Warm {
  readonly timings: readonly Timing[];
  /** How long after its time the first timed query was asked. */
  readonly lateMs: number;
}

export interface WarmRun {
  readonly store: Store;
  readonly stream: StreamOptions;
  readonly clockBackMs: number;
  /** The number of the first round of queries that the store hasn't had. */
  readonly firstRound: number;
  readonly kinds: RegExp;
  /** Sends the stream's next round in real time. */
  sendRound(): Promise<unknown>;
  /** Runs a timed query, in turn with the stores that run at the same time. */
  inTurn<T>(work: () => Promise<T>): Promise<T>;
}

/** Timed rounds before the hour's end, if there are at least twice as many in all. */
const roundsBeforeHour = 2;
/** The heaviest kind is in one of this many untimed rounds. It takes longer than all others together. */
const roundsPerHeaviest = 10;

/** How many rounds follow the stream until the last timed query. */
export const laterRoundsOf = ({ rounds, leadMs }: WarmPlan): number =>
  leadMs / intervalMs - Math.min(roundsBeforeHour, Math.floor(rounds / 2)) + rounds;

export async function measureWarm(run: WarmRun, plan: WarmPlan): Promise<Warm> {
  const { store, stream, kinds, firstRound } = run;
  const laterRounds = laterRoundsOf(plan);
  const queriesAt = (endMs: number, round: number, later: number) =>
    queriesOf({ ...stream, endMs }, round, later).filter(({ kind }) => kinds.test(kind));
  let [acknowledged, isOver] = [0, false];
  /** Element `i` resolves when the store has `i` later rounds. */
  const sent = [Promise.resolve()];
  for (let later = 1; later <= laterRounds; later++)
    sent.push(
      sent[later - 1]!.then(async () => {
        if (!isOver) await run.sendRound();
        acknowledged = later;
      }),
    );
  const ended = sent[laterRounds]!.catch(() => {});

  async function askUntimed(): Promise<void> {
    for (let round = firstRound + plan.rounds, left = plan.queries; left > 0; round++) {
      const all = queriesAt(stream.endMs, round, acknowledged);
      if (all.length === 0) return;
      const queries = all.filter(({ kind }) => kind !== heaviestKind || round % roundsPerHeaviest === 0).slice(0, left);
      for (const { kind, request } of queries) {
        const { result } = await ask(store, request, stream.endMs);
        if (typeof result === 'string') throw new Error(`the query "${kind}" failed before the timed ones: ${result}`);
      }
      left -= queries.length;
    }
  }

  /** The queries of a round are spread over an interval, and read up to that interval's start. */
  async function askTimed(): Promise<Warm> {
    const timings: Timing[] = [];
    let lateMs: number | undefined;
    for (let later = laterRounds - plan.rounds, round = firstRound; later < laterRounds; later++, round++) {
      const keys = queriesAt(0, round, later);
      for (const [i, { kind, request }] of queriesAt(stream.endMs, round, later).entries()) {
        const dueMs = stream.endMs + (later + (i + 0.5) / keys.length) * intervalMs + run.clockBackMs;
        await Promise.all([sent[later], sleep(Math.max(0, dueMs - Date.now()))]);
        lateMs ??= Date.now() - dueMs;
        const timing = await run.inTurn(() => ask(store, request, stream.endMs));
        // Prometheus' lists also have series outside their times, so they depend on what has just arrived.
        const isCompared = request.startsWith('query') || typeof timing.result === 'string';
        timings.push({ kind, round, key: keys[i]!.request, ...timing, ...(!isCompared && { result: {} }) });
      }
    }
    return { timings, lateMs: lateMs ?? 0 };
  }

  try {
    await askUntimed();
    const warm = await askTimed();
    await sent[laterRounds];
    return warm;
  } finally {
    isOver = true;
    await ended;
  }
}
