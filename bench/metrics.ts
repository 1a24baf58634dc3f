// `npm run bench metrics [-- --pods 250 --steps 200 --prometheus PATH --victoria-metrics PATH]`: measures ingest, storage and
// PromQL. SignalDB and each peer in turn store the same samples, compact them, and get the same requests, with a restart before each question.
import { parseArgs } from 'node:util';
import { remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { postUntilAccepted, protobufHeaders, uncompressed } from './kit/sender.ts';
import { isEmpty, roughDifferenceOf } from './metrics/compare.ts';
import { type Database, peerNames, startPeer, startSignaldb } from './metrics/databases.ts';
import { type Question, questionsOf } from './metrics/questions.ts';
import { pointsPerPod, type ScrapeOptions, scrapes, seriesPerPod } from './metrics/scrapes.ts';
import { cpuOf, peakMemoryOf, runTimeMsOf, untilIdle } from './process-usage.ts';
import { programAt } from './program.ts';
import { figure, hardware, printTable, summaryRows } from './report.ts';

const hourMs = 3_600_000;
const requestsAtOnce = 4;
/** A question is repeated until SignalDB has used about this much CPU time for it, or `--rounds` times. */
const repeatedCpuMsMax = 2000;

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      pods: { type: 'string', default: '250' },
      steps: { type: 'string', default: '200' },
      interval: { type: 'string', default: '15' },
      churn: { type: 'string', default: '0' },
      rounds: { type: 'string', default: '300' },
      'remote-write': { type: 'boolean', default: false },
      memory: { type: 'string' },
      prometheus: { type: 'string' },
      'victoria-metrics': { type: 'string' },
    },
  });
  const [pods, steps, intervalMs] = [Number(values.pods), Number(values.steps), 1000 * Number(values.interval)];
  // The samples are in hours that have passed, so that all of them are compacted.
  const startMs = (Math.floor((Date.now() - steps * intervalMs) / hourMs) - 2) * hourMs;
  const load = { pods, steps, intervalMs, startMs, churn: Number(values.churn), isRemoteWrite: values['remote-write'] };
  const starts = [() => startSignaldb(values.memory)];
  for (const name of peerNames) {
    if (values[name] === undefined) continue;
    const program = programAt(values[name]);
    starts.push(() => startPeer(name, program));
  }
  const questions = questionsOf(load);
  const results: Result[] = [];
  for (const start of starts)
    results.push(await run(await start(), load, questions, Number(values.rounds), results[0]));
  console.log(
    `\n${figure(pods * steps * seriesPerPod)} samples of ${figure(pods * seriesPerPod)} series; ${hardware()}.`,
  );
  report(results, questions);
}

interface Answer {
  /** CPU time in milliseconds, of the first request after a restart and of each later one. */
  readonly firstMs: number;
  readonly repeatedMs: number;
  /** The response to each variant. */
  readonly bodies: readonly string[];
}

interface Result {
  readonly name: string;
  readonly storage: readonly (readonly [string, string])[];
  /** By question: an answer, or why there is none. */
  readonly answers: readonly (Answer | string)[];
}

async function run(
  started: Database,
  load: ScrapeOptions,
  questions: readonly Question[],
  rounds: number,
  own: Result | undefined,
): Promise<Result> {
  let database = started;
  try {
    const { name, pid } = database;
    const samples = load.pods * load.steps * seriesPerPod;
    console.error(`writing to ${name} …`);
    const idle = cpuOf(pid).total;
    const [url, headers] = load.isRemoteWrite
      ? [database.remoteWriteUrl, remoteWriteHeaders[1]]
      : [database.otlpUrl, protobufHeaders];
    for (const requests of scrapes(load))
      await Promise.all(Array.from({ length: requestsAtOnce }, () => sendEach(url, headers, requests)));
    await database.flush(load.isRemoteWrite ? samples : load.pods * load.steps * pointsPerPod);
    const writing = cpuOf(pid).total - idle;
    const writingBytes = peakMemoryOf(pid);
    database = await database.restart();
    console.error(`compacting ${name} …`);
    const restarted = cpuOf(database.pid).total;
    const bytes = await database.compact();
    const compacting = cpuOf(database.pid).total - restarted;
    const storage: [string, string][] = [
      ['samples per CPU-second', figure(samples / writing)],
      ['the same, with compaction', figure(samples / (writing + compacting))],
      ['bytes a sample', (bytes / samples).toFixed(2)],
      ['peak memory while writing, MiB', figure(writingBytes / 2 ** 20)],
      ['peak memory while compacting, MiB', figure(peakMemoryOf(database.pid) / 2 ** 20)],
    ];
    console.error(`querying ${name} …`);
    const answers: (Answer | string)[] = [];
    let queryingBytes = 0;
    for (const [i, question] of questions.entries()) {
      database = await database.restart();
      answers.push(await measure(database, question, rounds, own?.answers[i]).catch((error: Error) => error.message));
      queryingBytes = Math.max(queryingBytes, peakMemoryOf(database.pid));
    }
    storage.push(['peak memory while querying, MiB', figure(queryingBytes / 2 ** 20)]);
    return { name, storage, answers };
  } finally {
    await database.stop();
  }
}

/** Takes requests from the list and sends them, until none is left. */
async function sendEach(url: string, headers: Record<string, string>, requests: Uint8Array[]): Promise<void> {
  for (let body = requests.pop(); body; body = requests.pop()) await postUntilAccepted(url, headers, body);
}

/** Asks `count` variants of a question, or as many as `cpuMsMax` allows. Returns the mean CPU time. */
async function timeVariants(
  { apiUrl, pid }: Database,
  question: Question,
  bodies: string[],
  count: number,
  cpuMsMax: number,
) {
  const before = runTimeMsOf(pid);
  let asked = 0;
  do {
    const response = await fetch(`${apiUrl}/api/v1/${question.request(bodies.length)}`, { headers: uncompressed });
    bodies.push(await response.text());
    if (!response.ok) throw new Error(bodies.at(-1)!.slice(0, 300));
  } while (++asked < count && runTimeMsOf(pid) - before < cpuMsMax);
  return (runTimeMsOf(pid) - before) / asked;
}

/**
 * Asks a database that has just started. The first half of the repetitions warms the compiler up.
 * @param own SignalDB's answer. A peer gets the same requests
 */
async function measure(
  database: Database,
  question: Question,
  rounds: number,
  own: Answer | string | undefined,
): Promise<Answer> {
  const bodies: string[] = [];
  await untilIdle(database);
  const firstMs = await timeVariants(database, question, bodies, 1, Infinity);
  const known = typeof own === 'object' ? (own.bodies.length - 1) / 2 : undefined;
  await timeVariants(database, question, bodies, known ?? rounds / 2, known ? Infinity : repeatedCpuMsMax / 2);
  const repeatedMs = await timeVariants(database, question, bodies, bodies.length - 1, Infinity);
  return { firstMs, repeatedMs, bodies };
}

function report(results: readonly Result[], questions: readonly Question[]): void {
  const own = results[0]!;
  printTable([
    ['', ...results.map(({ name }) => name)],
    ...own.storage.map(([what], i) => [what, ...results.map(({ storage }) => storage[i]![1])]),
  ]);
  const timesOf = (answer: Answer | string) =>
    typeof answer === 'string' ? [Number.NaN, Number.NaN] : [answer.firstMs, answer.repeatedMs];
  const cells = (answer: Answer | string) => (typeof answer === 'string' ? ['fails', ''] : timesOf(answer).map(figure));
  printTable([
    ['CPU ms', ...results.flatMap(({ name }) => [`${name}: cold`, 'repeated'])],
    ...questions.map(({ name }, i) => [name, ...results.flatMap(({ answers }) => cells(answers[i]!))]),
    ...summaryRows(
      questions.map((_, i) => results.flatMap(({ answers }) => timesOf(answers[i]!))),
      2,
    ),
  ]);
  for (const { name, answers } of results)
    for (const [i, answer] of answers.entries()) {
      const problem = problemOf(answer, own.answers[i]!);
      if (problem === undefined) continue;
      console.log(`${name}, ${questions[i]!.name}: ${problem}`);
      process.exitCode = 1;
    }
}

function problemOf(answer: Answer | string, own: Answer | string): string | undefined {
  if (typeof answer === 'string') return answer;
  for (const [variant, body] of answer.bodies.entries()) {
    const problem = isEmpty(body)
      ? 'the response is empty'
      : typeof own === 'string'
        ? undefined
        : roughDifferenceOf(own.bodies[variant]!, body);
    if (problem !== undefined) return `request ${variant}: ${problem}`;
  }
  return undefined;
}
