// A table's columns and partitions change while clients write, some of them through streams that were opened before the
// change. Each value has to stay in its column.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient, type FlightMessage, recordBatchOf } from '@signaldb/flight';
import { createFlightSqlClient, type FlightSqlClient } from '@signaldb/flight-sql';
import { seededRandom } from '@signaldb/traceql/reference';
import { Field, Int64, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { type Cluster, startCluster } from './cluster.ts';

/** The number identifies a column, because its name may change. */
interface Column {
  readonly number: number;
  readonly name: string;
  readonly isText: boolean;
}

const seed = Number(process.env.SEED ?? 1);
const random = seededRandom(seed);
const pick = <T>(from: readonly T[]): T => from[random(from.length)]!;

const valueIn = ({ number, isText }: Column, id: number): string | number =>
  isText ? `${number}/${id}` : number * 1_000_000 + id;

/** A stream that stays open, with the columns that the table had when it was opened. */
class Writer {
  readonly columns: readonly Column[];
  readonly #schema: Schema;
  readonly #messages: ((message: FlightMessage | undefined) => void)[] = [];
  readonly #queue: (FlightMessage | undefined)[] = [];
  readonly #acks: AsyncIterator<FlightMessage>;

  constructor(flight: FlightClient, table: string, columns: readonly Column[]) {
    this.columns = columns;
    this.#schema = new Schema([
      new Field('id', new Int64(), true),
      ...columns.map(({ name, isText }) => new Field(name, isText ? new Utf8() : new Int64(), true)),
    ]);
    this.#push({ descriptor: { path: [table] }, schema: this.#schema });
    this.#acks = flight.doExchange(this.#outgoing())[Symbol.asyncIterator]();
  }

  #push(message: FlightMessage | undefined): void {
    const waiting = this.#messages.shift();
    if (waiting) waiting(message);
    else this.#queue.push(message);
  }

  async *#outgoing(): AsyncGenerator<FlightMessage> {
    for (;;) {
      const message =
        this.#queue.length > 0
          ? this.#queue.shift()
          : await new Promise<FlightMessage | undefined>((resolve) => this.#messages.push(resolve));
      if (!message) return;
      yield message;
    }
  }

  /** Writes a row. Rejects if it is refused. */
  async write(id: number, durability: string): Promise<void> {
    const values = this.columns.map((column) => valueIn(column, id));
    const data = [BigInt(id), ...values.map((value) => (typeof value === 'number' ? BigInt(value) : value))].map(
      (value) => vectorFromArray([value], typeof value === 'bigint' ? new Int64() : new Utf8()).data[0]!,
    );
    const appMetadata = Buffer.from(JSON.stringify({ requested_durability: durability }));
    this.#push({ batch: recordBatchOf(this.#schema, data, 1), appMetadata });
    for (;;) {
      const { value, done } = await this.#acks.next();
      if (done) throw new Error('the stream has ended');
      const ack = JSON.parse(Buffer.from(value.appMetadata!).toString());
      if (ack.error) throw new Error(ack.error);
      if (ack.durability_level === durability) return;
    }
  }

  close(): void {
    this.#push(undefined);
  }
}

describe.each([{ processes: 'one' }, { processes: 'five' }] as const)(
  `A table that changes while it is written, SignalDB as $processes (SEED=${seed})`,
  ({ processes }) => {
    let dir: string;
    let cluster: Cluster;
    let flight: FlightClient;
    let client: FlightSqlClient;
    beforeAll(async () => {
      dir = mkdtempSync(join(tmpdir(), 'signaldb-altered-'));
      const often = ['--writer-commit-interval-ms', '300', '--writer-maintenance-interval-ms', '1000'];
      const flags = processes === 'one' ? { signaldb: often } : { writer: often };
      cluster = await startCluster({ dir, processes, ports: 'free', store: 'local', flags });
      await cluster.ready();
      flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
      client = createFlightSqlClient(flight);
    });
    afterAll(async () => {
      await flight?.close();
      await cluster?.stop();
      rmSync(dir, { recursive: true, force: true });
    });

    async function rows(sql: string): Promise<unknown[][]> {
      const found: unknown[][] = [];
      for await (const batch of await client.query(sql))
        for (let i = 0; i < batch.numRows; i++) found.push(batch.get(i)!.toArray() as unknown[]);
      return found.map((row) => row.map((value) => (typeof value === 'bigint' ? Number(value) : value)));
    }
    const alter = async (request: object) => {
      for await (const _ of flight.doAction({ type: 'AlterTable', body: Buffer.from(JSON.stringify(request)) }));
    };

    it('has each value in its column, or says why it rejects a row', async () => {
      await client.update('CREATE TABLE t (id BIGINT, a VARCHAR, b BIGINT, c VARCHAR)');
      let columns: readonly Column[] = [
        { number: 1, name: 'a', isText: true },
        { number: 2, name: 'b', isText: false },
        { number: 3, name: 'c', isText: true },
      ];
      const model = new Map<number, readonly Column[]>();
      const writers = [new Writer(flight, 't', columns)];
      let refused = 0;
      let last = 3;

      const changes: readonly (() => Promise<void>)[] = [
        async function exchangeNames() {
          const [one, other] = [pick(columns), pick(columns)];
          if (one === other) return;
          await alter({ name: 't', rename_columns: { [one.name]: other.name, [other.name]: one.name } });
          const names = new Map([
            [one, other.name],
            [other, one.name],
          ]);
          columns = columns.map((column) => ({ ...column, name: names.get(column) ?? column.name }));
        },
        async function dropAndAddAgain() {
          const old = pick(columns);
          const added = { number: ++last, name: old.name, isText: !old.isText };
          await client.update(`ALTER TABLE t DROP COLUMN ${old.name}`);
          await client.update(`ALTER TABLE t ADD COLUMN ${old.name} ${added.isText ? 'VARCHAR' : 'BIGINT'}`);
          columns = [...columns.filter((column) => column !== old), added];
        },
        async function move() {
          const moved = pick(columns);
          await client.update(`ALTER TABLE t ALTER COLUMN ${moved.name} AFTER id`);
          columns = [moved, ...columns.filter((column) => column !== moved)];
        },
        async function partition() {
          await client.update(`ALTER TABLE t SET PARTITIONED BY (${pick(['bucket(2, id)', 'truncate(5, id)', 'id'])})`);
        },
        async function unpartition() {
          await client.update('ALTER TABLE t RESET PARTITIONED BY');
        },
      ];

      for (let id = 0; id < 150; id++) {
        if (random(6) === 0) await pick(changes)();
        if (random(8) === 0) writers.push(new Writer(flight, 't', columns));
        const writer = pick(writers.slice(-4));
        try {
          await writer.write(id, pick(['memory', 'disk', 'disk', 'iceberg_committed']));
          model.set(id, writer.columns);
        } catch (error) {
          expect(String(error)).toMatch(/was dropped since this write began|the stream has ended/);
          writers.splice(writers.indexOf(writer), 1, new Writer(flight, 't', columns));
          refused++;
        }
        if (random(10) !== 0 && id < 149) continue;
        const expected = [...model].map(([row, written]) => [
          row,
          ...columns.map((column) =>
            written.some(({ number }) => number === column.number) ? valueIn(column, row) : null,
          ),
        ]);
        expect(await rows('SELECT * FROM t ORDER BY id')).toEqual(expected);
      }
      for (const writer of writers) writer.close();
      if (process.env.TEST_LOG) process.stderr.write(`${model.size} rows, ${refused} rejected\n`);
      expect(model.size).toBeGreaterThan(75);
    }, 240_000);

    it('is found under its new name at once, with the rows on their way', async () => {
      await client.update('CREATE TABLE old (id BIGINT PRIMARY KEY, name VARCHAR)');
      await client.update("INSERT INTO old VALUES (1, 'a'), (2, 'b')");
      await client.update('ALTER TABLE old RENAME COLUMN id TO key');
      await client.update('ALTER TABLE old RENAME TO new');
      await client.update("INSERT INTO new (name, key) VALUES ('c', 1)");
      await client.update('DELETE FROM new WHERE key = 2');
      expect(await rows('SELECT key, name FROM new')).toEqual([[1, 'c']]);
      await expect(rows('FROM old')).rejects.toMatchObject({ code: 5 });
      await expect(client.update('ALTER TABLE new DROP COLUMN key')).rejects.toThrow('part of the primary key');
    });
  },
);
