import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { openStream, spansOf } from '../testing/acceptor.ts';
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

/** The LSNs of the committed spans, each with the number of its spans. */
const lsns = async (tenant = 'default') =>
  (await duckdb.query(
    await harness.files(tenant, 'traces'),
    "select distinct cast(split_part(name, ' ', 4) as int), count(*) from FILES group by 1 order by 1",
  )) as [number, string][];
const twoEach = (...list: number[]) => list.map((lsn) => [lsn, '2']);

describe.each(['inproc', 'grpc'] as const)('a log’s stream over %s', (over) => {
  it('is committed and acknowledged', async () => {
    const { client } = await harness.start({}, { over });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    expect(await stream.opened).toMatchObject({ epoch: 1, marks: {} });
    stream.send(spansOf([1, 2, 3]));
    stream.through(3);
    await stream.acknowledged(3);
    expect(stream.acks.map(({ level, lsn }) => `${level} ${lsn}`)).toEqual([
      'memory 3',
      'object_storage 3',
      'iceberg_committed 3',
    ]);
    expect(await lsns()).toEqual(twoEach(1, 2, 3));
    expect(await harness.committedLsns('default', 'traces')).toEqual({ a: { epoch: 1, lsn: 3 } });
    stream.finish();
    await stream.ended;
  });
});

describe('rows that come again', () => {
  it.each([
    { where: 'at its end', lostLsns: [[2, 999]], left: [1] },
    {
      where: 'in the middle',
      lostLsns: [
        [2, 2],
        [4, 999],
      ],
      left: [1, 3],
    },
  ] as const)('are not waited for when the acceptor says that it lost them $where', async ({ lostLsns, left }) => {
    const { client } = await harness.start();
    const first = openStream(client, { logId: 'a', epoch: 1 });
    first.send(spansOf([1, 2, 3]));
    first.through(3);
    await first.acknowledged(3, 'memory');
    first.breakOff();
    const second = openStream(client, { logId: 'a', epoch: 2, lostLsns });
    second.send(spansOf(left), spansOf([1000]));
    second.through(1000);
    await second.acknowledged(1000);
    expect(await lsns()).toEqual(twoEach(1, 2, 3, 1000));
  });

  it('are skipped within a stream and after a break, also where a batch straddles the mark', async () => {
    const { client } = await harness.start();
    const first = openStream(client, { logId: 'a', epoch: 1 });
    first.send(spansOf([1, 2, 3]), spansOf([2, 3, 4]));
    first.through(4);
    await first.acknowledged(4);
    first.breakOff();
    const second = openStream(client, { logId: 'a', epoch: 2 });
    expect((await second.opened).marks).toEqual({ 'default/traces': 4 });
    second.send(spansOf([1, 2]), spansOf([3, 4, 5, 6]));
    second.through(6);
    await second.acknowledged(6);
    expect(await lsns()).toEqual(twoEach(1, 2, 3, 4, 5, 6));
  });

  it('are taken once when the stream breaks before they are committed', async () => {
    const { client } = await harness.start({ commitIntervalMs: 100_000 });
    const first = openStream(client, { logId: 'a', epoch: 1 });
    first.send(spansOf([1, 2, 3]));
    first.through(3);
    await first.acknowledged(3, 'memory');
    const { client: other, writer } = await harness.start();
    void writer;
    const second = openStream(other, { logId: 'a', epoch: 2 });
    second.send(spansOf([1]), spansOf([2, 3]));
    second.through(3);
    await second.acknowledged(3);
    expect(await lsns()).toEqual(twoEach(1, 2, 3));
  });
});

describe('epochs', () => {
  it('older than the one here are rejected', async () => {
    const { client } = await harness.start();
    await openStream(client, { logId: 'a', epoch: 5 }).opened;
    await expect(openStream(client, { logId: 'a', epoch: 4 }).opened).rejects.toMatchObject({
      code: Status.FAILED_PRECONDITION,
    });
  });

  it('older than the one here don’t disturb it, whatever their acceptor has lost', async () => {
    const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
    const now = openStream(client, { logId: 'a', epoch: 5 });
    now.send(spansOf([1, 2]));
    now.through(2);
    await now.acknowledged(2, 'memory');
    const late = openStream(client, { logId: 'a', epoch: 4, lostLsns: [[2, 999]] });
    await expect(late.opened).rejects.toMatchObject({ code: Status.FAILED_PRECONDITION });
    now.send(spansOf([3]));
    now.through(3);
    await now.acknowledged(3, 'memory');
    await writer.flush();
    await now.acknowledged(3);
  });

  it('end the stream before them', async () => {
    const { client } = await harness.start();
    const first = openStream(client, { logId: 'a', epoch: 1 });
    await first.opened;
    await openStream(client, { logId: 'a', epoch: 2 }).opened;
    await expect(first.ended).rejects.toMatchObject({ code: Status.ABORTED });
  });

  it('of two writers: the one that was cut off can neither commit nor double a row', async () => {
    const one = await harness.start({ commitIntervalMs: 100_000 });
    const old = openStream(one.client, { logId: 'a', epoch: 1 });
    old.send(spansOf([1, 2]));
    old.through(2);
    await old.acknowledged(2, 'memory');
    const two = await harness.start();
    const now = openStream(two.client, { logId: 'a', epoch: 2 });
    now.send(spansOf([1, 2, 3]));
    now.through(3);
    await now.acknowledged(3);
    await Promise.race([one.writer.flush().catch(() => {}), old.ended.catch(() => {})]);
    await expect(old.ended).rejects.toMatchObject({ code: Status.ABORTED });
    expect(await lsns()).toEqual(twoEach(1, 2, 3));
    expect(await harness.committedLsns('default', 'traces')).toEqual({ a: { epoch: 2, lsn: 3 } });
    const late = openStream(one.client, { logId: 'a', epoch: 1 });
    late.send(spansOf([4]));
    await expect(late.ended).rejects.toMatchObject({ code: Status.FAILED_PRECONDITION });
  });

  it('that commit late make the next writer catch up', async () => {
    const one = await harness.start({ commitIntervalMs: 100_000 });
    const two = await harness.start({ commitIntervalMs: 100_000 });
    const old = openStream(one.client, { logId: 'a', epoch: 1 });
    old.send(spansOf([1, 2]));
    old.through(2);
    await old.acknowledged(2, 'memory');
    const now = openStream(two.client, { logId: 'a', epoch: 2 });
    now.send(spansOf([1, 2, 3]));
    now.through(3);
    await now.acknowledged(3, 'memory');
    await one.writer.flush(); // this writer doesn't know yet that the log has another one
    await Promise.race([two.writer.flush(), now.ended.catch(() => {})]);
    await expect(now.ended).rejects.toMatchObject({ code: Status.ABORTED });
    const again = openStream(two.client, { logId: 'a', epoch: 3 });
    again.send(spansOf([1, 2, 3]));
    again.through(3);
    await two.writer.flush();
    await again.acknowledged(3);
    expect(await lsns()).toEqual(twoEach(1, 2, 3));
  });
});

describe('several logs, tenants and tables', () => {
  it('are kept apart, and an acknowledgement waits for all tables', async () => {
    const { client } = await harness.start();
    const a = openStream(client, { logId: 'a', epoch: 1 });
    const b = openStream(client, { logId: 'b', epoch: 7 });
    a.send(spansOf([1]), spansOf([2], { tenant: 'other' }), spansOf([3]));
    b.send(spansOf([10, 11]));
    a.through(3);
    b.through(11);
    await Promise.all([a.acknowledged(3), b.acknowledged(11)]);
    expect(await lsns()).toEqual(twoEach(1, 3, 10, 11));
    expect(await lsns('other')).toEqual(twoEach(2));
    expect(await harness.committedLsns('default', 'traces')).toEqual({
      a: { epoch: 1, lsn: 3 },
      b: { epoch: 7, lsn: 11 },
    });
    expect(await harness.catalog.listNamespaces()).toEqual(['default', 'other']);
  });
});

describe('what does not fit the protocol', () => {
  const { batch } = spansOf([1]);
  const header = { kind: 'batch', tenant: 'default', table_name: 'traces', first_lsn: 1, last_lsn: 1, runs: [[1, 2]] };
  it.each<[string, object | undefined, string]>([
    ['no metadata', undefined, 'without app_metadata'],
    ['an invalid header', { ...header, tenant: 'a/b' }, 'tenant'],
    ['runs of other rows', { ...header, runs: [[1, 3]] }, 'runs of 3 rows with a batch of 2'],
    ['metrics without numbers', { ...header, table_name: 'metrics_gauge' }, 'has no numbering'],
    ['an opening again', { kind: 'opening', log_id: 'a', epoch: 1, acceptor_id: 'x' }, 'does not belong here'],
  ])('%s is rejected', async (_name, metadata, message) => {
    const { client } = await harness.start();
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.raw({ batch, ...(metadata && { appMetadata: Buffer.from(JSON.stringify(metadata)) }) });
    await expect(stream.ended).rejects.toMatchObject({
      code: Status.INVALID_ARGUMENT,
      message: expect.stringContaining(message),
    });
    // The writer continues to run.
    const next = openStream(client, { logId: 'a', epoch: 1 });
    next.send(spansOf([1]));
    next.through(1);
    await next.acknowledged(1);
  });
});
