// `npm run bench metrics [-- --pods 250 --steps 200 --prometheus PATH --victoria-metrics PATH]`: measures ingest, storage and
// PromQL. SignalDB and each peer in turn store the same samples, compact them, restart, and get the same requests.
import { parseArgs } from 'node:util';
import { remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { type Database, peerNames, startPeer, startSignaldb } from './metrics/databases.ts';
import { type Question, questionsOf, summaryOf } from './metrics/questions.ts';
import { pointsPerPod, type ScrapeOptions, scrapes, seriesPerPod } from './metrics/scrapes.ts';
import { postUntilAccepted, protobufHeaders, uncompressed } from './post.ts';
import { cpuOf, peakMemoryOf, runTimeMsOf } from './process-usage.ts';
import { programAt } from './program.ts';
import { figure, hardware, printTable, summaryRows } from './report.ts';

const hourMs = 3_600_000;
const requestsAtOnce = 4;
/** A question is repeated until it has used this much CPU time, or `--rounds` times. */
const repeatedCpuMsMax = 2000;
/** VictoriaMetrics computes rates in its own way. */
const meanTolerance = 0.03;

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
  for (const start of starts.toReversed())
    results.unshift(await run(await start(), load, questions, Number(values.rounds)));
  console.log(
    `\n${figure(pods * steps * seriesPerPod)} samples of ${figure(pods * seriesPerPod)} series; ${hardware()}.`,
  );
  report(results, questions);
}

interface Answer {
  /** CPU time in milliseconds, of the first request after the restart and of each later one. */
  readonly firstMs: number;
  readonly repeatedMs: number;
  readonly summary: ReturnType<typeof summaryOf>;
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
    database = await database.restart();
    console.error(`querying ${name} …`);
    const answers = await measure(database, questions, rounds);
    storage.push(['peak memory while querying, MiB', figure(peakMemoryOf(database.pid) / 2 ** 20)]);
    return { name, storage, answers };
  } finally {
    await database.stop();
  }
}

/** Takes requests from the list and sends them, until none is left. */
async function sendEach(url: string, headers: Record<string, string>, requests: Uint8Array[]): Promise<void> {
  for (let body = requests.pop(); body; body = requests.pop()) await postUntilAccepted(url, headers, body);
}

/** Asks each question once, and then repeats each. The first half of the repetitions warms the compiler up. */
async function measure(
  { apiUrl, pid }: Database,
  questions: readonly Question[],
  rounds: number,
): Promise<(Answer | string)[]> {
  const timed = async (question: Question, from: number, count: number) => {
    const before = runTimeMsOf(pid);
    let [asked, body] = [0, ''];
    do {
      const response = await fetch(`${apiUrl}/api/v1/${question.request(from + asked++)}`, { headers: uncompressed });
      body = await response.text();
      if (!response.ok) throw new Error(body.slice(0, 300));
    } while (asked < count && runTimeMsOf(pid) - before < repeatedCpuMsMax / 2);
    return { ms: (runTimeMsOf(pid) - before) / asked, body };
  };
  const failure = (error: Error) => error.message;
  // This request loads the code, and reads no samples.
  await timed({ name: '', request: () => 'query?query=nothing&time=0' }, 0, 1);
  const firsts = [];
  for (const question of questions) firsts.push(await timed(question, 0, 1).catch(failure));
  const answers: (Answer | string)[] = [];
  for (const [i, first] of firsts.entries()) {
    if (typeof first === 'string') answers.push(first);
    else {
      await timed(questions[i]!, 1, rounds / 2);
      const { ms } = await timed(questions[i]!, rounds, rounds / 2);
      answers.push({ firstMs: first.ms, repeatedMs: ms, summary: summaryOf(first.body) });
    }
  }
  return answers;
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
  if (answer.summary.count === 0) return 'the response is empty';
  if (typeof own === 'string') return undefined;
  const [a, b] = [answer.summary, own.summary];
  const isEqual = a.count === b.count && Math.abs(a.mean - b.mean) <= meanTolerance * Math.abs(b.mean);
  return isEqual ? undefined : `the response differs: ${JSON.stringify(a)}, and SignalDB has ${JSON.stringify(b)}`;
}
