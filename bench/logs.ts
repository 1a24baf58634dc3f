// `npm run bench logs [-- --lines 2000000 --victoria-logs PATH]`: measures ingest, storage and LogQL. SignalDB and
// VictoriaLogs store the same lines, compact them, restart, and get the same questions.
import { parseArgs } from 'node:util';
import { type Database, type Period, startSignaldb, startVictoriaLogs } from './logs/databases.ts';
import { logRequests } from './logs/lines.ts';
import { questionsOf } from './logs/questions.ts';
import { postUntilAccepted, protobufHeaders } from './post.ts';
import { cpuOf, peakMemoryOf, runTimeMsOf } from './process-usage.ts';
import { programAt } from './program.ts';
import { figure, hardware, printTable, summaryRows } from './report.ts';
import { pause } from './system.ts';

const linesPerSecond = 667;
/** Queries of these other lines let V8 compile the code, and leave the measured lines out of all caches. */
const warmUpLines = 200_000;
const warmUpRounds = 30;

interface Lines {
  readonly count: number;
  readonly startNs: bigint;
  readonly period: Period;
}

/** Lines that begin at a whole hour and end before a time. Their hours have passed, so all of them are compacted. */
function linesBefore(endSeconds: number, count: number): Lines {
  const seconds = 60 * Math.ceil(count / linesPerSecond / 60 + 0.01);
  const start = Math.floor((endSeconds - seconds) / 3600) * 3600;
  return { count, startNs: BigInt(start) * 1_000_000_000n, period: { start: start - 60, end: start + seconds } };
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      lines: { type: 'string', default: '2000000' },
      rounds: { type: 'string', default: '10' },
      memory: { type: 'string' },
      'victoria-logs': { type: 'string' },
    },
  });
  const lines = Number(values.lines);
  const measured = linesBefore(Date.now() / 1000 - 2 * 3600, lines);
  const warmUp = linesBefore(measured.period.start - 3600, Math.min(lines, warmUpLines));
  const program = values['victoria-logs'] && programAt(values['victoria-logs']);
  const databases = [await startSignaldb(values.memory)];
  try {
    if (program) databases.push(await startVictoriaLogs(program));
    const storage = await store(databases, [warmUp, measured]);
    const queries = await query(databases, { measured, warmUp }, Number(values.rounds));
    console.log(`\n${figure(lines)} lines; ${hardware()}.`);
    printTable(storage);
    printTable(queries);
  } finally {
    await Promise.all(databases.map((database) => database.stop()));
  }
}

function* requestsOf(all: readonly Lines[]): Generator<Uint8Array, undefined> {
  for (const { count, startNs } of all) yield* logRequests({ lines: count, linesPerSecond, startNs });
}

/** 600,000 lines. */
const requestsInTurn = 300;

/** The databases take turns, so that each gets the requests as fast as it takes them, and has the machine to itself. */
async function write(databases: readonly Database[], all: readonly Lines[]): Promise<void> {
  const requests = requestsOf(all);
  const take = (count: number) => Array.from({ length: count }, () => requests.next().value ?? []).flat();
  for (let turn = take(requestsInTurn); turn.length > 0; ) {
    const next: Uint8Array[] = [];
    for (const database of databases) {
      for (const body of turn) {
        const sent = postUntilAccepted(database.otlpUrl, protobufHeaders, body);
        // The next turn is made while the last database works. The pause lets the request leave first.
        if (database === databases.at(-1)) await Promise.race([sent, pause(2)]).then(() => next.push(...take(1)));
        await sent;
      }
    }
    turn = next;
  }
}

async function restart(databases: Database[]): Promise<void> {
  for (const [i, database] of databases.entries()) databases[i] = await database.restart();
}

/** Writes and compacts the lines. Returns the table of results. */
async function store(databases: Database[], all: readonly Lines[]): Promise<string[][]> {
  const lines = all.reduce((sum, { count }) => sum + count, 0);
  const cpuSince = (before?: readonly number[]) => databases.map(({ pid }, i) => cpuOf(pid).total - (before?.[i] ?? 0));
  console.error('writing …');
  const idle = cpuSince();
  await write(databases, all);
  const writing = await Promise.all(databases.map(({ flush }, i) => flush(lines).then(() => cpuSince(idle)[i]!)));
  await restart(databases);
  console.error('compacting …');
  const restarted = cpuSince();
  const bytes = await Promise.all(databases.map((database) => database.compact()));
  const compacting = cpuSince(restarted);
  await restart(databases);
  return [
    ['', ...databases.map(({ name }) => name)],
    ['lines per CPU-second', ...writing.map((seconds) => figure(lines / seconds))],
    ['the same, with compaction', ...writing.map((seconds, i) => figure(lines / (seconds + compacting[i]!)))],
    ['bytes a line, with indexes', ...bytes.map((size) => (size / lines).toFixed(1))],
  ];
}

/** Asks all databases each question. Returns their CPU times in milliseconds, by question and database. */
async function askAll(databases: readonly Database[], { count, period }: Lines, round: number): Promise<number[][]> {
  const times: number[][] = [];
  for (const { name, request } of questionsOf(count)) {
    const asked = request(round);
    const [own, counts]: [number[], number[]] = [[], []];
    for (const { pid, ask } of databases) {
      const before = runTimeMsOf(pid);
      counts.push(await ask(asked, period));
      own.push(runTimeMsOf(pid) - before);
    }
    times.push(own);
    if (counts.every((count) => count > 0 && count === counts[0])) continue;
    console.log(`${name}: the responses are empty or differ: ${counts.join(' and ')} lines`);
    process.exitCode = 1;
  }
  return times;
}

/** Asks each question after a start, after another start and a warm-up, and in further rounds. Returns the table of results. */
async function query(
  databases: Database[],
  { measured, warmUp }: Record<'measured' | 'warmUp', Lines>,
  rounds: number,
): Promise<string[][]> {
  console.error('querying …');
  // This loads the code and the lists of files. No line matches.
  const none = { query: '{job="none"}', logsql: '{job="none"}', kind: 'lines' } as const;
  const open = () => Promise.all(databases.map(({ ask }) => ask(none, measured.period)));
  await open();
  const cold = await askAll(databases, measured, 0);
  await restart(databases);
  for (let round = 0; round < warmUpRounds; round++) await askAll(databases, warmUp, round);
  await open();
  const first = await askAll(databases, measured, 0);
  const later: number[][][] = [];
  for (let round = 1; round <= rounds; round++) later.push(await askAll(databases, measured, round));
  const median = (list: readonly number[]) => list.toSorted((a, b) => a - b)[list.length >> 1] ?? NaN;
  const questions = questionsOf(measured.count);
  const times = questions.map((_, q) =>
    databases.flatMap((_, d) => [cold[q]![d]!, first[q]![d]!, median(later.map((round) => round[q]![d]!))]),
  );
  return [
    ['CPU ms', ...databases.flatMap(({ name }) => [`${name}: cold`, 'uncached', 'repeated'])],
    ...questions.map(({ name }, q) => [name, ...times[q]!.map(figure)]),
    ...summaryRows(times, 3),
    ['peak memory, MiB', ...databases.flatMap(({ pid }) => ['', '', figure(peakMemoryOf(pid) / 2 ** 20)])],
  ];
}
