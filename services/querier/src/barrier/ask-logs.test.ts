import { describe, expect, it, jest } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import { behindInAnyTable, type HotFilesAnswer, isBehind, type LogBehind } from '@signaldb/protocol';
import { ScriptedCluster, type Scripts } from '../testing/scripted-cluster.ts';
import { type AskOptions, askLogs } from './ask-logs.ts';
import { RecentFailures } from './recent-failures.ts';

const request = { tenant: 't1', tables: ['traces'], times: { min: 5n, max: 9n } };

function file(overrides: Partial<HotFilesAnswer['files'][number]> = {}) {
  return {
    tenant: 't1',
    table: 'traces',
    logId: 'l1',
    epoch: 3,
    firstLsn: 1,
    lastLsn: 7,
    rows: 10,
    bytes: 100,
    minTime: 5n,
    maxTime: -6n,
    path: '/nowhere/1.parquet',
    name: '1.parquet',
    traceIndex: true,
    ...overrides,
  };
}

interface Scene {
  readonly barrier?: NonNullable<Scripts['barrier']>;
  readonly hotFiles?: NonNullable<Scripts['hot_files']>;
  readonly acceptors?: readonly string[];
  readonly writers?: readonly string[];
  readonly drained?: boolean;
  readonly behind?: LogBehind | null;
}

function scene({
  barrier,
  hotFiles,
  acceptors = ['a1'],
  writers = ['w1'],
  drained = false,
  behind = behindInAnyTable,
}: Scene = {}): ScriptedCluster {
  const cluster = new ScriptedCluster();
  for (const id of acceptors) {
    cluster.addService('acceptor', id, {
      barrier: barrier ?? (() => [{ logId: 'l1', epoch: 3, lsn: 7, writerId: 'w1' }]),
    });
  }
  for (const id of writers) cluster.addService('writer', id, { hot_files: hotFiles ?? (() => [{ files: [file()] }]) });
  cluster.addLog({ logId: 'l1', acceptorId: 'a1', writerId: 'w1', epoch: 3, drained, behind });
  return cluster;
}

const ask = (cluster: ScriptedCluster, findSetAside: AskOptions['findSetAside'] = async () => []) =>
  askLogs(
    {
      currentState: () => cluster.currentState(),
      clients: cluster,
      barrierTimeoutMs: 100,
      hotFilesTimeoutMs: 100,
      logMoveWaitMsMax: 50,
      silentAcceptors: new RecentFailures(1000),
      movingLogs: new RecentFailures(1000),
      findSetAside,
    },
    request,
  );

const orders = (tenant: string) => ({ tenant, table: 'orders' });
const never = () => new Promise<never>(() => {});
const refuse = () => {
  throw new GrpcError(Status.UNAVAILABLE, 'gone away');
};

describe('askLogs', () => {
  it('asks the acceptor first, then its writer up to the last acknowledged LSN', async () => {
    const cluster = scene();
    const tail = await ask(cluster);
    expect(cluster.asked).toEqual([
      { location: 'inproc://a1', type: 'barrier', request: {} },
      {
        location: 'inproc://w1',
        type: 'hot_files',
        request: { tenant: 't1', tables: ['traces'], logs: { l1: { epoch: 3, lsn: 7 } }, minTime: 5n, maxTime: 9n },
      },
    ]);
    expect(tail.gaps).toEqual([]);
    expect(tail.files).toEqual([
      expect.objectContaining({
        logId: 'l1',
        lastLsn: 7,
        times: { min: 5n, max: -6n },
        location: 'inproc://w1',
        traceIndex: true,
      }),
    ]);
  });

  it('does without a writer whose rows are later than the query, and then looks for rows that were set aside', async () => {
    const withRowsSince = (earliestMs: number) =>
      scene({ barrier: () => [{ logId: 'l1', epoch: 3, lsn: 7, writerId: 'w1', earliestMs }], hotFiles: refuse });
    const findSetAside = jest.fn(async () => []);
    expect((await ask(withRowsSince(1000), findSetAside)).gaps).toEqual([]);
    expect(findSetAside).toHaveBeenCalledTimes(1);
    expect((await ask(withRowsSince(0))).gaps).toHaveLength(1);
  });

  it('takes no files of other tenants, epochs or logs', async () => {
    const files = [file({ tenant: 't2' }), file({ epoch: 2 }), file({ logId: 'l2' })];
    expect(await ask(scene({ hotFiles: () => [{ files }] }))).toEqual({ files: [], gaps: [], generations: [] });
  });

  it('asks no writer for a log without rows, and nobody for a drained log of an acceptor that is gone', async () => {
    const empty = scene({ barrier: () => [{ logId: 'l1', epoch: 3, lsn: 0, writerId: '' }] });
    expect(await ask(empty)).toEqual({ files: [], gaps: [], generations: [] });
    expect(empty.asked.map(({ type }) => type)).toEqual(['barrier']);
    const drained = scene({ acceptors: [], drained: true });
    expect(await ask(drained)).toEqual({ files: [], gaps: [], generations: [] });
    expect(drained.asked).toEqual([]);
  });

  it('asks acceptors that have no log assigned yet', async () => {
    const cluster = new ScriptedCluster();
    cluster.addService('acceptor', 'a9', { barrier: () => [{ logId: 'l9', epoch: 0, lsn: 4, writerId: '' }] });
    expect(await ask(cluster)).toEqual({
      files: [],
      gaps: [{ reason: 'log l9: no writer has it', log: { logId: 'l9', lsn: 4 } }],
      generations: [],
    });
  });

  it.each<[string, Scene, RegExp, number]>([
    [
      'an acceptor that hangs: what the writer has is read all the same',
      { barrier: never },
      /acceptor a1 can’t be asked \(.*too late/,
      1,
    ],
    ['an acceptor that rejects', { barrier: refuse }, /acceptor a1 can’t be asked \(.*gone away/, 1],
    [
      'an acceptor that answers nonsense',
      { barrier: () => [Buffer.from('{"lsn":"x"}')] },
      /acceptor a1 can’t be asked/,
      1,
    ],
    [
      'an acceptor that is not registered',
      { acceptors: [] },
      /acceptor a1 can’t be asked \(acceptor a1 is not registered\).*signaldb logs give-up l1/,
      1,
    ],
    ['a writer that hangs', { hotFiles: never }, /log l1: writer w1 can’t be asked: .*too late/, 0],
    ['a writer that rejects', { hotFiles: refuse }, /log l1: writer w1 can’t be asked: .*gone away/, 0],
    [
      'a writer that answers nonsense',
      { hotFiles: () => [Buffer.from('{"files":[{}]}')] },
      /log l1: writer w1 can’t be asked/,
      0,
    ],
    ['a writer that answers nothing', { hotFiles: () => [] }, /log l1: writer w1 answered nothing/, 0],
    [
      'a writer that is not registered',
      { writers: [] },
      /log l1: writer w1 can’t be asked: writer w1 is not registered/,
      0,
    ],
    [
      'a writer that lacks a log',
      {
        hotFiles: () => [
          { files: [], missing: [{ logId: 'l1', reason: 'received through LSN 3 only', moved: false }] },
        ],
      },
      /log l1: writer w1: received through LSN 3 only/,
      0,
    ],
  ])('names %s', async (_name, what, reason, files) => {
    const cluster = scene(what);
    const rounds = jest.spyOn(cluster, 'currentState');
    const tail = await ask(cluster);
    expect(tail.gaps.map((gap) => gap.reason)).toEqual([expect.stringMatching(reason)]);
    expect(tail.files).toHaveLength(files);
    // Few pauses fit into logMoveWaitMsMax, and fewer on a slow machine.
    expect(rounds.mock.calls.length).toBeLessThan(10);
  });

  it.each<[string, Scene]>([
    ['that is gone', { acceptors: [] }],
    ['that hangs', { barrier: never }],
    [
      'of a log that is behind for another tenant alone',
      { barrier: refuse, behind: { tables: [orders('t2')], sinceMs: 1 } },
    ],
  ])('needs no acceptor %s to know all that was acknowledged', async (_name, what) => {
    const cluster = scene({ behind: null, ...what });
    const { files, gaps } = await ask(cluster);
    expect(gaps.filter(({ behind }) => !behind || isBehind({ behind }, { tenant: 't1', table: 'traces' }))).toEqual([]);
    expect(files).toHaveLength(1);
    expect(cluster.asked.at(-1)?.request).toMatchObject({ logs: { l1: { epoch: 3, lsn: 0 } } });
  });

  it('says which tables lack rows of a log whose acceptor is gone', async () => {
    const { gaps } = await ask(scene({ acceptors: [], behind: { tables: [orders('t1')], rows: 7, sinceMs: 1 } }));
    expect(gaps).toMatchObject([{ reason: expect.stringContaining('up to 7 acknowledged rows'), behind: { rows: 7 } }]);
  });

  it('follows a log that moves to another writer while it is asked for', async () => {
    let writer = 'w1';
    const cluster = scene({
      barrier: () => [{ logId: 'l1', epoch: writer === 'w1' ? 3 : 4, lsn: 7, writerId: writer }],
      hotFiles: () => {
        writer = 'w2';
        return [{ files: [], missing: [{ logId: 'l1', reason: 'its stream was replaced', moved: true }] }];
      },
    });
    cluster.addService('writer', 'w2', { hot_files: () => [{ files: [file({ epoch: 4 })] }] });
    const tail = await ask(cluster);
    expect(tail.gaps).toEqual([]);
    expect(tail.files.map(({ epoch, location }) => [epoch, location])).toEqual([[4, 'inproc://w2']]);
  });

  it('stops waiting for a WAL that is late in its table, although queries of other tables succeed', async () => {
    let rounds = 0;
    const missing = [{ logId: 'l1', reason: 'its rows are not on disk yet', moved: true }];
    const cluster = scene({
      async hotFiles({ tables }) {
        if (!tables?.includes('traces') || ++rounds > 12) return [{}];
        await askLogs(options, { ...request, tables: ['logs'] });
        return [{ missing }];
      },
    });
    const options: AskOptions = {
      currentState: () => cluster.currentState(),
      clients: cluster,
      barrierTimeoutMs: 60_000,
      hotFilesTimeoutMs: 60_000,
      logMoveWaitMsMax: 20,
      silentAcceptors: new RecentFailures(60_000),
      movingLogs: new RecentFailures(60_000),
      findSetAside: async () => [],
    };
    expect((await askLogs(options, request)).gaps).toMatchObject([{ reason: expect.stringContaining('not on disk') }]);
  });

  describe('tells which tables lack rows that were set aside', () => {
    const told = { table: 'orders', tableUuid: 'u1', rows: 3, reason: 'no such column', uncertain: false };
    const gap = (reason: string) => ({
      reason: expect.stringMatching(reason),
      isSetAside: true,
      behind: { tables: [{ tenant: 't1', table: 'orders', tableUuid: 'u1' }], rows: 3, sinceMs: 0 },
    });

    it('as a writer says, without a look into the store', async () => {
      const cluster = scene({ hotFiles: () => [{ files: [], setAside: [told] }] });
      const { gaps } = await ask(cluster, () => Promise.reject(new Error('not to be listed')));
      expect(gaps).toEqual([gap('^3 acknowledged rows of table t1.orders were set aside .no such column.*themselves')]);
    });

    it.each<[string, Scene]>([
      ['can’t be asked', { hotFiles: refuse }],
      [
        'does not have the log',
        { hotFiles: () => [{ files: [], missing: [{ logId: 'l1', reason: 'no', moved: false }] }] },
      ],
      ['has nothing to do with any log', { barrier: () => [{ logId: 'l1', epoch: 0, lsn: 0, writerId: '' }] }],
    ])('as the store says, where the writer %s', async (_name, what) => {
      const rows = { table: 'orders', tableUuid: 'u1', rows: 3, reason: 'unknown commit', isUncertain: true };
      const found = await ask(scene(what), async () => [rows]);
      expect(found.gaps.filter(({ isSetAside }) => isSetAside)).toEqual([gap('unknown commit.*operator')]);
      const lost = await ask(scene(what), () => Promise.reject(new Error('the store is unavailable')));
      expect(lost.gaps).toContainEqual({ reason: expect.stringContaining('the store is unavailable') });
    });
  });

  it('asks for all logs again after one has moved: the writer takes rows that two logs have brought from either', async () => {
    let isMoving = true;
    const cluster = scene({
      behind: null,
      hotFiles: ({ logs }) => {
        const missing = isMoving ? [{ logId: 'l1', reason: 'its stream has ended', moved: true }] : [];
        // Both logs have brought the same row. It was listed with l1 until the stream of l1 ended, and now with l2.
        const files = !isMoving && 'l2' in logs ? [file({ logId: 'l2', epoch: 1 })] : [];
        isMoving = false;
        return [{ files, missing }];
      },
    });
    cluster.addService('acceptor', 'a2', { barrier: () => [{ logId: 'l2', epoch: 1, lsn: 7, writerId: 'w1' }] });
    cluster.addLog({ logId: 'l2', acceptorId: 'a2', writerId: 'w1', epoch: 1, drained: false, behind: null });
    expect(await ask(cluster)).toEqual({
      files: [expect.objectContaining({ logId: 'l2' })],
      gaps: [],
      generations: [],
    });
  });

  it.each([
    ['may lack acceptors if others know a newer state', 1, 1],
    ['is complete if others know no newer state', 0, 0],
    ['is complete if others can’t reach the control plane either', undefined, 0],
  ])('without the control plane, its state %s', async (_name, newer, gaps) => {
    const cluster: ScriptedCluster = scene({
      barrier: () => {
        const revision = newer === undefined ? undefined : cluster.state.revision + newer;
        return [{ logId: 'l1', epoch: 3, lsn: 7, writerId: 'w1', revision }];
      },
    });
    cluster.isReachable = false;
    const tail = await ask(cluster);
    expect(tail.gaps).toEqual(Array(gaps).fill({ reason: expect.stringContaining('the cluster has changed') }));
  });

  it.each<[string, LogBehind, number]>([
    ['any table', behindInAnyTable, 2],
    ['the query’s table', { tables: [{ tenant: 't1', table: 'traces' }], sinceMs: 1 }, 2],
    ['other tables', { tables: [orders('t1'), { tenant: 't2', table: 'traces' }], sinceMs: 1 }, 1],
  ])('waits for an acceptor only if it may have the query’s rows: behind in %s', async (_name, behind, expected) => {
    const [before, after] = [scene({ acceptors: [], behind }), scene()];
    let rounds = 0;
    const tail = await askLogs(
      {
        currentState: () => (++rounds === 1 ? before : after).currentState(),
        clients: { get: (location) => (rounds === 1 ? before : after).get(location) },
        barrierTimeoutMs: 60_000,
        hotFilesTimeoutMs: 60_000,
        logMoveWaitMsMax: 60_000,
        silentAcceptors: new RecentFailures(60_000),
        movingLogs: new RecentFailures(60_000),
        findSetAside: async () => [],
      },
      request,
    );
    expect([rounds, tail.gaps.length]).toEqual([expected, 2 - expected]);
  });

  it.each([
    ['an acceptor was replaced while that restarts', false],
    ['that has stopped before sending its first state', true],
  ])('waits for the control plane if %s', async (_name, isBlank) => {
    const [before, after] = [scene({ barrier: refuse, behind: null }), scene()];
    if (isBlank) before.blank();
    let rounds = 0;
    const tail = await askLogs(
      {
        currentState: async () =>
          ++rounds === 1 ? { ...(await before.currentState()), isCurrent: false } : after.currentState(),
        clients: { get: (location) => (rounds === 1 ? before : after).get(location) },
        barrierTimeoutMs: 60_000,
        hotFilesTimeoutMs: 60_000,
        logMoveWaitMsMax: 60_000,
        silentAcceptors: new RecentFailures(60_000),
        movingLogs: new RecentFailures(60_000),
        findSetAside: async () => [],
      },
      request,
    );
    expect([rounds, tail.gaps, tail.files.length]).toEqual([2, [], 1]);
  });

  it('without the control plane, its state may lack the acceptor that has taken over the WAL of another one', async () => {
    const cluster = scene({ barrier: () => [], behind: null });
    cluster.isReachable = false;
    const { gaps } = await ask(cluster);
    expect(gaps).toEqual([{ reason: expect.stringContaining('the cluster has changed') }]);
  });

  it('knows that it knows nothing before the first state', async () => {
    const cluster = scene();
    cluster.blank();
    expect(await ask(cluster)).toEqual({ files: [], gaps: [{ reason: 'the cluster’s state is not known yet' }] });
  });
});
