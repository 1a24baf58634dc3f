import { connectFlight, type FlightClient } from '@signaldb/flight';
import { createFlightSqlClient, type FlightSqlClient } from '@signaldb/flight-sql';
import { createRandom, type Random } from '../../bench/shop/random.ts';
import type { Check } from './checks/context.ts';
import { makeOrigins } from './data/item.ts';
import { logsRequest, makeLogs } from './data/logs.ts';
import { makePoints, metricsRequest } from './data/points.ts';
import { createSpanMaker, traceRequest } from './data/spans.ts';
import { makeUserRows } from './data/user-table.ts';
import { createValues } from './data/values.ts';
import { Database } from './database.ts';
import type { Finding } from './finding.ts';
import { Fleet } from './fleet/fleet.ts';
import type { Input } from './input.ts';
import { type OtlpRequest, otlpFormats, sendOtlp } from './send.ts';
import { createUserTable, writeMethods, writeUserRows } from './write-user-rows.ts';

export interface RoundOptions {
  /** All data, settings, steps and questions depend only on the seed. */
  readonly seed: number;
  readonly dir: string;
  /** The number of random questions for each interface and state. */
  readonly questions: number;
  /** What happens to the rows, in this order. Default: every step, in an order that depends on the seed. */
  readonly steps?: readonly Step[];
  /** The checks for every state. */
  readonly checks: readonly Check[];
  log(line: string): void;
  /** @param state the steps so far */
  report(finding: Finding, state: string): void;
}

/** The steps that change the state of the rows. */
export type Step = 'write' | 'commit' | 'compact' | 'kill' | 'restart';

/** Every step, in an order that depends on the seed. */
function planSteps(random: Random): Step[] {
  const middle = Array.from({ length: random.between(1, 4) }, () =>
    random.pick(['write', 'commit', 'compact', 'kill'] as const),
  );
  return ['write', ...middle, 'write', 'kill', 'commit', 'write', 'commit', 'compact', 'restart'];
}

const stateAfter: Readonly<Record<Step, string>> = {
  write: 'in memory',
  commit: 'committed',
  compact: 'compacted, old snapshots expired',
  kill: 'recovered after SIGKILL',
  restart: 'after a restart',
};

/** Runs one database from its first row to its last restart. */
export async function runRound(options: RoundOptions): Promise<void> {
  const { seed, dir, log } = options;
  const random = createRandom(seed);
  const flags = {
    'writer-attribute-columns-max': random.pick([200, 200, 6]),
    'acceptor-attribute-columns-max': random.pick([200, 200, 6]),
    'writer-cold-file-bytes-max': random.pick([256 << 20, 256 << 20, 20_000]),
    // Traces in this test last for days, and searches have to find them completely.
    'querier-trace-look-around-ms': 1e13,
  };
  const database = await Database.start(dir, flags);
  let connection = connect(database);
  const source = await createSource(random, connection);
  const planned = planSteps(random);
  const steps = options.steps ?? planned;
  const began = performance.now();
  log(`seed ${seed}: ${steps.join(', ')}; things partitioned by ${source.partitions}`);
  try {
    const passed: Step[] = [];
    let isCommitted = false;
    for (const step of steps) {
      passed.push(step);
      if (step === 'write' || step === 'commit') isCommitted = step === 'commit';
      if (step === 'write') await source.write(database, connection, options);
      else if (step === 'commit') await database.tell('commit');
      else if (step === 'compact') await database.tell('maintain');
      else {
        await connection.flight.close();
        await database.restart(step === 'kill' ? 'SIGKILL' : 'SIGTERM');
        connection = connect(database);
      }
      const state = `${stateAfter[step]} (${passed.join(', ')})`;
      let findings = 0;
      const report = (finding: Finding) => {
        findings++;
        options.report(finding, state);
      };
      const { input, userRows, fleet } = source;
      const context = {
        random,
        input,
        userRows,
        fleet,
        ports: database.ports,
        sql: connection.sql,
        isCommitted,
        questions: options.questions,
        report,
      };
      for (const check of options.checks) await check(context);
      const rows = input.spans.length + input.logs.length + input.points.length + userRows.length;
      log(
        `  ${((performance.now() - began) / 1000).toFixed(1)} s ${stateAfter[step]}: ${rows} rows, ${findings} findings`,
      );
    }
  } finally {
    await connection.flight.close();
    await database.close();
  }
}

interface Connection {
  readonly flight: FlightClient;
  readonly sql: FlightSqlClient;
}

function connect({ ports }: Database): Connection {
  const flight = connectFlight(`grpc://127.0.0.1:${ports.flight}`);
  return { flight, sql: createFlightSqlClient(flight) };
}

/** The number of requests of each signal in one step. */
const requestsPerWrite = 4;

const aroundNs = BigInt(Date.UTC(2026, 5, 1, 10)) * 1_000_000n;

/** Creates and sends rows, and remembers those that were acknowledged. */
async function createSource(random: Random, { flight, sql }: Connection) {
  const values = createValues(random, aroundNs);
  const origins = makeOrigins(values, 5);
  const makeSpans = createSpanMaker(values, origins);
  const input: Input = { spans: [], logs: [], points: [] };
  const userRows: ReturnType<typeof makeUserRows> = [];
  const partitions = await createUserTable(flight, sql, random);
  const fleet = new Fleet(random);
  // Some rounds have enough rows for several row groups and pages.
  const factor = random.chance(0.1) ? 60 : 1;

  async function write(database: Database, connection: Connection, { report }: RoundOptions): Promise<void> {
    const attempt = async (through: string, question: string, send: () => Promise<void>, keep: () => void) => {
      try {
        await send();
        keep();
      } catch (error) {
        report({ through, question, difference: `rejected: ${(error as Error).message}` }, 'writing');
      }
    };
    const send = async (message: OtlpRequest, rows: number, keep: () => void) => {
      const format = random.pick(otlpFormats);
      await attempt(
        `OTLP ${format}`,
        `${rows} rows of ${message.signal}`,
        () => sendOtlp(database.ports, format, message),
        keep,
      );
    };
    for (let i = 0; i < requestsPerWrite; i++) {
      const spans = makeSpans(random.between(1, 30) * factor);
      await send({ signal: 'traces', request: traceRequest(spans) }, spans.length, () => input.spans.push(...spans));
      const logs = makeLogs(values, origins, random.between(1, 20));
      await send({ signal: 'logs', request: logsRequest(logs) }, logs.length, () => input.logs.push(...logs));
      const points = makePoints(values, origins, random.between(1, 10), 1 + input.points.length);
      await send({ signal: 'metrics', request: metricsRequest(points) }, points.length, () =>
        input.points.push(...points),
      );
    }
    const rows = makeUserRows(values, random.between(1, 20), userRows.length);
    const method = random.pick(writeMethods);
    const save = () => writeUserRows(connection.flight, connection.sql, method, rows);
    await attempt(method, `${rows.length} rows of things`, save, () => userRows.push(...rows));
    await fleet.write(database.ports);
  }
  return { input, userRows, fleet, partitions, write };
}
