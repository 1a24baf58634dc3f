import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type FlightClient, recordBatchOf } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { type HotFilesAnswer, type HotFilesRequest, recentBatches } from '@signaldb/protocol';
import { Field, Int64, type RecordBatch, Schema, vectorFromArray } from 'apache-arrow';
import { askHotFiles, openStream, spansOf } from '../testing/acceptor.ts';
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

/** Nothing is cut or committed unless asked for. */
const still = { cutIntervalMs: 100_000, commitIntervalMs: 100_000, barrierTimeoutMs: 2000 };

const ask = (client: FlightClient, logs: HotFilesRequest['logs'], request: Partial<HotFilesRequest> = {}) =>
  askHotFiles(client, { tables: ['traces'], batches: true, logs, ...request });

async function fetchBatches(
  client: FlightClient,
  names: readonly string[],
  columns?: readonly string[],
  traceId?: string,
): Promise<RecordBatch[]> {
  const batches = new Map<string, RecordBatch>();
  for await (const { batch, appMetadata } of client.doGet(recentBatches.encode({ names, columns, traceId })))
    if (batch) batches.set(Buffer.from(appMetadata!).toString(), batch);
  return names.map((name) => batches.get(name)!);
}

const namesIn = (batches: readonly RecordBatch[]) =>
  batches.flatMap((batch) => [...(batch.getChild('name') ?? [])]) as string[];

/** The spans' names in everything that was listed, in memory and in files. */
async function rowsOf(client: FlightClient, { files, batches }: HotFilesAnswer): Promise<string[]> {
  const inMemory =
    batches.length === 0
      ? []
      : await fetchBatches(
          client,
          batches.map(({ name }) => name),
          ['name'],
        );
  const paths = files.map(({ path }) => path);
  const inFiles = paths.length === 0 ? [] : await duckdb.query(paths, 'select name from FILES');
  return [...namesIn(inMemory), ...(inFiles.flat() as string[])].sort();
}

const spanNames = (...lsns: readonly number[]) =>
  lsns.flatMap((lsn) => [`span 0 of ${lsn}`, `span 1 of ${lsn}`]).sort();
const at = (lsn: number) => 490_000n * 3_600_000_000_000n + BigInt(lsn) * 1000n;

describe.each(['inproc', 'grpc'] as const)('rows in memory, over %s', (over) => {
  it('are listed as batches, and no file is cut', async () => {
    const { client, dataDir } = await harness.start(still, { over });
    const stream = openStream(client, { logId: 'a', epoch: 3 });
    stream.send(spansOf([1, 2]));
    const answer = ask(client, { a: { epoch: 3, lsn: 4 } });
    stream.send(spansOf([3, 4]));
    stream.through(4);
    const listed = await answer;
    expect(listed).toMatchObject({ files: [], missing: [], setAside: [] });
    expect(listed.batches).toMatchObject([
      {
        tenant: 'default',
        table: 'traces',
        logId: 'a',
        epoch: 3,
        firstLsn: 1,
        lastLsn: 4,
        rows: 8,
        minTime: at(1),
        maxTime: at(4),
      },
    ]);
    expect(await rowsOf(client, listed)).toEqual(spanNames(1, 2, 3, 4));
    expect(await readdir(join(dataDir, 'hot'))).toEqual([]);
  });

  it('come with the columns asked for, as far as any row has them', async () => {
    const { client } = await harness.start(still, { over });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const attribute = (key: string) => [{ key, value: { intValue: '7' } }];
    stream.send(spansOf([1], { attributes: attribute('x') }), spansOf([2], { attributes: attribute('y') }));
    stream.through(2);
    const { batches } = await ask(client, { a: { epoch: 1, lsn: 2 } });
    expect(batches).toHaveLength(1);
    const names = batches.map(({ name }) => name);
    const [some] = await fetchBatches(client, names, ['span.y', 'no.such', 'name', 'span.x', 'name']);
    expect(some!.schema.names).toEqual(['span.y', 'name', 'span.x']);
    expect([...some!.getChild('span.x')!]).toEqual([7n, 7n, null, null]);
    expect([...some!.getChild('span.y')!]).toEqual([null, null, 7n, 7n]);
    const [none] = await fetchBatches(client, names, []);
    expect([none!.numRows, none!.schema.names]).toEqual([4, []]);
    const [all] = await fetchBatches(client, names);
    expect(all!.schema.names).toEqual(expect.arrayContaining(['trace_id', 'events', 'span.x', 'span.y']));
    expect(all!.numRows).toBe(4);
  });

  it('come as the spans of one trace alone', async () => {
    const { client } = await harness.start(still, { over });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1, 2]), spansOf([3]), spansOf([2, 4]));
    stream.through(4);
    const { batches } = await ask(client, { a: { epoch: 1, lsn: 4 } });
    const names = batches.map(({ name }) => name);
    const spansOfTrace = async (traceId: string) => namesIn(await fetchBatches(client, names, undefined, traceId));
    const idOf = (lsn: number, span: number) => `${lsn}`.padStart(16, '0') + `${span}`.padStart(16, '0');
    expect(await spansOfTrace(idOf(3, 1))).toEqual(['span 1 of 3']);
    expect(await spansOfTrace(idOf(1, 0))).toEqual(['span 0 of 1']);
    // These bytes are the second half of one id and the first half of the next.
    expect(await spansOfTrace('0000000000000000' + '0000000000000001')).toEqual([]);
    expect(await spansOfTrace(idOf(9, 0))).toEqual([]);
  });
});

describe('rows in memory', () => {
  it('are listed once, whether they wait, are being encoded, or are in a hot file', async () => {
    const { client, writer, dataDir } = await harness.start({ ...still, cutRowsMin: 4 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const listed: HotFilesAnswer[] = [];
    for (let lsn = 1; lsn <= 9; lsn++) {
      stream.send(spansOf([lsn]));
      stream.through(lsn);
      const answer = await ask(client, { a: { epoch: 1, lsn } });
      expect(answer.missing).toEqual([]);
      expect(await rowsOf(client, answer)).toEqual(spanNames(...Array.from({ length: lsn }, (_, i) => i + 1)));
      listed.push(answer);
    }
    expect((await readdir(join(dataDir, 'hot'))).length).toBeGreaterThan(0);
    await writer.flush();
    // Listed rows can be read for a while, even if they were committed in the meantime.
    expect(await rowsOf(client, listed.at(-1)!)).toEqual(spanNames(1, 2, 3, 4, 5, 6, 7, 8, 9));
    const { batches } = await ask(client, { a: { epoch: 1, lsn: 9 } });
    expect(batches).toEqual([]);
  });

  it('are few batches, however many small ones came, and most of them stay the same', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const seen = new Set<string>();
    for (let lsn = 1; lsn <= 100; lsn++) {
      stream.send(spansOf([lsn]));
      stream.through(lsn);
      const { batches } = await ask(client, { a: { epoch: 1, lsn } });
      expect(batches.length).toBeLessThanOrEqual(8);
      expect(batches.reduce((sum, { rows }) => sum + rows, 0)).toBe(2 * lsn);
      for (const { name } of batches) seen.add(name);
    }
    expect(seen.size).toBeLessThanOrEqual(200);
    const last = await ask(client, { a: { epoch: 1, lsn: 100 } });
    expect(await rowsOf(client, last)).toEqual(spanNames(...Array.from({ length: 100 }, (_, i) => i + 1)));
  });

  it('are left out where their times can not match', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([5]));
    stream.through(5);
    const find = async (minTime: bigint | undefined, maxTime: bigint | undefined) =>
      (await ask(client, { a: { epoch: 1, lsn: 5 } }, { minTime, maxTime })).batches.length;
    expect([await find(at(6), undefined), await find(undefined, at(4)), await find(at(5), at(5))]).toEqual([0, 0, 1]);
  });

  it('are read while the disk is full', async () => {
    const { client, dataDir } = await harness.start({ ...still, cutIntervalMs: 1 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    await rm(join(dataDir, 'hot'), { recursive: true });
    stream.send(spansOf([1]));
    stream.through(1);
    // With a failing disk, a query waits only briefly for the table to open. On a busy machine, that takes longer.
    while ((await ask(client, { a: { epoch: 1, lsn: 1 } })).missing.length > 0);
    for (let round = 0; round < 5; round++) {
      const answer = await ask(client, { a: { epoch: 1, lsn: 1 } });
      expect(answer).toMatchObject({ files: [], missing: [] });
      expect(await rowsOf(client, answer)).toEqual(spanNames(1));
    }
    await mkdir(join(dataDir, 'hot'));
  });

  it('are missing as long as it is not known which of them the table has', async () => {
    const { client } = await harness.start({ ...still, barrierTimeoutMs: 600_000 });
    harness.store.fail('refuse');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    const logs = { a: { epoch: 1, lsn: 1 } };
    const reason = expect.stringMatching(/^its rows are not on disk yet: cannot ready .*rejected/);
    expect(await ask(client, logs)).toMatchObject({ files: [], batches: [], missing: [{ logId: 'a', reason }] });
    harness.store.heal();
    let answer = await ask(client, logs);
    while (answer.missing.length > 0) answer = await ask(client, logs);
    expect(await rowsOf(client, answer)).toEqual(spanNames(1));
  });

  it('of two logs that bring the same write are listed with the first, and with the second when the first has ended', async () => {
    const { client } = await harness.start(still);
    const rows = { ...spansOf([1]), acceptedMs: [1_700_000_000_000], repeatKeys: [[1, 'key']] as const };
    const a = openStream(client, { logId: 'a', epoch: 1 });
    const b = openStream(client, { logId: 'b', epoch: 1 });
    for (const stream of [a, b]) {
      stream.send(rows);
      stream.through(1);
      await stream.acknowledged(1, 'memory');
      // After this, the table has handled the log's rows, so `a` is certainly the first log that has brought them.
      await ask(client, { a: { epoch: 1, lsn: 1 }, b: { epoch: 1, lsn: 0 } });
    }
    const both = await ask(client, { a: { epoch: 1, lsn: 1 }, b: { epoch: 1, lsn: 1 } });
    expect(await rowsOf(client, both)).toEqual(spanNames(1));
    await openStream(client, { logId: 'a', epoch: 2 }).opened;
    const second = await ask(client, { a: { epoch: 2, lsn: 0 }, b: { epoch: 1, lsn: 1 } });
    expect([...second.batches, ...second.files].map(({ logId }) => logId)).toEqual(['b']);
    expect(await rowsOf(client, second)).toEqual(spanNames(1));
    expect(await rowsOf(client, both)).toEqual(spanNames(1)); // for the query that listed them before
  });

  it('of users’ tables are cut to files', async () => {
    const { client } = await harness.start(still);
    const { batch, ...rows } = spansOf([1]);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send({ ...rows, batch, table: 'own' });
    stream.through(1);
    const answer = await ask(client, { a: { epoch: 1, lsn: 1 } }, { tables: ['own'] });
    expect(answer).toMatchObject({ files: [{ table: 'own', rows: 2 }], batches: [], missing: [] });
  });

  it('that their table can not take are set aside, and that is told', async () => {
    const { client, writer } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    await writer.flush();
    // The attribute's other type makes the writer convert these rows, which fails because `name` has a wrong type.
    const rows = spansOf([3], { attribute: { intValue: '1' } });
    const numbers = vectorFromArray([1n, 2n], new Int64()).data[0]!;
    const fields = rows.batch.schema.fields.map((field) =>
      field.name === 'name' ? new Field('name', new Int64()) : field,
    );
    const columns = rows.batch.data.children.map((data, i) => (fields[i]!.name === 'name' ? numbers : data));
    stream.send(spansOf([2]), { ...rows, batch: recordBatchOf(new Schema(fields), columns, 2) });
    stream.through(3);
    const answer = await ask(client, { a: { epoch: 1, lsn: 3 } });
    expect(answer).toMatchObject({ missing: [], setAside: [{ table: 'traces', rows: 2 }] });
    expect(await rowsOf(client, answer)).toEqual(spanNames(1, 2));
  });

  it('are gone for good when memory for queries is short, and then have to be listed again', async () => {
    const { client, writer } = await harness.start({ ...still, recentBytesMax: 1 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    const { batches } = await ask(client, { a: { epoch: 1, lsn: 1 } });
    const names = batches.map(({ name }) => name);
    expect(namesIn(await fetchBatches(client, names))).toHaveLength(2);
    await writer.flush();
    await expect(fetchBatches(client, names)).rejects.toMatchObject({ code: Status.NOT_FOUND });
  });
});
