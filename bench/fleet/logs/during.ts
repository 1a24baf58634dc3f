// Sends the lines, and meanwhile queries all that have arrived.
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { pause } from '../../kit/system.ts';
import { askEach, type LogServer, type Timing } from '../../logs/ask.ts';
import { figure, summaryRows } from '../../report.ts';
import { queriesOf } from './queries.ts';

interface Load {
  readonly urls: readonly string[];
  /** A Unix time, in seconds. */
  readonly start: number;
  readonly seconds: number;
  readonly nodes: number;
  readonly isRealTime: boolean;
  /** How far the clock of the lines is behind the machine's. */
  readonly clockBackMs: number;
}

interface Rounds {
  readonly names: readonly string[];
  /** The number of the first one, for `queriesOf`. */
  readonly first: number;
  readonly count: number;
  /** Untimed warm-up rounds. They query other pods and steps, so no timed query finds a cached result. */
  readonly warm: number;
  readonly unit: keyof Timing;
}

const stepSeconds = 10;
/** Until then, some queries have no result. */
const firstSeconds = 70;
const [warmKinds, warmSeconds] = [10, 31];
/** VictoriaLogs shows a line about a second after it has acknowledged it. */
const visibleMs = 2000;

/** Returns the numbers of requests and lines, and a table of the queries' times if there were any. */
export async function sendAndQuery(servers: readonly LogServer[], load: Load, rounds: Rounds) {
  const { start, seconds } = load;
  const progress = new Int32Array(new SharedArrayBuffer(4));
  await using worker = new Worker(new URL('./sender-thread.ts', import.meta.url), {
    workerData: { ...load, progress },
  });
  const sent = once(worker, 'message');
  const hasEnded = sent.then(
    () => true,
    () => true,
  );
  const times = rounds.names.map((): number[][] => []);
  for (let round = 0; round < rounds.count && seconds > firstSeconds; round++) {
    const length =
      firstSeconds + stepSeconds * Math.floor((round * (seconds - firstSeconds)) / rounds.count / stepSeconds);
    while (Atomics.load(progress, 0) < length) if (await Promise.race([hasEnded, pause(100)])) break;
    if (await Promise.race([hasEnded, pause(visibleMs)])) break;
    const range = { start, end: start + length, step: stepSeconds };
    for (let early = 0; round === 0 && early < rounds.warm; early++) {
      const queries = queriesOf(rounds.first + rounds.count + (early % warmKinds));
      const short = { ...range, start: start + (early % warmSeconds), step: 1 + (early % (stepSeconds - 1)) };
      for (const name of rounds.names) await askEach(servers, queries[name]!, short, { compares: false });
    }
    for (const [i, name] of rounds.names.entries()) {
      const timings = await askEach(servers, queriesOf(rounds.first + round)[name]!, range);
      times[i]!.push(timings.map((timing) => timing[rounds.unit]));
    }
  }
  const [counts] = (await sent) as [{ requests: number; lines: number }];
  return { ...counts, table: times[0]?.length ? tableOf(servers, rounds, times) : undefined };
}

/** @param times by query, round and server */
function tableOf(servers: readonly LogServer[], { names, unit }: Rounds, times: number[][][]): string[][] {
  const rows = times.map((ofRounds) =>
    servers.flatMap((_, server) => {
      const sorted = ofRounds.map((round) => round[server]!).sort((a, b) => a - b);
      return [sorted[(sorted.length - 1) >> 1]!, sorted.at(-1)!];
    }),
  );
  const excess = (rounds: number[][]) =>
    servers.length > 1 ? `${rounds.filter(([own, peer]) => own! > 2 * peer! + 30).length} of ${rounds.length}` : '';
  return [
    [
      `${unit === 'ms' ? 'ms' : 'CPU ms'} during ingest`,
      ...servers.flatMap(({ name }) => [`${name}: median`, 'worst']),
      "rounds over twice the peer's time plus 30 ms",
    ],
    ...names.map((name, i) => [name, ...rows[i]!.map(figure), excess(times[i]!)]),
    ...summaryRows(rows, 2).map((row, i) => [...row, i === 0 ? excess(times.flat()) : '']),
  ];
}
