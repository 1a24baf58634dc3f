// `npm run bench -- fleet --logs [--victoria-logs PATH]`: sends a cluster's log lines to SignalDB and VictoriaLogs at
// once, queries both meanwhile and afterwards, and compares the results. With `--dir`, a later run only queries.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { clockBackFlag } from '../../kit/clock.ts';
import { pause, startSystem } from '../../kit/system.ts';
import { askEach, type LogServer, type Range, type Timing } from '../../logs/ask.ts';
import { startVictoriaLogs } from '../../logs/databases.ts';
import { cpuOf, peakMemoryOf, untilIdle } from '../../process-usage.ts';
import { programAt, userPath } from '../../program.ts';
import { figure, hardware, printTable, summaryRows } from '../../report.ts';
import { clockBackFor } from '../timeline.ts';
import { sendAndQuery } from './during.ts';
import { cluster } from './lines.ts';
import { queriesOf } from './queries.ts';
import { measureTail } from './tail.ts';

type Server = LogServer & { readonly otlpUrl: string };

/** What a directory has. */
interface Stored {
  readonly range: Range;
  readonly hasPeer: boolean;
  /** The table of its ingest. */
  readonly ingest: string[][];
  /** The table of the queries during it. */
  readonly during?: string[][] | undefined;
}

const flagError = (message: string): Error =>
  Object.assign(new Error(message), { code: 'ERR_PARSE_ARGS_INVALID_OPTION_VALUE' });

function flagsOf(args: string[]) {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const options = {
    minutes: text('60'),
    // Fewer nodes send fewer lines. Queries then fail if their pods are missing.
    nodes: text(String(cluster.nodes)),
    // Lines of the past, without pauses.
    fast: { type: 'boolean', default: false },
    // Seconds after the last line. SignalDB maintains its tables each minute.
    settle: text('65'),
    rounds: text('3'),
    // Rounds of queries during ingest in real time. Their CPU time counts as that of ingest, so measure this with 0.
    during: text('7'),
    // Untimed rounds of queries that warm the servers up before those of `during`.
    warm: text('0'),
    // Only the queries whose names match this regular expression. The tail's name is `tail`.
    only: text(''),
    // The server's CPU time instead of the client's waiting time, for a busy machine.
    cpu: { type: 'boolean', default: false },
    'node-flag': { type: 'string', multiple: true },
    'victoria-logs': { type: 'string' },
    dir: { type: 'string' },
  } as const;
  const { values } = parseArgs({ args, options });
  const integerOf = (name: 'minutes' | 'nodes' | 'settle' | 'rounds' | 'during' | 'warm', min: number): number => {
    if (Number.isSafeInteger(Number(values[name])) && Number(values[name]) >= min) return Number(values[name]);
    throw flagError(`--${name} must be an integer of at least ${min}, not "${values[name]}"`);
  };
  return {
    ...values,
    minutes: integerOf('minutes', 1),
    nodes: Math.min(integerOf('nodes', 1), cluster.nodes),
    settle: integerOf('settle', 0),
    rounds: integerOf('rounds', 1),
    during: integerOf('during', 0),
    warm: integerOf('warm', 0),
  };
}

type Flags = ReturnType<typeof flagsOf>;

export async function measureLogs(args: string[]): Promise<void> {
  const flags = flagsOf(args);
  const program = flags['victoria-logs'] && programAt(flags['victoria-logs']);
  await using cleanUp = new AsyncDisposableStack();
  const dir = flags.dir
    ? userPath(flags.dir)
    : cleanUp.adopt(await mkdtemp(join(tmpdir(), 'signaldb-bench-fleet-')), (path) => rm(path, { recursive: true }));
  await mkdir(dir, { recursive: true });
  const description = join(dir, 'logs.json');
  let stored: Stored | undefined = existsSync(description)
    ? JSON.parse(await readFile(description, 'utf8'))
    : undefined;
  if (stored ? program && !stored.hasPeer : (await readdir(dir)).length > 0)
    throw flagError(`${dir} lacks the lines of a store; delete it, or choose another --dir`);

  // The clock is set back so that the first line is five minutes into an hour. A run that only queries an earlier
  // run's lines keeps the real clock, or else these lines could lie in its future.
  const startMs = Date.now() + (flags.fast ? -60_000 * flags.minutes : 30_000);
  const clockBackMs = stored ? 0 : clockBackFor(startMs, -55 * 60_000);
  const nodeFlags = [clockBackFlag(clockBackMs), ...(flags['node-flag'] ?? [])];
  const system = await startSystem({ dir: join(dir, 'signaldb'), nodeFlags });
  cleanUp.defer(() => system.end());
  const { pid, tempoUrl: apiUrl, otlpHttpUrl } = system;
  const servers: Server[] = [{ name: 'SignalDB', pid, apiUrl, otlpUrl: `${otlpHttpUrl}/v1/logs` }];
  if (program)
    servers.push(cleanUp.adopt(await startVictoriaLogs(program, join(dir, 'victoria-logs')), (peer) => peer.end()));
  const when = stored ? 'after a restart' : 'after ingest';
  stored ??= await ingest(servers, flags, (startMs - clockBackMs) / 1000, clockBackMs);
  await writeFile(description, JSON.stringify(stored));
  for (const server of servers) await untilIdle(server);

  const { range } = stored;
  console.log(`\n${(range.end - range.start) / 60} minutes of lines; ${hardware()}.`);
  printTable(stored.ingest);
  if (stored.during) printTable(stored.during);
  const queries = await query(servers, range, flags, when);
  if (queries) printTable(queries);
  if (new RegExp(flags.only).test('tail')) printTable(await measureTail(servers, clockBackMs));
}

const namesOf = (only: string): string[] => Object.keys(queriesOf(0)).filter((name) => new RegExp(only).test(name));

async function ingest(servers: readonly Server[], flags: Flags, start: number, clockBackMs: number): Promise<Stored> {
  const { minutes, nodes, fast, settle, only, rounds, during, warm, cpu } = flags;
  const seconds = 60 * minutes;
  const cpuSince = (before?: number[]) => servers.map(({ pid }, i) => cpuOf(pid).total - (before?.[i] ?? 0));
  const idle = cpuSince();
  console.error('writing …');
  const urls = servers.map(({ otlpUrl }) => otlpUrl);
  const { requests, lines, table } = await sendAndQuery(
    servers,
    { urls, start, seconds, nodes, isRealTime: !fast, clockBackMs },
    { names: namesOf(only), first: rounds + 1, count: fast ? 0 : during, warm, unit: cpu ? 'cpuMs' : 'ms' },
  );
  const writing = cpuSince(idle);
  await pause(1000 * settle);
  for (const server of servers) await untilIdle(server, 2000);
  const all = cpuSince(idle);
  return {
    range: { start, end: start + seconds, step: 60 },
    hasPeer: servers.length > 1,
    during: table,
    ingest: [
      [
        `${figure(lines)} lines in ${figure(requests)} requests${table ? ', with queries' : ''}`,
        ...servers.map(({ name }) => name),
      ],
      ['CPU seconds until the last acknowledgement', ...writing.map(figure)],
      ['CPU seconds with all maintenance', ...all.map(figure)],
      ['lines per CPU-second', ...all.map((cpu) => figure(lines / cpu))],
      ['peak memory, MiB', ...servers.map(({ pid }) => figure(peakMemoryOf(pid) / 2 ** 20))],
    ],
  };
}

/** Only the queries during ingest precede the first round. */
async function query(servers: readonly Server[], range: Range, { rounds, only, cpu }: Flags, when: string) {
  const names = namesOf(only);
  if (names.length === 0) return undefined;
  const timings = names.map((): Timing[][] => []);
  for (let round = 0; round <= rounds; round++)
    for (const [i, name] of names.entries()) timings[i]!.push(await askEach(servers, queriesOf(round)[name]!, range));
  const times = timings.map((ofRounds) =>
    servers.flatMap((_, server) => {
      const [first, ...later] = ofRounds.map((round) => round[server]![cpu ? 'cpuMs' : 'ms']);
      return [first!, later.sort((a, b) => a - b)[later.length >> 1]!];
    }),
  );
  const excessOf = ([first, later, peerFirst, peerLater]: number[]) =>
    first! > 2 * peerFirst! + 20 || later! > 2 * peerLater! + 20 ? ' (over twice the peer’s plus 20 ms)' : '';
  return [
    [`${cpu ? 'CPU ms' : 'ms'} ${when}`, ...servers.flatMap(({ name }) => [`${name}: first round`, 'later rounds'])],
    ...names.map((name, i) => [name + excessOf(times[i]!), ...times[i]!.map(figure)]),
    ...summaryRows(times, 2),
    ['peak memory, MiB', ...servers.flatMap(({ pid }) => ['', figure(peakMemoryOf(pid) / 2 ** 20)])],
  ];
}
