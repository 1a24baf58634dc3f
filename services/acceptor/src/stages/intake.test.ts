import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { remoteWriteProtobuf } from '@signaldb/otlp-rows/testing/remote-write';
import { createLogger, createMetrics } from '@signaldb/runtime';
import { Cache } from '@signaldb/runtime/cache';
import { type Append, type Log, openLog } from '@signaldb/wal';
import { tableFromArrays } from 'apache-arrow';
import { createLiveBuffer } from '../forward/live-buffer.ts';
import { WriterBacklog } from '../forward/writer-backlog.ts';
import { Rejections } from '../limits/rejections.ts';
import type { SeriesDropAgreement } from '../limits/series-drop-agreement.ts';
import { openSeriesLimit } from '../limits/series-limit.ts';
import { acceptorMetrics } from '../metrics.ts';
import { Refusal, type RefusalReason } from '../refusal.ts';
import { traceRequest } from '../testing/spans.ts';
import { KnownWrites } from '../wal/known-writes.ts';
import { type AcknowledgeOptions, AcknowledgeStage } from './acknowledge.ts';
import { AdmitStage } from './admit.ts';
import { AppendStage } from './append.ts';
import { FilterStage } from './filter.ts';
import { createIntake, type Intake } from './intake.ts';

let dir: string;
let log: Log;
let opened: DisposableStack;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'intake-'));
  log = await openLog({ dir });
  opened = new DisposableStack();
});
afterEach(async () => {
  opened.dispose();
  await log.close();
  await rm(dir, { recursive: true });
});

const batchLimits = { rowsMax: 1000, bytesMax: 1e6, ageMsMax: 20, waitingBytesMax: 1e7, attributeColumnsMax: 100 };
const never = new AbortController().signal;

/** The stages around a real WAL. `world` is what they ask of the rest of the acceptor, and what they tell it. */
function openStages(durability?: AcknowledgeOptions['durability'], agreement?: Partial<SeriesDropAgreement>) {
  const world = {
    fault: undefined as RefusalReason | undefined,
    disk: Promise.resolve(),
    covered: Promise.resolve(),
    copied: Promise.resolve(true),
    droppedLsn: 0,
    keptTable: '',
    dropsAll: false,
    remainder: undefined as Uint8Array | undefined,
    chargedBytes: 0,
    records: [] as Append[],
    told: [] as string[],
  };
  const failAs = (reason: RefusalReason) => () => {
    if (world.fault === reason) throw new Refusal(reason, reason);
  };
  const tell = (what: string) => () => void world.told.push(what);
  const appendRecord = (record: Append) => {
    world.records.push(record);
    const appended = log.append(record);
    return { ...appended, durable: world.disk.then(() => appended.durable) };
  };
  const registry = createMetrics();
  const metrics = acceptorMetrics(registry);
  const seriesLimit = openSeriesLimit({
    seriesMax: 2,
    followsMemory: false,
    catalog: { listNamespaces: async () => [] },
    onReplaced() {},
    rejections: new Rejections(registry),
    metrics: registry,
    logger: createLogger({ level: 'silent' }),
  });
  opened.defer(() => seriesLimit.close());
  const live = createLiveBuffer(batchLimits, log, undefined, seriesLimit.registry);
  live.open(seriesLimit.registry.openSession('replay'));
  opened.defer(() => live.close());
  const clock = { nowMs: 0 };
  const backlog = new WriterBacklog(10, tell('flush'), () => clock.nowMs);
  const takeBytes = failAs('rate_limited');
  const admit = new AdmitStage({ backlog, memory: { hasRoomFor: () => world.fault !== 'no_memory', shortage: '' } });
  const filter = new FilterStage({
    live,
    drops: {
      hasAny: true,
      apply(write) {
        world.told.push('drop rules');
        return world.dropsAll
          ? { ...write, payload: new Uint8Array(), drop: { rows: 1, count: tell('dropped') } }
          : write;
      },
    },
    tenants: { has: () => false, admit: async () => failAs('too_many_tenants')() },
    limits: {
      takeBytes,
      async admit(_, bytes) {
        takeBytes();
        world.chargedBytes += bytes;
        const remainder = world.remainder && {
          payload: world.remainder,
          digest: '',
          reason: '',
          countRejected: tell('rejected'),
        };
        return { onStored: tell('quota'), ...(remainder && { remainder }) };
      },
    },
    seriesLimit,
    agreement: agreement as SeriesDropAgreement | undefined,
  });
  const append = new AppendStage({
    log: { append: appendRecord },
    known: new KnownWrites(log),
    live,
    backlog,
    reserve: { take: failAs('no_space') },
    recognisesRepeats: true,
    coverage: { check: failAs('isolated'), logged: tell('coverage') },
    earliest: { add: tell('earliest') },
    metrics,
  });
  const acknowledge = new AcknowledgeStage({
    durability,
    coverage: { whenCovered: () => world.covered },
    copies: { whenCopied: () => world.copied, check: failAs('not_copied') },
    wasDropped: async (_tenant, table, { lsn }) => lsn <= world.droppedLsn && table !== world.keptTable,
    arrivals: { add: tell('arrival') },
    floods: { add: tell('flood watch') },
    metrics,
  });
  append.open();
  /** The number of rows that are on their way to the writer. */
  async function forwardedRows(): Promise<number> {
    live.flush();
    return (await live.next(never))!.batches.reduce((sum, { batch }) => sum + batch.numRows, 0);
  }
  const intake = createIntake({ admit, filter, append, acknowledge }, metrics);
  return { world, clock, backlog, append, acknowledge, intake, live, forwardedRows };
}

const bodies = new Cache<Uint8Array>({ entriesMax: 100 });
const bodyOf = (name: string): Uint8Array => bodies.memo(name, () => traceRequest([name]).protobuf);
const spans = { tenant: 'a', origin: 'node', signal: 'traces', protocol: 'http', encoding: 'protobuf' } as const;
const startedMs = Date.now();

function sendSeries(intake: Intake, names: readonly string[]) {
  const series = names.map((name) => ({ labels: { __name__: name }, samples: [[startedMs, 1] as const] }));
  const body = remoteWriteProtobuf(series, 1);
  return intake.remoteWrite({ tenant: 'a', origin: 'node', encoding: 'remote-write-1', body, isSnappy: false });
}

function sendBatch(intake: Intake, name: string, fingerprint = '') {
  const batch = tableFromArrays({ n: Int32Array.of(1) }).batches[0]!;
  const key = { name, number: 0, fingerprint };
  const decode = async () => ({ table: { tenant: 'a', table: 't', tableUuid: 'u' }, batch, key });
  return intake.batch(intake.admit.openStream({ tenant: 'a', waitMsMax: 0 }), { bytes: 4, durability: 'disk', decode });
}

/** Each writes one row, and resolves when that is acknowledged. Equal names make a retry. */
const protocols: Record<string, (intake: Intake, name: string) => Promise<unknown>> = {
  OTLP: (intake, name) => intake.otlp({ ...spans, body: bodyOf(name) }),
  'remote write': (intake, name) => sendSeries(intake, [name]),
  Flight: async (intake, name) => (await sendBatch(intake, name, 'rows')).durable,
};

const stateOf = (promise: Promise<unknown>): Promise<string> =>
  Promise.race([promise.then(() => 'done'), pause(30, 'waits')]);

describe.each(Object.entries(protocols))('a write by %s', (_, send) => {
  it('is stored and forwarded once, also if it is repeated', async () => {
    const { intake, world, forwardedRows } = openStages();
    for (const name of ['a', 'a', 'b']) await send(intake, name);
    expect([world.records.length, await forwardedRows()]).toEqual([2, 2]);
    expect(world.told.filter((what) => /coverage|earliest/.test(what))).toHaveLength(4);
  });

  it.each(['no_memory', 'rate_limited', 'no_space', 'isolated'] as const)('leaves nothing after %s', async (reason) => {
    const { intake, world, forwardedRows } = openStages();
    world.fault = reason;
    await expect(send(intake, 'a')).rejects.toMatchObject({ reason });
    world.fault = undefined;
    await send(intake, 'a');
    expect([world.records.length, await forwardedRows()]).toEqual([1, 1]);
  });

  it('reaches the writer with the key that recognizes its retry', async () => {
    const { intake, live } = openStages();
    await send(intake, 'a');
    live.flush();
    expect((await live.next(never))!.batches[0]!.repeatKeys.get(1)).not.toBeUndefined();
  });

  it('does not reach the writer if the disk fails', async () => {
    const { intake, world, live } = openStages();
    world.disk = Promise.reject(new Error('broken'));
    world.disk.catch(() => {});
    await expect(send(intake, 'a')).rejects.toThrow('broken');
    expect(live.isOpen).toBe(false);
  });

  it('is refused once the acceptor stops', async () => {
    const { intake, append } = openStages();
    append.close();
    append.open();
    await expect(send(intake, 'a')).rejects.toMatchObject({ reason: 'closing' });
  });

  it('counts as the writer’s backlog, and waits while that is large', async () => {
    const { intake, backlog, clock } = openStages();
    await send(intake, 'a');
    clock.nowMs += 1000;
    expect(backlog.hasRoom(3)).toBe(false);
    const second = send(intake, 'b');
    expect([await stateOf(second), log.nextLsn]).toEqual(['waits', 2]);
    backlog.received(1);
    await second;
  });

  it.each(['disk', 'covered'] as const)('and its retry wait for the state "%s"', async (state) => {
    const { intake, world, acknowledge } = openStages();
    const { promise, resolve } = Promise.withResolvers<void>();
    world[state] = promise;
    const attempts = [send(intake, 'a'), ...(state === 'covered' ? [send(intake, 'a')] : [])];
    expect([await stateOf(Promise.race(attempts)), acknowledge.diskLsn]).toEqual(['waits', 0]);
    resolve();
    await Promise.all(attempts);
    expect(acknowledge.diskLsn).toBe(1);
  });

  it('is covered by the read barrier at the level memory', async () => {
    const { intake, acknowledge } = openStages('memory');
    await send(intake, 'a');
    expect(acknowledge.memoryLsn).toBe(1);
  });
});

describe('a request', () => {
  const send = protocols.OTLP!;

  it('is counted once, but its retry is an arrival too', async () => {
    const { intake, world } = openStages();
    await send(intake, 'a');
    expect(world.told.splice(0)).toEqual(['drop rules', 'coverage', 'earliest', 'quota', 'arrival', 'flood watch']);
    await send(intake, 'a');
    expect(world.told).toEqual(['drop rules', 'arrival']);
  });

  it('of SignalDB itself passes no drop rule, and is no sender’s', async () => {
    const { intake, world } = openStages();
    await intake.otlp({ ...spans, origin: undefined, body: bodyOf('a'), isNeverDropped: true });
    expect(world.told).toEqual(['coverage', 'earliest', 'quota']);
  });

  it.each(['too_many_tenants', 'not_copied'] as const)('is refused with %s before it is stored', async (reason) => {
    const { intake, world } = openStages('replicated');
    world.fault = reason;
    await expect(send(intake, 'a')).rejects.toMatchObject({ reason });
    expect(world.records).toEqual([]);
  });

  it.each([
    [undefined, 'waits'],
    ['disk', 'done'],
  ] as const)('at the level %s %s while its copies are missing', async (durability, state) => {
    const { intake, world } = openStages(durability);
    world.copied = new Promise(() => {});
    const sent = send(intake, 'a');
    expect(await (state === 'done' ? sent.then(() => state) : stateOf(sent))).toBe(state);
  });

  it('is stored again after each drop of its table, and only then', async () => {
    const { intake, world } = openStages();
    for (const droppedLsn of [0, 0, 1, 1, 2, 2]) {
      world.droppedLsn = droppedLsn;
      await send(intake, 'a');
    }
    expect(world.records).toHaveLength(3);
  });

  it('beyond the limit of series is stored in part, and its retry gets the same response', async () => {
    const { intake, forwardedRows } = openStages();
    const outcome = { rows: 2, rejected: { count: 3 } };
    expect(await sendSeries(intake, [...'abcde'])).toMatchObject(outcome);
    expect(await sendSeries(intake, [...'abcde'])).toMatchObject(outcome);
    expect(await forwardedRows()).toBe(2);
  });

  it('with keys is a retry by its id or an alias, and not by its bytes', async () => {
    const { intake } = openStages();
    const lsns: number[] = [];
    for (const [id, ...aliases] of [['1', 'router'], ['1'], ['2', 'router'], ['3']]) {
      await intake.otlp({ ...spans, body: bodyOf('a'), keys: { name: 'n'.repeat(22), id: id!, aliases } });
      lsns.push(log.nextLsn - 1);
    }
    expect(lsns).toEqual([1, 1, 1, 2]);
  });

  it('is stored as far as its tenant’s limits leave it', async () => {
    const { intake, world } = openStages();
    world.remainder = bodyOf('a');
    const response = await intake.otlp({ ...spans, body: traceRequest(['a', 'b', 'c']).protobuf });
    expect(response).toMatchObject({ rows: 1, rejected: { count: 2 } });
    expect([world.records[0]!.payload, world.told.includes('rejected')]).toEqual([world.remainder, true]);
  });

  it('is an arrival although all its rows are dropped, and a retry’s dropped rows do not count again', async () => {
    const { intake, world } = openStages();
    await send(intake, 'a');
    world.dropsAll = true;
    world.told.length = 0;
    for (const name of ['a', 'b']) await send(intake, name);
    expect(world.told.filter((what) => /arrival|dropped/.test(what))).toEqual(['arrival', 'dropped', 'arrival']);
  });

  it('that is a part of another one is not charged again', async () => {
    const { intake, world } = openStages();
    for (const isPart of [true, false]) await intake.otlp({ ...spans, body: bodyOf('a'), isPart });
    expect(world.chargedBytes).toBe(bodyOf('a').length);
  });

  it('that has only unknown fields is rejected', async () => {
    const body = Buffer.from('{"resourceSpams": [{}]}');
    await expect(openStages().intake.otlp({ ...spans, encoding: 'json', body })).rejects.toThrow(/resourceSpams/);
  });

  const dataPoints = [{ timeUnixNano: `${startedMs}000000`, asDouble: 1 }];
  const sum = { aggregationTemporality: 1, dataPoints };
  const sendMetrics = (intake: Intake, metrics: object[]) => {
    const body = Buffer.from(JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] }));
    return intake.otlp({ ...spans, signal: 'metrics', encoding: 'json', body });
  };

  it('is not stored again while one of its tables has its rows', async () => {
    const { intake, world } = openStages();
    Object.assign(world, { droppedLsn: 1, keptTable: 'metrics_sum' });
    const metrics = [
      { name: 'a', sum },
      { name: 'b', gauge: { dataPoints } },
    ];
    for (const _ of [1, 2]) await sendMetrics(intake, metrics);
    expect(world.records).toHaveLength(1);
  });

  it('with deltas passes the limit of series if another acceptor has stored it whole', async () => {
    const { intake } = openStages(undefined, { isEmpty: true, isNeeded: true, agree: async () => [] });
    const metrics = [...'abcde'].map((name) => ({ name, sum }));
    expect(await sendMetrics(intake, metrics)).toMatchObject({ rows: 5 });
  });

  it('of remote write is a new one once more of its samples are valid', async () => {
    const { intake, world } = openStages();
    const laterMs = startedMs + 30 * 86_400_000;
    const samples = [startedMs, laterMs].map((timeMs) => [timeMs, 1] as const);
    const body = remoteWriteProtobuf([{ labels: { __name__: 'up' }, samples }], 1);
    const write = () => intake.remoteWrite({ tenant: 'a', encoding: 'remote-write-1', body, isSnappy: false });
    expect((await write()).rows).toBe(1);
    const now = jest.spyOn(Date, 'now').mockReturnValue(laterMs);
    await write().finally(() => now.mockRestore());
    expect(world.records).toHaveLength(2);
  });

  const [a, b, c, large] = [bodyOf('a'), bodyOf('b'), bodyOf('c'), bodyOf('x'.repeat(70_000))];
  const invalid = Buffer.from('invalid');

  it.each([
    ['shares one write of the WAL with small ones behind it', [a, b, c], [false, false, true]],
    ['is written although the last one behind it is invalid', [a, b, invalid], [false, false, undefined]],
    ['that is large does not wait for those behind it', [large, a, b], [true, false, true]],
  ])('%s', async (_, sent, expected) => {
    const { intake, world } = openStages();
    const outcomes = sent.map(async (body) => {
      await intake.admit.wait({ ...spans, bytes: body.length }, () => false);
      await intake.otlp({ ...spans, body });
      for await (const { payload } of log.read(1)) if (Buffer.compare(payload, body) === 0) return 'on disk';
      return 'not on disk';
    });
    expect(await Promise.all(outcomes.map((outcome) => outcome.catch(({ reason }) => reason)))).toEqual(
      sent.map((body) => (body === invalid ? 'invalid' : 'on disk')),
    );
    expect(sent.map((body) => world.records.find(({ payload }) => payload === body)?.isAwaited)).toEqual(expected);
  });
});

it('refuses other rows under the key of a batch', async () => {
  const { intake } = openStages();
  await sendBatch(intake, 'a', 'rows');
  await expect(sendBatch(intake, 'a', 'other rows')).rejects.toMatchObject({ reason: 'key_reused' });
});
