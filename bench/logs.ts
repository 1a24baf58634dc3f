// `npm run bench logs [-- --lines 2000000 --victoria-logs PATH]`: measures ingest, storage and LogQL. SignalDB and
// VictoriaLogs store the same lines, compact them, restart, and get the same questions.
import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { type Database, type Period, startSignaldb, startVictoriaLogs } from './logs/databases.ts';
import { logRequests } from './logs/lines.ts';
import { type Question, questionsOf } from './logs/questions.ts';
import { cpuOf, peakMemoryOf, runTimeMsOf } from './process-usage.ts';
import { figure, hardware, printTable } from './report.ts';
import { pause } from './system.ts';

const linesPerSecond = 667;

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
  const seconds = 60 * Math.ceil(lines / linesPerSecond / 60 + 0.01);
  // The lines are in hours that have passed, so that all of them are compacted.
  const start = (Math.floor((Date.now() / 1000 - seconds) / 3600) - 2) * 3600;
  const period = { start: start - 60, end: start + seconds };
  // npm runs scripts in the root folder, and names the user's folder in INIT_CWD.
  const program = values['victoria-logs'] && resolve(process.env.INIT_CWD ?? '.', values['victoria-logs']);
  if (program) accessSync(program, constants.X_OK);
  const databases = [await startSignaldb(values.memory)];
  try {
    if (program) databases.push(await startVictoriaLogs(program));
    const storage = await store(databases, lines, start);
    const queries = await query(databases, questionsOf(lines), period, Number(values.rounds));
    console.log(`\n${figure(lines)} lines; ${hardware()}.`);
    printTable(storage);
    printTable(queries);
  } finally {
    await Promise.all(databases.map((database) => database.stop()));
  }
}

/** A busy database gets the request again. */
async function send(url: string, body: Uint8Array): Promise<void> {
  for (; ; await pause(200)) {
    const headers = { 'content-type': 'application/x-protobuf' };
    const response = await fetch(url, { method: 'POST', headers, body: body as Uint8Array<ArrayBuffer> });
    const text = await response.text();
    if (response.ok) return;
    if (response.status !== 429 && response.status !== 503)
      throw new Error(`${url} answered ${response.status}: ${text}`);
  }
}

async function restart(databases: Database[]): Promise<void> {
  for (const [i, database] of databases.entries()) databases[i] = await database.restart();
}

/** Writes and compacts the lines. Returns the table of results. */
async function store(databases: Database[], lines: number, start: number): Promise<string[][]> {
  const cpuSince = (before?: readonly number[]) => databases.map(({ pid }, i) => cpuOf(pid).total - (before?.[i] ?? 0));
  console.error('writing …');
  const idle = cpuSince();
  for (const body of logRequests({ lines, linesPerSecond, startNs: BigInt(start) * 1_000_000_000n }))
    await Promise.all(databases.map(({ otlpUrl }) => send(otlpUrl, body)));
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

/** Asks each question once after the restart, and then in further rounds. Returns the table of results. */
async function query(
  databases: readonly Database[],
  questions: readonly Question[],
  period: Period,
  rounds: number,
): Promise<string[][]> {
  console.error('querying …');
  // This loads the code and the lists of files. No line matches.
  for (const database of databases)
    await database.ask({ query: '{job="none"}', logsql: '{job="none"}', kind: 'lines' }, period);
  const times = questions.map(() => databases.map((): number[] => []));
  for (let round = 0; round <= rounds; round++) {
    for (const [q, { name, request }] of questions.entries()) {
      const counts: number[] = [];
      for (const [d, { pid, ask }] of databases.entries()) {
        const asked = request(round);
        const before = runTimeMsOf(pid);
        counts.push(await ask(asked, period));
        times[q]![d]!.push(runTimeMsOf(pid) - before);
      }
      if (counts.every((count) => count > 0 && count === counts[0])) continue;
      console.log(`${name}: the answers are empty or differ: ${counts.join(' and ')} lines`);
      process.exitCode = 1;
    }
  }
  const median = (list: readonly number[]) => list.toSorted((a, b) => a - b)[list.length >> 1] ?? NaN;
  return [
    ['CPU ms', ...databases.flatMap(({ name }) => [`${name}: first`, 'later'])],
    ...questions.map(({ name }, q) => [
      name,
      ...times[q]!.flatMap(([first, ...later]) => [first!, median(later)].map(figure)),
    ]),
    ['peak memory, MiB', ...databases.flatMap(({ pid }) => ['', figure(peakMemoryOf(pid) / 2 ** 20)])],
  ];
}
