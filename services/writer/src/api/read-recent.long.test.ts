import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import type { FlightClient } from '@signaldb/flight';
import { type GrpcError, Status } from '@signaldb/grpc';
import { committedLsnsOf, planFiles } from '@signaldb/iceberg';
import { type HotFilesAnswer, recentBatches } from '@signaldb/protocol';
import { askHotFiles, type LogRows, openStream, type ScriptedStream, spansOf } from '../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb.ts';
import { type Harness, openHarness } from '../testing/harness.ts';

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
});
afterEach(() => harness.close());

/** An acceptor's log, which moves between writers. It has every `step`th LSN, so that no two logs have spans of the same name. */
class Log {
  readonly logId: string;
  readonly #first: number;
  readonly #step: number;
  readonly #rows: LogRows[] = [];
  lastLsn: number;
  epoch = 0;
  client: FlightClient | undefined;
  #stream: ScriptedStream | undefined;

  constructor(logId: string, first: number, step: number) {
    this.logId = logId;
    this.#first = first;
    this.#step = step;
    this.lastLsn = first - step;
  }

  /** The names of all spans that were written so far. */
  get names(): string[] {
    const names: string[] = [];
    for (let lsn = this.#first; lsn <= this.lastLsn; lsn += this.#step) names.push(`span 0 of ${lsn}`);
    return names;
  }

  write(): void {
    this.lastLsn += this.#step;
    const rows = spansOf([this.lastLsn], { spans: 1 });
    this.#rows.push(rows);
    this.#stream?.send(rows);
    this.#stream?.through(this.lastLsn);
  }

  close(): void {
    this.epoch = Number.POSITIVE_INFINITY;
    this.#stream?.breakOff();
    this.#stream = undefined;
  }

  /** Sends all uncommitted rows to this writer, and sends them again whenever the writer ends the stream. */
  async moveTo(client: FlightClient): Promise<void> {
    this.#stream?.breakOff();
    this.#stream = undefined;
    this.client = client;
    const epoch = ++this.epoch;
    const stream = openStream(client, { logId: this.logId, epoch });
    // Once the log has moved on or is closed, its stream may fail.
    await stream.opened.catch((error) => (epoch === this.epoch ? Promise.reject(error) : undefined));
    if (epoch !== this.epoch) return stream.breakOff();
    const committed = await committedLsn(this.logId);
    if (epoch !== this.epoch) return stream.breakOff();
    stream.send(...this.#rows.filter(({ lastLsn }) => lastLsn > committed));
    stream.through(this.lastLsn);
    this.#stream = stream;
    stream.ended.catch(() => (this.#stream === stream ? this.moveTo(client) : undefined));
  }
}

async function committedLsn(logId: string): Promise<number> {
  if (!(await harness.catalog.tableExists('default', 'traces'))) return 0;
  return (await harness.committedLsns('default', 'traces'))[logId]?.lsn ?? 0;
}

interface Counts {
  batches: number;
  hotFiles: number;
  coldFiles: number;
  repeated: number;
}

/** Reads the table as a querier does. Returns undefined if a querier would have to start again. */
async function readOnce(logs: readonly Log[], isStale: boolean, counts: Counts): Promise<string[] | undefined> {
  const answers: { readonly client: FlightClient; readonly answer: HotFilesAnswer }[] = [];
  for (const [client, ofWriter] of Map.groupBy(logs, ({ client }) => client!)) {
    const wanted = Object.fromEntries(ofWriter.map(({ logId, epoch, lastLsn: lsn }) => [logId, { epoch, lsn }]));
    const request = { tables: ['traces'], batches: true, logs: wanted, staleMarks: isStale };
    const answer = await askHotFiles(client, request);
    if (answer.missing.length > 0) return undefined;
    answers.push({ client, answer });
  }
  const isThere = await harness.catalog.tableExists('default', 'traces');
  const metadata = isThere ? (await harness.catalog.loadTable('default', 'traces')).metadata : undefined;
  const marks = metadata ? committedLsnsOf(metadata) : {};
  const mark = ({ logId }: { logId: string }) => marks[logId]?.lsn ?? 0;
  const listed = answers.flatMap(({ answer }) => [...answer.files, ...answer.batches]);
  if (listed.some((rows) => mark(rows) >= rows.firstLsn && mark(rows) < rows.lastLsn)) return undefined;
  const names: unknown[] = [];
  for (const { client, answer } of answers) {
    const recent = answer.batches.filter((batch) => mark(batch) < batch.firstLsn).map(({ name }) => name);
    if (recent.length === 0) continue;
    for await (const { batch } of client.doGet(recentBatches.encode({ names: recent, columns: ['name'] })))
      if (batch) names.push(...batch.getChild('name')!);
    counts.batches += recent.length;
  }
  const hot = answers.flatMap(({ answer }) => answer.files).filter((file) => mark(file) < file.firstLsn);
  const cold = metadata ? (await planFiles({ metadata, store: harness.store })).files : [];
  counts.hotFiles += hot.length;
  counts.coldFiles += cold.length;
  const paths = [...hot.map(({ path }) => path), ...cold.map(({ file }) => file['file-path'].replace('file://', ''))];
  if (paths.length > 0) names.push(...(await duckdb.query(paths, 'select name from FILES')).flat());
  return names as string[];
}

const mayRepeat = (error: unknown) => [Status.NOT_FOUND, Status.ABORTED].includes((error as GrpcError).code as never);

async function read(logs: readonly Log[], counts: Counts): Promise<string[]> {
  for (let attempt = 0; ; attempt++) {
    const names = await readOnce(logs, attempt > 0, counts).catch((error) => {
      if (!mayRepeat(error)) throw error;
    });
    if (names) return names;
    counts.repeated++;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

const seeds = process.env.SEED ? [Number(process.env.SEED)] : [1, 2];

it.each(seeds)(
  'every row is read once, wherever it is, while logs move between writers (seed %i)',
  async (seed) => {
    const random = generator(seed);
    const config = {
      cutIntervalMs: 20,
      cutRowsMin: 12,
      commitIntervalMs: 40,
      compactFilesMin: 2,
      barrierTimeoutMs: 2000,
    };
    const writers = [await harness.start(config, { over: 'grpc' }), await harness.start(config)];
    const logs = [new Log('a', 2, 2), new Log('b', 3, 2)];
    for (const [i, log] of logs.entries()) await log.moveTo(writers[i]!.client);
    const counts: Counts = { batches: 0, hotFiles: 0, coldFiles: 0, repeated: 0 };
    let isOver = false;
    let reads = 0;

    async function keepReading(): Promise<void> {
      while (!isOver) {
        const written = logs.flatMap((log) => log.names);
        const names = await read(logs, counts);
        const found = new Set(names);
        expect(names.length).toBe(found.size);
        expect(written.filter((name) => !found.has(name))).toEqual([]);
        const now = new Set(logs.flatMap((log) => log.names));
        expect(names.filter((name) => !now.has(name))).toEqual([]);
        reads++;
      }
    }

    async function write(): Promise<void> {
      for (let step = 0; step < 100; step++) {
        const log = logs[Math.floor(random() * logs.length)]!;
        const writer = writers[Math.floor(random() * writers.length)]!;
        const action = random();
        if (action < 0.03) await log.moveTo(writer.client);
        else if (action < 0.05) await writer.writer.maintain();
        else if (action < 0.08) await writer.writer.flush();
        else for (let count = random() * 4; count > 0; count--) log.write();
        await new Promise((resolve) => setImmediate(resolve));
      }
    }

    const readers = [keepReading(), keepReading(), keepReading()];
    await Promise.race([write(), Promise.all(readers)]);
    isOver = true;
    await Promise.all(readers);
    for (const log of logs) log.close();
    expect(reads).toBeGreaterThan(readers.length);
    for (const kind of ['batches', 'coldFiles'] as const) expect([kind, counts[kind] > 0]).toEqual([kind, true]);
  },
  120_000,
);

/** Numbers from 0 to 1, the same for the same seed (mulberry32). */
function generator(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
