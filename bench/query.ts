// `npm run bench query [-- --spans 1000000 --rounds 200 --tempo PATH]`: measures look-ups of traces by id, searches and
// metrics over the Tempo API. SignalDB and each peer in turn store the same spans, restart, and get the same requests.
// Without a peer, the repeated requests also run during ingest at full rate.
import { parseArgs } from 'node:util';
import { ExportTraceServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/trace/v1/trace_service';
import { untilIdle } from './console/data.ts';
import { keepSending } from './load.ts';
import { sendAll } from './otlp-sender.ts';
import { peakMemoryOf } from './process-usage.ts';
import { differences } from './query/answers.ts';
import { type Measurement, measure, measureRepeated } from './query/measure.ts';
import { type Question, questionsOf, type StoredData, stepSeconds } from './query/questions.ts';
import { measureSmallSql } from './query/small-sql.ts';
import { figure, geometricMean, hardware, printTable } from './report.ts';
import { makeTraceRequests, type TraceRequestsOptions } from './spans.ts';
import { chosenPeers, peerFlags } from './subjects/peers.ts';
import { startSignaldb } from './subjects/signaldb.ts';
import type { Subject } from './subjects/subject.ts';

const spansPerRequest = 500;
const spansPerSecond = 20_000;
/** Tempo's queries leave out the last 30 seconds. */
const ageSecondsMin = 90;
/** Each query is asked this often by default, because V8 needs some hundred requests to compile the code well. */
const roundsUsual = '200';
const roundsDuringIngest = 8;

/** A column of the table, with a time in milliseconds for each question. */
interface Column {
  readonly heading: string;
  readonly timesMs: readonly (number | undefined)[];
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      spans: { type: 'string', default: '1000000' },
      rounds: { type: 'string', default: roundsUsual },
      ...peerFlags,
    },
  });
  const rounds = Number(values.rounds);
  const peers = chosenPeers(values);
  const { load, data } = planData(Math.ceil(Number(values.spans) / spansPerRequest), rounds + 1);
  const questions = questionsOf(data, rounds);
  const columns: Column[] = [];
  const mismatches: string[] = [];
  let own: Measurement[] | undefined;
  for (const start of [startSignaldb, ...peers]) {
    let subject = await start();
    try {
      await store(subject, load);
      const storingBytes = peakMemoryOf(subject.pid);
      subject = await subject.restart();
      console.error(`querying ${subject.name} …`);
      const measured: Measurement[] = [];
      for (const question of questions) measured.push(await measure(subject, question, rounds));
      own ??= measured;
      const [storing, querying] = [storingBytes, peakMemoryOf(subject.pid)].map((bytes) => figure(bytes / 2 ** 20));
      console.log(`${subject.name}: at most ${storing} MiB of memory while storing, and ${querying} while querying.`);
      const column = (heading: string, time: (measurement: Measurement) => number | undefined) =>
        columns.push({ heading, timesMs: measured.map(time) });
      column(`${subject.name}: cold`, ({ coldMs }) => coldMs);
      column('new', ({ firstTimeMs }) => firstTimeMs);
      column('repeated', ({ repeatedMs }) => repeatedMs);
      if (peers.length === 0) {
        column('repeated, p99', ({ repeatedP99Ms }) => repeatedP99Ms);
        column('repeated, CPU', ({ repeatedCpuMs }) => repeatedCpuMs);
        columns.push({ heading: 'repeated during ingest', timesMs: await duringIngest(subject, questions) });
      }
      for (const [i, { name }] of questions.entries()) {
        const { summary, variantDifferences } = measured[i]!;
        const found = [...differences(own[i]!.summary, summary), ...variantDifferences.map((d) => `new query: ${d}`)];
        if (found.length > 0) mismatches.push(`${subject.name}, ${name}: ${found.slice(0, 5).join('; ')}`);
      }
    } finally {
      await subject.stop();
    }
  }
  console.log(`\n${figure(load.requests * spansPerRequest)} spans; ${hardware()}. Times are in milliseconds.`);
  print(questions, columns);
  console.log(await measureSmallSql().catch((error: Error) => `SQL through ADBC wasn't measured: ${error.message}`));
  if (mismatches.length > 0) {
    console.log(`These answers differ, so their times aren't comparable:\n- ${mismatches.join('\n- ')}`);
    process.exitCode = 1;
  } else if (peers.length > 0) console.log(`All ${questions.length} questions got matching answers.`);
}

/** Chooses the spans, and takes ids of traces from their whole time range. */
function planData(requests: number, idsWanted: number): { load: TraceRequestsOptions; data: StoredData } {
  const steps = Math.ceil((requests * spansPerRequest) / spansPerSecond / stepSeconds);
  const first = (Math.floor((Date.now() / 1000 - ageSecondsMin) / stepSeconds) - steps) * stepSeconds;
  const load = { requests, spansPerRequest, spansPerSecond, seed: 1, startTimeNs: BigInt(first) * 1_000_000_000n };
  const traceIds: string[] = [];
  let count = 0;
  for (const body of makeTraceRequests(load)) {
    const missing = Math.floor((++count * idsWanted) / requests) - traceIds.length;
    if (missing <= 0) continue;
    const spans = ExportTraceServiceRequest.decode(body).resourceSpans.flatMap(
      ({ scopeSpans }) => scopeSpans[0]!.spans,
    );
    traceIds.push(...[...new Set(spans.map(({ traceId }) => Buffer.from(traceId).toString('hex')))].slice(0, missing));
  }
  return { load, data: { start: first - stepSeconds, end: first + (steps + 1) * stepSeconds, traceIds } };
}

async function store(subject: Subject, load: TraceRequestsOptions): Promise<void> {
  const spans = load.requests * spansPerRequest;
  console.error(`storing ${spans} spans in ${subject.name} …`);
  const { refused } = await sendAll(makeTraceRequests(load), { url: subject.otlpGrpcUrl, concurrency: 8 });
  if (refused > 0) throw new Error(`${subject.name} rejected ${refused} requests`);
  await subject.stored(spans);
  await untilIdle(subject, 2000);
}

/** Another process sends, so that the measured times aren't those of the sender. */
async function duringIngest(subject: Subject, questions: readonly Question[]): Promise<number[]> {
  // The spans' times advance about as fast as they come.
  const load = { spansPerRequest, concurrency: 8, seed: 2, startTimeMs: Date.now(), spansPerSecond: 100_000 };
  const ingest = await keepSending({ ...load, url: subject.otlpGrpcUrl });
  try {
    const timesMs: number[] = [];
    for (const question of questions) timesMs.push(await measureRepeated(subject, question, roundsDuringIngest));
    return timesMs;
  } finally {
    await ingest.stop();
  }
}

function print(questions: readonly Question[], columns: readonly Column[]): void {
  const cell = (ms: number | undefined) => (ms === undefined ? '' : figure(ms));
  const meanOfSearches = ({ timesMs }: Column) => {
    const searches = timesMs.filter((_, i) => questions[i]!.isSearch).map((ms) => ms!);
    return `**${figure(geometricMean(searches))}**`;
  };
  printTable([
    ['query', ...columns.map(({ heading }) => heading)],
    ...questions.map(({ name }, i) => [name, ...columns.map(({ timesMs }) => cell(timesMs[i]))]),
    ['**geometric mean of the searches**', ...columns.map(meanOfSearches)],
  ]);
}
