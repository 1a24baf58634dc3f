import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { FlightClient } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { callAction, fetchHotFile, type HotFilesAnswer } from '@signaldb/protocol';
import { until } from '@signaldb/runtime/testing/until';
import { openTraceFilter } from '@signaldb/side-files/trace-index';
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
const still = { cutIntervalMs: 100_000, commitIntervalMs: 100_000, barrierTimeoutMs: 30_000 };

type Request = Parameters<typeof askHotFiles>[1];
const hotFiles = (client: FlightClient, request: Request) => askHotFiles(client, { tables: ['traces'], ...request });

async function fetched(client: FlightClient, name: string): Promise<Buffer> {
  return Buffer.concat(await callAction(client, fetchHotFile, { name }));
}

const lsnsOf = async (files: HotFilesAnswer['files']) =>
  (
    await duckdb.query(
      files.map(({ path }) => path),
      "select distinct cast(split_part(name, ' ', 4) as int) n from FILES order by 1",
    )
  ).flat();
const at = (lsn: number) => 490_000n * 3_600_000_000_000n + BigInt(lsn) * 1000n;

describe('the read barrier', () => {
  it('lets go of rows that the writer before has committed since, when a query has noticed that', async () => {
    const before = await harness.start(still);
    const old = openStream(before.client, { logId: 'a', epoch: 1 });
    old.send(spansOf([1, 2]));
    old.through(2);
    await old.acknowledged(2, 'memory');
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 2 });
    stream.send(spansOf([1, 2, 3]));
    stream.through(3);
    const request = { logs: { a: { epoch: 2, lsn: 3 } } };
    expect(await hotFiles(client, request)).toMatchObject({ files: [{ firstLsn: 1, lastLsn: 3 }], missing: [] });
    await before.writer.flush();
    expect(await hotFiles(client, { ...request, staleMarks: true })).toMatchObject({
      files: [],
      missing: [{ logId: 'a', moved: true }],
    });
    await expect(stream.ended).rejects.toMatchObject({ code: Status.ABORTED });
  });

  it('waits for rows on their way, cuts them, and lists their files', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 3 });
    stream.send(spansOf([1, 2]));
    const answer = hotFiles(client, { logs: { a: { epoch: 3, lsn: 4 } } });
    stream.send(spansOf([3, 4]));
    stream.through(4);
    const { files, missing } = await answer;
    expect(missing).toEqual([]);
    expect(files).toMatchObject([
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
        traceIndex: true,
      },
    ]);
    expect(await lsnsOf(files)).toEqual([1, 2, 3, 4]);
  });

  it('shares cuts: many queries, few files', async () => {
    const { client } = await harness.start({ ...still, barrierIntervalMs: 1000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    for (let lsn = 1; lsn <= 30; lsn++) {
      stream.send(spansOf([lsn]));
      stream.through(lsn);
      void hotFiles(client, { logs: { a: { epoch: 1, lsn } } });
      await stream.acknowledged(lsn, 'memory');
    }
    const { files } = await hotFiles(client, { logs: { a: { epoch: 1, lsn: 30 } } });
    expect(await lsnsOf(files)).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));
    expect(files.length).toBeLessThan(15);
  });

  it('cuts nothing where the times of what waits can not match', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([5]));
    stream.through(5);
    const ask = (min: bigint | undefined, max: bigint | undefined) =>
      hotFiles(client, { logs: { a: { epoch: 1, lsn: 5 } }, minTime: min, maxTime: max });
    expect((await ask(at(6), undefined)).files).toEqual([]);
    expect((await ask(undefined, at(4))).files).toEqual([]);
    expect((await ask(at(5), at(5))).files).toHaveLength(1);
    expect((await ask(at(6), undefined)).files).toEqual([]); // the file exists now, but has no such rows
  });

  it('lists other tables and tenants only where asked', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1], { tenant: 'other' }));
    stream.through(1);
    const logs = { a: { epoch: 1, lsn: 1 } };
    expect((await hotFiles(client, { logs })).files).toEqual([]);
    expect((await hotFiles(client, { tenant: 'other', tables: ['logs'], logs })).files).toEqual([]);
    expect((await hotFiles(client, { tenant: 'other', tables: undefined, logs })).files).toHaveLength(1);
  });

  it.each<[string, Request['logs'] & object, string]>([
    ['logs that it does not have', { b: { epoch: 1, lsn: 0 } }, 'does not receive it'],
    ['older epochs', { a: { epoch: 0, lsn: 0 } }, 'epoch 1 of it'],
    ['epochs to come', { a: { epoch: 2, lsn: 0 } }, 'does not receive it'],
    ['rows that do not come in time', { a: { epoch: 1, lsn: 9 } }, 'received through LSN 1 only'],
  ])('names as missing: %s', async (_name, logs, reason) => {
    const { client } = await harness.start({ ...still, barrierTimeoutMs: 50 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    const { files, missing } = await hotFiles(client, { logs });
    expect(files).toEqual([]);
    const logId = Object.keys(logs)[0];
    expect(missing).toMatchObject([{ logId, reason: expect.stringContaining(reason), moved: true }]);
  });

  it('names as missing what can not be written to disk in time', async () => {
    const { client, dataDir } = await harness.start({ ...still, barrierTimeoutMs: 100 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    await rm(join(dataDir, 'hot'), { recursive: true });
    const ask = () => hotFiles(client, { logs: { a: { epoch: 1, lsn: 1 } } });
    expect((await ask()).missing).toEqual([{ logId: 'a', reason: 'its rows are not on disk yet', moved: true }]);
    await mkdir(join(dataDir, 'hot'));
    while ((await ask()).missing.length > 0);
    expect(await lsnsOf((await ask()).files)).toEqual([1]);
  });

  it('doesn’t wait for a disk that can’t be written', async () => {
    const { client, dataDir } = await harness.start({ ...still, barrierTimeoutMs: 600_000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    await rm(join(dataDir, 'hot'), { recursive: true });
    const ask = () => hotFiles(client, { logs: { a: { epoch: 1, lsn: 1 } } });
    expect((await ask()).missing).toEqual([
      {
        logId: 'a',
        reason: "its rows are not on disk yet: the data directory of the writer can't be written: ENOENT",
        moved: false,
      },
    ]);
    await mkdir(join(dataDir, 'hot'));
    while ((await ask()).missing.length > 0);
    expect(await lsnsOf((await ask()).files)).toEqual([1]);
  });

  it('doesn’t wait for an object store that is unavailable, where a table has to be opened first', async () => {
    const { client } = await harness.start({ ...still, barrierTimeoutMs: 600_000 });
    harness.store.fail('refuse');
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    const ask = () => hotFiles(client, { logs: { a: { epoch: 1, lsn: 1 } } });
    const reason = /^its rows are not on disk yet: cannot ready .*rejected/;
    expect((await ask()).missing).toEqual([{ logId: 'a', reason: expect.stringMatching(reason), moved: false }]);
    harness.store.heal();
    while ((await ask()).missing.length > 0);
    expect(await lsnsOf((await ask()).files)).toEqual([1]);
  });

  it('lists committed files until their grace is over', async () => {
    const { client, writer } = await harness.start({ ...still, hotFileGraceMs: 3000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    await writer.flush();
    const logs = { a: { epoch: 1, lsn: 1 } };
    const { files } = await hotFiles(client, { logs });
    expect(files).toHaveLength(1);
    while ((await hotFiles(client, { logs })).files.length > 0) await new Promise((resolve) => setTimeout(resolve, 50));
    await until(() => !existsSync(files[0]!.path), 'the file is deleted');
  });

  it('no longer lists what a replaced stream brought, but keeps it for who listed it', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    const { files } = await hotFiles(client, { logs: { a: { epoch: 1, lsn: 1 } } });
    await openStream(client, { logId: 'a', epoch: 2 }).opened;
    expect((await hotFiles(client, { logs: { a: { epoch: 2, lsn: 0 } } })).files).toEqual([]);
    expect(await lsnsOf(files)).toEqual([1]);
  });
});

describe('fetching a hot file', () => {
  it('gives its bytes and those of its side files', async () => {
    const { client } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([7]));
    stream.through(7);
    const { files } = await hotFiles(client, { logs: { a: { epoch: 1, lsn: 7 } } });
    const [file] = files;
    expect(await fetched(client, file!.name)).toEqual(await readFile(file!.path));
    const filter = openTraceFilter(await fetched(client, `${file!.name}.trace-filter`));
    expect(filter.lookup(`${'7'.padStart(16, '0')}${'1'.padStart(16, '0')}`)).toHaveLength(1);
  });

  it.each(['nothing.parquet', '../identity', '.trace-filter'])('says NOT_FOUND for %j', async (name) => {
    const { client } = await harness.start();
    await expect(fetched(client, name)).rejects.toMatchObject({ code: Status.NOT_FOUND });
  });
});
