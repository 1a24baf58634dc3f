import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { FlightClient } from '@signaldb/flight';
import type { Catalog } from '@signaldb/iceberg';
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

/** The numbers of the committed writes, each with the number of its spans. */
const stored = async () =>
  (await duckdb.query(
    await harness.files('default', 'traces'),
    "select distinct cast(split_part(name, ' ', 4) as int), count(*) from FILES group by 1 order by 1",
  )) as [number, string][];
const twoEach = (...list: number[]) => list.map((write) => [write, '2']);

let variant = 0;

/**
 * Rows of writes that a client may have sent to several acceptors. In each log, a write's LSN is its number. The spans
 * get new ids, so that only the keys can tell a retry.
 */
function writes(numbers: readonly number[], acceptedMs = 1_700_000_000_000): LogRows {
  const rows = spansOf(numbers, { variant: ++variant });
  return {
    ...rows,
    acceptedMs: rows.runs.map(() => acceptedMs),
    repeatKeys: numbers.map((number) => [number, `write-${number}`]),
  };
}

/** Resolves when all rows are acknowledged. */
async function sendAll(log: ScriptedStream, rows: readonly LogRows[], level?: string): Promise<void> {
  log.send(...rows);
  const { lastLsn } = rows.at(-1)!;
  log.through(lastLsn);
  await log.acknowledged(lastLsn, level);
}

const slow = { commitIntervalMs: 100_000 };

describe('rows that come from two logs', () => {
  /** Two logs whose first writes, 1 and 2, are committed. */
  async function twoLogs() {
    const { client, writer } = await harness.start(slow);
    const open = async (logId: string, epoch: number, first: number) => {
      const log = openStream(client, { logId, epoch });
      await send(log, first);
      return log;
    };
    const logs = [await open('a', 1, 1), await open('b', 2, 2)] as const;
    await writer.flush();
    return { client, writer, logs };
  }

  /** Resolves when the writer has received them. */
  async function send(log: ScriptedStream, ...numbers: number[]): Promise<void> {
    log.send(...numbers.map((number) => writes([number])));
    log.through(numbers.at(-1)!);
    await log.acknowledged(numbers.at(-1)!, 'memory');
  }

  it('are stored once, and acknowledged to the second log when the first one’s are committed', async () => {
    const { writer, logs } = await twoLogs();
    const [a, b] = logs;
    await send(a, 3, 4, 5);
    b.send(writes([4]), writes([5, 6]), writes([7]));
    b.through(7);
    await b.acknowledged(3);
    expect(b.acks.filter(({ level, lsn }) => level === 'iceberg_committed' && lsn > 3)).toEqual([]);
    await writer.flush();
    await Promise.all([a.acknowledged(5), b.acknowledged(7)]);
    expect(await stored()).toEqual(twoEach(1, 2, 3, 4, 5, 6, 7));
  });

  it.each([0, 1])(
    'are stored once if acceptors of two versions know them by different keys; the newer one is %i',
    async (newer) => {
      const { writer, logs } = await twoLogs();
      const keys = [
        [3, 'newer'],
        [3, 'write-3'],
      ] as const;
      for (const [i, log] of logs.entries()) {
        log.send({ ...writes([3]), ...(i === newer && { repeatKeys: keys }) });
        log.through(3);
        await log.acknowledged(3, 'memory');
      }
      await writer.flush();
      await Promise.all(logs.map((log) => log.acknowledged(3)));
      expect(await stored()).toEqual(twoEach(1, 2, 3));
    },
  );

  it('are taken from the second log when the first one’s are discarded, and seen once at any time', async () => {
    const { client, writer, logs } = await twoLogs();
    const [a, b] = logs;
    await send(a, 3, 4, 5);
    await send(b, 4, 5, 7);
    expect(await hotSpans(client, { a: { epoch: 1, lsn: 5 }, b: { epoch: 2, lsn: 7 } })).toBe(2 * 4);
    const returned = openStream(client, { logId: 'a', epoch: 3 });
    await returned.opened;
    expect(await hotSpans(client, { b: { epoch: 2, lsn: 7 } })).toBe(2 * 3);
    await writer.flush();
    await b.acknowledged(7);
    expect(await stored()).toEqual(twoEach(1, 2, 4, 5, 7));
    await send(returned, 3, 4);
    await writer.flush();
    await returned.acknowledged(4);
    expect(await stored()).toEqual(twoEach(1, 2, 3, 4, 5, 7));
  });

  it.each(['before', 'after'])(
    'are stored once if the first log’s stream ends during their commit, and they come from the second log %s that',
    async (when) => {
      const begun = Promise.withResolvers<void>();
      const answered = Promise.withResolvers<void>();
      let isSlow = false;
      const commitTable: Catalog['commitTable'] = async (...request) => {
        if (isSlow) {
          begun.resolve();
          await answered.promise;
        }
        return harness.catalog.commitTable(...request);
      };
      const catalog = new Proxy(harness.catalog, {
        get: (all, name) => (name === 'commitTable' ? commitTable : all[name as keyof Catalog]),
      });
      const { client, writer } = await harness.start(slow, { catalog });
      const a = openStream(client, { logId: 'a', epoch: 1 });
      const b = openStream(client, { logId: 'b', epoch: 2 });
      await sendAll(a, [writes([1])], 'memory');
      await sendAll(b, [writes([2])], 'memory');
      await writer.flush();
      await sendAll(a, [writes([3])], 'memory');
      if (when === 'before') await sendAll(b, [writes([3])], 'memory');
      isSlow = true;
      const flushed = writer.flush();
      await begun.promise;
      const returned = openStream(client, { logId: 'a', epoch: 3 });
      await returned.opened;
      if (when === 'after') await sendAll(b, [writes([3])], 'memory');
      isSlow = false;
      answered.resolve();
      await flushed;
      await sendAll(returned, [writes([3])], 'memory');
      await writer.flush();
      await Promise.all([returned.acknowledged(3), b.acknowledged(3)]);
      expect(await stored()).toEqual(twoEach(1, 2, 3));
    },
  );

  it.each([true, false])('are known after the writer was killed, committed before: %s', async (isCommitted) => {
    const first = await harness.start(isCommitted ? {} : slow, { name: 'w' });
    const a = openStream(first.client, { logId: 'a', epoch: 1 });
    a.send(writes([1, 2]));
    a.through(2);
    await a.acknowledged(2, isCommitted ? 'iceberg_committed' : 'memory');
    // A second writer with the same folder simulates a restart after a kill.
    const second = await harness.start({}, { name: 'w' });
    const b = openStream(second.client, { logId: 'b', epoch: 2 });
    b.send(writes([2, 3]));
    b.through(3);
    await b.acknowledged(3);
    expect(await stored()).toEqual(isCommitted ? twoEach(1, 2, 3) : twoEach(2, 3));
    const returned = openStream(second.client, { logId: 'a', epoch: 3 });
    returned.send(writes([1, 2]));
    returned.through(2);
    await returned.acknowledged(2);
    expect(await stored()).toEqual(twoEach(1, 2, 3));
  });

  it('are two writes where they were accepted long after one another', async () => {
    const { client } = await harness.start({ repeatMsMax: 1000 });
    const send = async (logId: string, acceptedMs: number) => {
      const log = openStream(client, { logId, epoch: 1 });
      log.send(writes([1], acceptedMs));
      log.through(1);
      await log.acknowledged(1);
    };
    await send('a', 5000);
    await send('b', 5999);
    expect(await stored()).toEqual(twoEach(1));
    await send('c', 6000);
    expect(await stored()).toEqual([[1, '4']]);
  });

  it('are two writes where the table was dropped between them', async () => {
    const first = await harness.start({}, { name: 'w' });
    const send = async (client: FlightClient, logId: string, epoch: number, write: number, acceptedMs: number) => {
      const log = openStream(client, { logId, epoch });
      log.send(writes([write], acceptedMs));
      log.through(write);
      await log.acknowledged(write);
    };
    await send(first.client, 'a', 1, 1, Date.now() - 5000);
    await harness.catalog.dropTable('default', 'traces');
    const second = await harness.start({}, { name: 'w' });
    await send(second.client, 'a', 2, 2, Date.now() + 5000);
    await send(second.client, 'b', 1, 1, Date.now() + 5000);
    expect(await stored()).toEqual(twoEach(1, 2));
  });

  it('never wait for one another in a circle, and are stored once whichever streams end', async () => {
    const { client } = await harness.start({ cutIntervalMs: 5, commitIntervalMs: 20 });
    const random = generator(Number(process.env.SEED ?? 7));
    const last = 300;
    let epoch = 0;
    /** Sends a log's writes until all are committed, over as many streams as it takes. */
    async function log(logId: string): Promise<void> {
      const own = Array.from({ length: last }, (_, i) => i + 1).filter((write) => write === last || random() < 0.7);
      for (;;) {
        const stream: ScriptedStream = openStream(client, { logId, epoch: ++epoch });
        const breaksAt = random() < 0.8 ? random() * last : Number.POSITIVE_INFINITY;
        try {
          await stream.opened;
          for (let i = 0; i < own.length;) {
            const some = own.slice(i, i + 1 + Math.floor(random() * 8));
            i += some.length;
            stream.send(writes(some));
            stream.through(some.at(-1)!);
            if (some.at(-1)! > breaksAt) break;
            await stream.acknowledged(some.at(-1)!, 'memory');
          }
          if (breaksAt < last) continue;
          return await stream.acknowledged(last);
        } catch {
          // The writer has ended the stream, so everything is sent again.
        }
      }
    }
    await Promise.all(['a', 'b', 'c'].map(log));
    const found = await stored();
    expect(found.filter(([, spans]) => spans !== '2')).toEqual([]);
    expect(found.length).toBeGreaterThan(last * 0.9);
  });
});

/** The rows of a write under another LSN, as if a client had repeated a write that the acceptor has lost. */
const again = (number: number, lsn: number): LogRows => ({
  ...writes([number]),
  firstLsn: lsn,
  lastLsn: lsn,
  runs: [[lsn, 2]],
  repeatKeys: [[lsn, `write-${number}`]],
});

describe('rows that an acceptor has lost with its directory and receives again', () => {
  it('are stored once when the table has them, also after later restarts of acceptor and writer', async () => {
    const first = await harness.start({}, { name: 'w' });
    await sendAll(openStream(first.client, { logId: 'a', epoch: 1 }), [writes([1, 2, 3, 4])]);
    const restored = openStream(first.client, { logId: 'a', epoch: 2, lostLsns: [[2, 999]] });
    await sendAll(restored, [again(2, 1000), writes([1001])]);
    await sendAll(openStream(first.client, { logId: 'a', epoch: 3, lostLsns: [[1002, 1999]] }), [again(3, 2000)]);
    const second = await harness.start({}, { name: 'w' });
    const lostLsns = [
      [2, 999],
      [1002, 1999],
      [2001, 2999],
    ] as const;
    await sendAll(openStream(second.client, { logId: 'a', epoch: 4, lostLsns }), [again(4, 3000), writes([3001])]);
    expect(await stored()).toEqual(twoEach(1, 2, 3, 4, 1001, 3001));
  });

  it('are stored when the table lacks them, although its watermark is above their first LSN', async () => {
    const { client, writer } = await harness.start(slow);
    const log = openStream(client, { logId: 'a', epoch: 1 });
    await sendAll(log, [writes([1])], 'memory');
    await writer.flush();
    await sendAll(log, [writes([2, 3])], 'memory');
    await openStream(client, { logId: 'a', epoch: 2 }).opened; // discards the uncommitted rows
    const restored = openStream(client, { logId: 'a', epoch: 3, lostLsns: [[2, 999]] });
    await sendAll(restored, [writes([1000])], 'memory');
    await writer.flush();
    await sendAll(restored, [again(2, 1001)], 'memory');
    await sendAll(openStream(client, { logId: 'b', epoch: 1 }), [writes([3])], 'memory');
    await writer.flush();
    expect(await stored()).toEqual(twoEach(1, 2, 3, 1000));
  });

  it('are two writes where the acceptor still has the first', async () => {
    const { client } = await harness.start();
    const log = openStream(client, { logId: 'a', epoch: 1 });
    await sendAll(log, [writes([1])]);
    await sendAll(log, [again(1, 2)]);
    expect(await stored()).toEqual([[1, '4']]);
  });
});

/** The number of spans in the hot files that queries read, without those of the first two writes. */
async function hotSpans(client: FlightClient, logs: Record<string, { epoch: number; lsn: number }>): Promise<number> {
  const { files, missing } = await askHotFiles(client, { tables: ['traces'], logs });
  expect(missing).toEqual([]);
  return files.reduce((spans, { firstLsn, rows }) => (firstLsn > 2 ? spans + rows : spans), 0);
}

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

describe('rows that come from two logs to two writers', () => {
  async function logAtNewWriter(logId: string, config = {}) {
    const { client, writer } = await harness.start({ ...slow, cutIntervalMs: 100_000, ...config });
    const log = openStream(client, { logId, epoch: 1 });
    return {
      send: (...rows: LogRows[]) => sendAll(log, rows, 'memory'),
      async commit(lsn: number) {
        await writer.flush();
        await log.acknowledged(lsn);
      },
    };
  }
  const twoWriters = async () => [await logAtNewWriter('a'), await logAtNewWriter('b')] as const;

  it('are left out of the later commit, which keeps the other rows of their files as they are', async () => {
    const [a, b] = await twoWriters();
    await a.send(writes([2, 4, 6]));
    // Another hour makes another file, and another type of the attribute goes into the overflow column.
    const other = { ...writes([5, 6, 7]), ...spansOf([5, 6, 7], { hour: 490_001, attribute: { intValue: 7 } }) };
    await b.send(writes([1, 2, 3]), writes([4]), other);
    await a.commit(6);
    await b.commit(7);
    expect(await stored()).toEqual(twoEach(1, 2, 3, 4, 5, 6, 7));
    const rows = async () =>
      duckdb.query(
        await harness.files('default', 'traces'),
        'select t::varchar from (select * exclude (span_id) from FILES) t order by name',
      );
    const sorted = await rows();

    await harness.close();
    harness = await openHarness();
    const [first, second] = await twoWriters();
    await first.send(writes([2, 4, 6]));
    await second.send(writes([1, 3]), spansOf([5, 7], { hour: 490_001, attribute: { intValue: 7 } }));
    await first.commit(6);
    await second.commit(7);
    expect(sorted).toEqual(await rows());
  });

  it('are stored once if both writers commit at the same time', async () => {
    const [a, b] = await twoWriters();
    for (const n of [1, 4, 7, 10]) {
      await Promise.all([a.send(writes([n, n + 1])), b.send(writes([n + 1, n + 2]))]);
      await Promise.all([a.commit(n + 1), b.commit(n + 2)]);
    }
    expect(await stored()).toEqual(twoEach(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12));
    const keys: string[] = [];
    for await (const { key } of harness.store.list('')) keys.push(key);
    const files = await harness.files('default', 'traces');
    expect(keys.filter((key) => /\/[\w-]+\.parquet$/.test(key))).toHaveLength(files.length);
  });

  it('are recognised by a writer that starts later, whose commit only moves the watermark', async () => {
    const a = await logAtNewWriter('a');
    for (const n of [1, 2, 3]) {
      await a.send(writes([n]));
      await a.commit(n);
    }
    const b = await logAtNewWriter('b');
    await b.send(writes([1]));
    await b.commit(1);
    expect(await stored()).toEqual(twoEach(1, 2, 3));
    expect((await harness.committedLsns('default', 'traces')).b).toEqual({ epoch: 1, lsn: 1 });
  });

  it('are hidden from queries by a writer that takes a log over, before it commits', async () => {
    const a = await logAtNewWriter('a');
    await a.send(writes([2]));
    await a.commit(2);
    const { client, writer } = await harness.start({ ...slow, cutIntervalMs: 100_000 }, { over: 'grpc' });
    const log = openStream(client, { logId: 'b', epoch: 2 });
    await sendAll(log, [writes([1, 2, 3])], 'memory');
    const { files } = await askHotFiles(client, { logs: { b: { epoch: 2, lsn: 3 } } });
    expect(files.reduce((sum, { rows }) => sum + rows, 0)).toBe(4);
    await writer.flush();
    await log.acknowledged(3);
    expect(await stored()).toEqual(twoEach(1, 2, 3));
  });

  it.each([
    ['they were accepted further apart than repeatMsMax', {}, 600_000],
    ['repeatsMax is 0', { repeatsMax: 0 }, 0],
  ])('are both stored if %s', async (_, config, laterMs) => {
    const [a, b] = [await logAtNewWriter('a'), await logAtNewWriter('b', config)];
    await a.send(writes([1]));
    await a.commit(1);
    await b.send(writes([1], 1_700_000_000_000 + laterMs));
    await b.commit(1);
    expect(await stored()).toEqual([[1, '4']]);
  });
});
