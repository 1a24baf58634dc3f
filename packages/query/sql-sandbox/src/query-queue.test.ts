import { describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { QueryQueue } from './query-queue.ts';

const line = (options: Partial<ConstructorParameters<typeof QueryQueue>[0]> = {}) =>
  new QueryQueue({ runningMax: 4, waitingMax: 10, waitMs: 60_000, ...options });
const settled = () => new Promise((resolve) => setImmediate(resolve));

describe('QueryQueue', () => {
  it('gives one tenant half of the places, and leaves the rest to others', async () => {
    const queries = line();
    await queries.enter('a');
    const leave = await queries.enter('a');
    const third = queries.enter('a');
    await settled();
    expect([queries.running, queries.waiting]).toEqual([2, 1]);
    await queries.enter('b');
    expect(queries.running).toBe(3);
    leave();
    leave();
    await third;
    expect([queries.running, queries.waiting]).toEqual([3, 0]);
  });

  it('lets in by the order of coming', async () => {
    const queries = line({ runningMax: 2 });
    const leaves = [await queries.enter('a'), await queries.enter('b')];
    const order: string[] = [];
    const waiting = ['c', 'd', 'e'].map(async (tenant) => {
      const leave = await queries.enter(tenant);
      order.push(tenant);
      leave();
    });
    await settled();
    expect(order).toEqual([]);
    for (const leave of leaves) leave();
    await Promise.all(waiting);
    expect(order).toEqual(['c', 'd', 'e']);
  });

  it('always has a place for one', async () => {
    const queries = line({ runningMax: 1 });
    (await queries.enter('a'))();
    expect(queries.running).toBe(0);
  });

  it('rejects when too many wait, and after too long, naming the settings', async () => {
    const full = line({ runningMax: 1, waitingMax: 0 });
    await full.enter('a');
    await expect(full.enter('b')).rejects.toMatchObject({
      code: Status.RESOURCE_EXHAUSTED,
      details: expect.stringMatching(/querier\.sqlConcurrentMax.*querier\.sqlWaitingMax.*try again/),
    });
    const slow = line({ runningMax: 1, waitMs: 1 });
    await slow.enter('a');
    await expect(slow.enter('b')).rejects.toMatchObject({
      code: Status.RESOURCE_EXHAUSTED,
      details: expect.stringContaining('querier.sqlWaitMs'),
    });
    expect(slow.waiting).toBe(0);
  });

  it('is left by who goes away', async () => {
    const queries = line({ runningMax: 1 });
    const leave = await queries.enter('a');
    const abort = new AbortController();
    const waiting = queries.enter('b', abort.signal);
    abort.abort(new Error('gone'));
    await expect(waiting).rejects.toThrow('gone');
    leave();
    await queries.enter('c');
    await expect(queries.enter('d', abort.signal)).rejects.toThrow('gone');
  });
});

describe('a query whose client reads nothing', () => {
  it('keeps its place until another one of the tenant waits', async () => {
    const queries = line({ runningMax: 2, unreadMsMax: 0 });
    const leave = await queries.enter('a');
    const reasons: string[] = [];
    const end = (name: string) => (reason: Error) => {
      reasons.push(`${name}: ${reason.message}`);
      leave();
    };
    queries.unread('b', end('b'));
    queries.unread('a', end('a'));
    await settled();
    expect(reasons).toEqual([]);
    await queries.enter('a');
    expect(reasons).toEqual([expect.stringMatching(/^a: .*querier\.sqlUnreadMsMax/)]);
  });

  it('is left alone when it reads again, and before its time', async () => {
    const ended: string[] = [];
    for (const unreadMsMax of [0, 60_000]) {
      const queries = line({ runningMax: 1, unreadMsMax, waitMs: 10 });
      await queries.enter('a');
      const readsAgain = queries.unread('a', () => ended.push('a'));
      if (unreadMsMax === 0) readsAgain();
      await expect(queries.enter('a')).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
    }
    expect(ended).toEqual([]);
  });
});

describe('the shares of a tenant', () => {
  it('each get half of the places that are left, and half of the queue', async () => {
    const queries = line({ runningMax: 16, waitingMax: 16 });
    const abort = new AbortController();
    const counts = ['shop', 'search', 'payments'].map((share) => {
      for (let i = 0; i < 100; i++) queries.enter('a', abort.signal, share).catch(() => {});
      return `${queries.running} run, ${queries.waiting} wait`;
    });
    abort.abort();
    expect(counts).toEqual(['4 run, 8 wait', '6 run, 12 wait', '7 run, 14 wait']);
  });

  it('take turns', async () => {
    const queries = line({ runningMax: 2, waitingMax: 100 });
    let order = '';
    const run = async (share: string) => {
      const leave = await queries.enter('a', undefined, share);
      order += share;
      leave();
    };
    await Promise.all([...'xxxxyyz'].map(run));
    expect(order).toBe('xyzxyxx');
  });

  it('do not end each other’s unread queries to get a further place', async () => {
    const queries = line({ runningMax: 6, unreadMsMax: 0, waitMs: 1 });
    queries.unread('a', await queries.enter('a', undefined, 'payments'), 'payments');
    await queries.enter('a', undefined, 'shop');
    await expect(queries.enter('a', undefined, 'shop')).rejects.toThrow('1 for this team');
  });
});
