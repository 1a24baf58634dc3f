// `npm run bench keys [-- --rows 1000000 --rounds 20 --changes 10000]`: compares a table that has a primary key with
// one that keeps every row. Replaces random rows, and measures how long commits take, how much they write, and how long
// queries take.
import { parseArgs } from 'node:util';
import { connectFlight, type FlightClient, recordBatchOf } from '@signaldb/flight';
import { createFlightSqlClient, type FlightSqlClient } from '@signaldb/flight-sql';
import { Field, Float64, Int64, type RecordBatch, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { committed, pause, startSystem } from './kit/system.ts';

const schema = new Schema([
  new Field('id', new Int64(), false),
  new Field('name', new Utf8(), true),
  new Field('price', new Float64(), true),
]);
const maintenanceMs = 10_000;

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      rows: { type: 'string', default: '1000000' },
      rounds: { type: 'string', default: '20' },
      changes: { type: 'string', default: '10000' },
    },
  });
  const [rows, rounds, changes] = [Number(values.rows), Number(values.rounds), Number(values.changes)];
  const system = await startSystem({
    env: {
      SIGNALDB_WRITER_COMMIT_INTERVAL_MS: '1000',
      SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: String(maintenanceMs),
    },
  });
  const flight = connectFlight(system.flightLocation);
  const sql = createFlightSqlClient(flight);
  try {
    for (const table of ['keyed', 'plain']) {
      const key = table === 'keyed' ? ' PRIMARY KEY' : '';
      await sql.update(`CREATE TABLE ${table} (id BIGINT${key}, name VARCHAR, price DOUBLE)`);
      const began = performance.now();
      await sql.update(`INSERT INTO ${table} SELECT range, 'name ' || range, range % 1000 FROM range(${rows})`);
      await write(flight, table, 1, 1);
      console.log(`${table}: ${rows} rows in ${seconds(began)}, ${megabytes((await committed(system, table)).bytes)}`);
    }
    await compare(sql, 'as written');
    for (const table of ['keyed', 'plain']) {
      const timesMs: number[] = [];
      const before = await committed(system, table);
      for (let round = 0; round < rounds; round++) {
        const began = performance.now();
        await write(flight, table, changes, rows);
        timesMs.push(performance.now() - began);
      }
      const after = await committed(system, table);
      const written = megabytes((after.bytes - before.bytes) / rounds);
      console.log(`${table}: ${rounds} commits of ${changes} rows, ${written} each, ${spread(timesMs)}`);
    }
    await compare(sql, 'after the commits');
    for (const table of ['keyed', 'plain']) await write(flight, table, changes, rows, 'disk');
    await compare(sql, 'with uncommitted rows', { times: 3 });
    const before = (table: string) => write(flight, table, 100, rows, 'disk');
    await compare(sql, 'with new rows before each query', { times: 21, before });
    await pause(5 * maintenanceMs); // The writer rewrites files when nothing is written to the table for a while.
    await compare(sql, 'after compaction');
    for (const table of ['keyed', 'plain']) {
      const { files, deletes, bytes } = await committed(system, table);
      console.log(`${table}: ${files} files, ${deletes} deleted rows in them, ${megabytes(bytes)}`);
    }
  } finally {
    await flight.close();
    await system.stop();
  }
}

async function write(
  flight: FlightClient,
  table: string,
  count: number,
  below: number,
  durability = 'iceberg_committed',
): Promise<void> {
  async function* messages() {
    yield {
      descriptor: { path: [table] },
      appMetadata: Buffer.from(JSON.stringify({ requested_durability: durability })),
    };
    yield { batch: randomRows(count, below) };
  }
  for await (const { appMetadata } of flight.doExchange(messages())) {
    const { error } = JSON.parse(Buffer.from(appMetadata!).toString());
    if (error) throw new Error(error);
  }
}

function randomRows(count: number, below: number): RecordBatch {
  const ids = Array.from({ length: count }, () => BigInt(Math.floor(Math.random() * below)));
  const columns = [
    vectorFromArray(ids, new Int64()),
    vectorFromArray(
      ids.map((id) => `changed ${id}`),
      new Utf8(),
    ),
    vectorFromArray(
      ids.map((id) => Number(id) % 7),
      new Float64(),
    ),
  ];
  return recordBatchOf(
    schema,
    columns.map((column) => column.data[0]!),
    count,
  );
}

const queries = {
  'a sum': 'SELECT count(*), sum(price) FROM TABLE',
  'a group by': 'SELECT price, count(*), max(name) FROM TABLE GROUP BY 1',
  'one key': 'SELECT * FROM TABLE WHERE id = 4711',
};

interface Comparison {
  readonly times?: number;
  /** Called with the table's name before each query. Its time doesn't count. */
  readonly before?: (table: string) => Promise<void>;
}

/** How long queries of both tables take. They take turns, so that other work on the machine slows down both. */
async function compare(sql: FlightSqlClient, when: string, { times = 10, before }: Comparison = {}): Promise<void> {
  for (const [what, query] of Object.entries(queries)) {
    const timesMs = { keyed: [] as number[], plain: [] as number[] };
    for (let i = 0; i < times; i++) {
      for (const table of ['keyed', 'plain'] as const) {
        await before?.(table);
        const began = performance.now();
        for await (const _ of await sql.query(query.replace('TABLE', table)));
        timesMs[table].push(performance.now() - began);
      }
    }
    const [keyed, plain] = [median(timesMs.keyed), median(timesMs.plain)];
    const factor = (keyed / plain).toFixed(1);
    console.log(`${when}, ${what}: keyed ${keyed.toFixed(0)} ms, plain ${plain.toFixed(0)} ms (${factor} times)`);
  }
}

const median = (timesMs: readonly number[]): number => timesMs.toSorted((a, b) => a - b)[timesMs.length >> 1]!;
const seconds = (began: number): string => `${((performance.now() - began) / 1000).toFixed(1)} s`;
const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(2)} MB`;

function spread(timesMs: readonly number[]): string {
  return `p50 ${median(timesMs).toFixed(0)} ms, max ${Math.max(...timesMs).toFixed(0)} ms`;
}
