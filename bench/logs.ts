// `npm run bench logs [-- --lines 2000000 --victoria-logs PATH]`: measures ingest, storage and LogQL. SignalDB and
// VictoriaLogs store the same lines, compact them, and get the same queries. With `--dir`, a later run only queries.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { postUntilAccepted, protobufHeaders } from './kit/sender.ts';
import { pause } from './kit/system.ts';
import { askEach, type Range } from './logs/ask.ts';
import { type Database, startSignaldb, startVictoriaLogs } from './logs/databases.ts';
import { logRequests } from './logs/lines.ts';
import { questionsOf } from './logs/questions.ts';
import { cpuOf, peakMemoryOf, untilIdle } from './process-usage.ts';
import { programAt, userPath } from './program.ts';
import { figure, hardware, printTable, summaryRows } from './report.ts';

const linesPerSecond = 667;
/** Queries of these other lines let V8 compile the code, and leave the measured lines out of all caches. */
const warmUpLines = 200_000;
const warmUpRounds = 30;

interface Lines {
  readonly count: number;
  readonly range: Range;
}

/** What a directory has. */
interface Stored extends Record<'measured' | 'warmUp', Lines> {
  /** The table of its ingest, with a column for each database. */
  readonly storage: string[][];
}

/** Lines that begin at a whole hour and end before a time. Their hours have passed, so all of them are compacted. */
function linesBefore(endSeconds: number, count: number): Lines {
  const seconds = 60 * Math.ceil(count / linesPerSecond / 60 + 0.01);
  const start = Math.floor((endSeconds - seconds) / 3600) * 3600;
  return { count, range: { start, end: start + seconds, step: 60 } };
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      lines: { type: 'string', default: '2000000' },
      rounds: { type: 'string', default: '10' },
      memory: { type: 'string' },
      'victoria-logs': { type: 'string' },
      dir: { type: 'string' },
    },
  });
  const program = values['victoria-logs'] && programAt(values['victoria-logs']);
  await using cleanUp = new AsyncDisposableStack();
  const dir = values.dir
    ? userPath(values.dir)
    : cleanUp.adopt(await mkdtemp(join(tmpdir(), 'signaldb-bench-logs-')), (path) => rm(path, { recursive: true }));
  await mkdir(dir, { recursive: true });
  const description = join(dir, 'logs.json');
  let stored: Stored | undefined = existsSync(description)
    ? JSON.parse(await readFile(description, 'utf8'))
    : undefined;
  if (stored ? program && !existsSync(join(dir, 'victoria-logs')) : (await readdir(dir)).length > 0)
    throw new Error(`${dir} lacks the lines of a database; delete it, or choose another --dir`);
  const databases = [await startSignaldb(join(dir, 'signaldb'), values.memory)];
  cleanUp.defer(async () => void (await Promise.all(databases.map((database) => database.end()))));
  if (program) databases.push(await startVictoriaLogs(program, join(dir, 'victoria-logs')));
  if (!stored) {
    const measured = linesBefore(Date.now() / 1000 - 2 * 3600, Number(values.lines));
    const warmUp = linesBefore(measured.range.start - 3600, Math.min(measured.count, warmUpLines));
    stored = { measured, warmUp, storage: await store(databases, [warmUp, measured]) };
    await writeFile(description, JSON.stringify(stored));
  }
  const queries = await query(databases, stored, Number(values.rounds));
  console.log(`\n${figure(stored.measured.count)} lines; ${hardware()}.`);
  printTable(stored.storage);
  printTable(queries);
}

function* requestsOf(all: readonly Lines[]): Generator<Uint8Array, undefined> {
  for (const { count, range } of all)
    yield* logRequests({ lines: count, linesPerSecond, startNs: BigInt(range.start) * 1_000_000_000n });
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

async function restart(databases: Database[], maintains = false): Promise<void> {
  for (const [i, database] of databases.entries()) databases[i] = await database.restart({ maintains });
}

/** Writes and compacts the lines. Returns the table of results. */
async function store(databases: Database[], all: readonly Lines[]): Promise<string[][]> {
  const lines = all.reduce((sum, { count }) => sum + count, 0);
  const cpuSince = (before?: readonly number[]) => databases.map(({ pid }, i) => cpuOf(pid).total - (before?.[i] ?? 0));
  console.error('writing …');
  const idle = cpuSince();
  await write(databases, all);
  const writing = await Promise.all(databases.map(({ flush }, i) => flush(lines).then(() => cpuSince(idle)[i]!)));
  await restart(databases, true);
  console.error('compacting …');
  const restarted = cpuSince();
  const bytes = await Promise.all(databases.map((database) => database.compact()));
  const compacting = cpuSince(restarted);
  return [
    ['', ...databases.map(({ name }) => name)],
    ['lines per CPU-second', ...writing.map((seconds) => figure(lines / seconds))],
    ['the same, with compaction', ...writing.map((seconds, i) => figure(lines / (seconds + compacting[i]!)))],
    ['bytes a line, with indexes', ...bytes.map((size) => (size / lines).toFixed(1))],
  ];
}

/**
 * Asks all databases each question. Returns their CPU times in milliseconds, by question and database.
 * @param before is awaited before each question
 */
async function askAll(databases: Database[], { count, range }: Lines, round: number, before?: () => Promise<void>) {
  const times: number[][] = [];
  for (const { request } of questionsOf(count)) {
    await before?.();
    times.push((await askEach(databases, request(round), range)).map(({ cpuMs }) => cpuMs));
  }
  return times;
}

/**
 * Returns the table of results. The operating system has the files in memory throughout.
 * - Cold: each query is the first request that a new process gets.
 * - First: the process has only had queries of other lines, and the earlier queries of the table.
 * - Again: the median of further rounds. Where a round can't vary the query, SignalDB's cache has its result.
 */
async function query(databases: Database[], { measured, warmUp }: Stored, rounds: number): Promise<string[][]> {
  console.error('querying …');
  const startAnew = async () => {
    await restart(databases);
    // What remains of the start must not count as the query's CPU time.
    await Promise.all(databases.map((database) => untilIdle(database, 500)));
  };
  const cold = await askAll(databases, measured, 0, startAnew);
  await startAnew();
  for (let round = 0; round < warmUpRounds; round++) await askAll(databases, warmUp, round);
  const first = await askAll(databases, measured, 0);
  const later: number[][][] = [];
  for (let round = 1; round <= rounds; round++) later.push(await askAll(databases, measured, round));
  const median = (list: readonly number[]) => list.toSorted((a, b) => a - b)[list.length >> 1] ?? NaN;
  const questions = questionsOf(measured.count);
  const times = questions.map((_, q) =>
    databases.flatMap((_, d) => [cold[q]![d]!, first[q]![d]!, median(later.map((round) => round[q]![d]!))]),
  );
  return [
    ['CPU ms', ...databases.flatMap(({ name }) => [`${name}: cold`, 'first', 'again'])],
    ...questions.map(({ name }, q) => [name, ...times[q]!.map(figure)]),
    ...summaryRows(times, 3),
    ['peak memory, MiB', ...databases.flatMap(({ pid }) => ['', '', figure(peakMemoryOf(pid) / 2 ** 20)])],
  ];
}
