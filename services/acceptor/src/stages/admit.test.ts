import { describe, expect, it } from '@jest/globals';
import { Scheduler } from '@signaldb/runtime/scheduler';
import { SimulatedHost } from '@signaldb/runtime/testing/simulated-host';
import { WriterBacklog } from '../forward/writer-backlog.ts';
import { Refusal } from '../refusal.ts';
import { AdmitStage } from './admit.ts';
import type { Write } from './write.ts';

const flood: Write = { tenant: 'a', signal: 'logs', origin: 'node-1', bytes: 1 << 20 };

function simulate(costMs = 20) {
  const host = new SimulatedHost();
  const backlog = new WriterBacklog(
    100,
    () => {},
    () => host.now(),
  );
  const admit = new AdmitStage({ backlog, scheduler: new Scheduler(host) });
  /** Resolves to the time that a request has waited, or to the message of its rejection. */
  async function send(write: Partial<Write>, isGone = false) {
    const beganMs = host.now();
    const refusal = await admit.wait({ ...flood, ...write }, () => isGone).catch(({ message }) => message);
    if (refusal) return refusal;
    host.work(costMs);
    return host.now() - costMs - beganMs;
  }
  return { host, backlog, admit, send };
}

it.each<[string, Partial<Write>, unknown]>([
  ['the flood', {}, expect.stringMatching(/^more logs arrive .* "node-1" is among the heaviest/)],
  ['its sender’s metrics', { signal: 'metrics' }, 0],
  ['its sender’s spans', { signal: 'traces' }, 0],
  ['a small request from the same address', { bytes: 1000 }, 0],
  ['another sender', { origin: 'node-2' }, 0],
  ['another tenant', { tenant: 'b' }, 0],
  ['an audit record', { isNeverDropped: true }, 0],
])('serves or rejects %s in a storm', async (_, write, expected) => {
  const { host, send } = simulate();
  for (let i = 0; i < 80; i++) void send({});
  await host.run(1100);
  const outcome = send(write);
  await host.run(1000);
  expect(await outcome).toEqual(expected);
});

it('skips a request whose client has gone while it waited', async () => {
  const { host, send } = simulate();
  const outcomes = Promise.all(Array.from({ length: 60 }, () => send({}, true)));
  await host.run(2000);
  expect((await outcomes).slice(49, 51)).toEqual([980, 'the client has stopped waiting']);
});

it('serves a large, steady sender beside a lasting flood from many smaller ones', async () => {
  const { host, send } = simulate();
  async function keepSending(origin: string, pauseMs: number, outcomes: unknown[] = []) {
    for (; ; await host.sleep(pauseMs)) outcomes.push(await send({ origin }));
  }
  const outcomes: number[] = [];
  void keepSending('gateway', 100, outcomes);
  await host.run(31_000);
  for (let i = 0; i < 80; i++) void keepSending(`node-${i % 20}`, 200);
  await host.run(60_000);
  expect(Math.max(...outcomes)).toBeLessThan(100);
});

it.each<[number, Partial<Write>, number]>([
  [49, {}, 0],
  [50, {}, 500],
  [100, { bytes: 1000 }, 0],
  [100, { signal: 'metrics' }, 500],
  [1000, { bytes: 1000 }, 500],
  [1000, { signal: 'metrics', isNeverDropped: true }, 0],
])('with a writer %d bytes behind, lets %j wait %d ms', async (bytes, write, expected) => {
  const { host, backlog, send } = simulate();
  backlog.add(1, bytes);
  host.work(2400);
  host.after(495, () => backlog.received(1));
  const outcome = send(write);
  await host.run(1000);
  expect(await outcome).toBe(expected);
});

it('takes everything while the writer is unavailable, and then three quarters of what it receives', () => {
  const { host, backlog } = simulate();
  let lsn = 0;
  const fill = (lsnMax: number) => {
    while (lsn < lsnMax && backlog.hasRoom(1)) backlog.add(++lsn, 10);
    return lsn;
  };
  expect(fill(20)).toBe(20);
  host.work(4000);
  expect(fill(500)).toBe(20);
  expect(backlog.hasRoom(2)).toBe(true);
  host.work(7000);
  expect(fill(500)).toBe(500);
  host.work(300);
  backlog.received(100);
  expect(fill(9999)).toBe(575);
  backlog.received(575);
  fill(585);
  host.work(300);
  expect(fill(9999)).toBe(585);
});

it.each<[Partial<Write>, number]>([
  [{}, 500],
  [{ bytes: 1000 }, 0],
  [{ isNeverDropped: true }, 0],
])('while the writer applies back-pressure, lets %j wait %d ms', async (write, expected) => {
  const { host, backlog, send } = simulate();
  backlog.setBackPressure(true);
  host.after(495, () => backlog.setBackPressure(false));
  const outcome = send(write);
  await host.run(1000);
  expect(await outcome).toBe(expected);
});

it('takes bulk requests again if the back-pressure lasts, because then the writer is unavailable', () => {
  const { host, backlog } = simulate();
  backlog.setBackPressure(true);
  host.work(10_001);
  expect(backlog.hasRoom(0.5)).toBe(true);
});

it('takes everything at once when the writer’s stream has broken', () => {
  const { host, backlog } = simulate();
  backlog.add(1, 100);
  host.work(300);
  expect(backlog.hasRoom(1)).toBe(false);
  backlog.disconnected();
  expect(backlog.hasRoom(1)).toBe(true);
});

it('lets bulk requests trickle while other requests keep the writer behind', async () => {
  const { host, backlog, send } = simulate();
  backlog.add(1, 200);
  host.work(300);
  const outcomes = Promise.all([send({}), send({})]);
  await host.run(2500);
  expect(await outcomes).toEqual([1510, expect.stringContaining('heaviest')]);
});

it('rejects a bulk request before a router would send it to a second acceptor', async () => {
  const { host, send } = simulate();
  const outcomes = Promise.all(Array.from({ length: 110 }, () => send({})));
  await host.run(3000);
  expect((await outcomes).slice(100, 102)).toEqual([2000, expect.stringContaining('heaviest')]);
});

it('slows a lone sender down, but never rejects it, while the writer stands still', async () => {
  const { host, backlog, send } = simulate();
  backlog.add(1, 1000);
  host.work(300);
  const outcome = send({});
  await host.run(2500);
  expect(await outcome).toBe(1510);
});

it.each([
  ['as long as usual ones, because a new acceptor knows no usual rates', 500, 5, 1100],
  ['as long as it takes while they are few, because then the machine is slow', 100, 100, 3100],
])('lets small requests wait %s', async (_, count, costMs, lastAfterMs) => {
  const { host, send } = simulate(costMs);
  const small = { bytes: 1000 };
  const queued = Array.from({ length: count }, () => send(small));
  await host.run(lastAfterMs);
  const outcomes = Promise.all([...queued, send(small)]);
  await host.run(10_000);
  expect((await outcomes).filter((outcome) => typeof outcome === 'string')).toEqual([]);
});

it('rejects a flood of small requests too', async () => {
  const { host, send } = simulate();
  for (let i = 0; i < 500; i++) void send({ bytes: 1000 });
  await host.run(3100);
  const outcome = send({ bytes: 1000 });
  await host.run(2000);
  expect(await outcome).toContain('heaviest');
});

it('tells the writer of an overload', async () => {
  const { host, backlog, send } = simulate();
  for (let i = 0; i < 110; i++) void send({});
  expect(backlog.hasRejected).toBe(false);
  await host.run(2500);
  expect(backlog.hasRejected).toBe(true);
});

it('holds writes again once the writer is back', () => {
  const { host, backlog } = simulate();
  backlog.add(1, 10);
  backlog.add(2, 100);
  backlog.disconnected();
  backlog.received(1);
  host.work(300);
  expect(backlog.hasRoom(1)).toBe(false);
});

describe('a stream', () => {
  const options = { tenant: 'a', waitMsMax: 1000 };

  it.each([
    [49, 1 << 20, 0],
    [50, 1 << 20, 500],
    [100, 1000, 0],
    [300, 1000, 500],
  ])('with a writer %d bytes behind, lets a batch of %d bytes wait %d ms', async (behind, bytes, expected) => {
    const { host, backlog, admit } = simulate();
    backlog.add(1, behind);
    host.work(1000);
    host.after(495, () => backlog.received(1));
    const admittedMs = admit.openStream(options).write(bytes, async () => host.now() - 1000);
    await host.run(1000);
    expect(await admittedMs).toBe(expected);
  });

  it('trickles together with all others while the writer stands still', async () => {
    const { host, backlog, admit } = simulate();
    backlog.add(1, 1000);
    host.work(300);
    let admitted = 0;
    for (const tenant of 'abc') void admit.openStream({ ...options, tenant }).write(1 << 20, async () => admitted++);
    await host.run(2500);
    expect(admitted).toBe(1);
  });

  it('makes no attempt after its client has left', async () => {
    const stream = simulate().admit.openStream({ ...options, signal: AbortSignal.abort('gone') });
    await expect(stream.write(1, async () => 'stored')).rejects.toBe('gone');
  });

  it('is slowed to the writer’s speed for as long as it sends, and delays no other tenant', async () => {
    const { host, backlog, admit, send } = simulate(1);
    let [sentLsn, receivedLsn, behindMax] = [0, 0, 0];
    async function load(stream = admit.openStream(options)) {
      for (;;)
        await stream.write(1 << 20, async () => {
          host.work(5);
          backlog.add(++sentLsn, 100);
          behindMax = Math.max(behindMax, sentLsn - receivedLsn);
        });
    }
    async function receive() {
      for (; ; await host.sleep(20)) if (receivedLsn < sentLsn) backlog.received(++receivedLsn);
    }
    void Promise.all([load(), load(), receive()]);
    await host.run(20_000);
    const waitedMs = send({ tenant: 'b', bytes: 1000 });
    await host.run(1000);
    expect(receivedLsn).toBeGreaterThan(800);
    expect(behindMax).toBeLessThan(50);
    expect(await waitedMs).toBeLessThan(50);
  });

  it.each([
    ['log_full', {}, 'stored'],
    ['rate_limited', {}, 'stored'],
    ['invalid', {}, 'invalid'],
    ['log_full', { waitMsMax: -1 }, 'log_full'],
    ['log_full', { mayWait: () => false }, 'log_full'],
  ] as const)('after %s with %j ends as %s', async (reason, own, expected) => {
    const refusals = [new Refusal(reason, reason)];
    const attempt = async () => (refusals.length > 0 ? Promise.reject(refusals.pop()) : 'stored');
    const stream = simulate().admit.openStream({ ...options, ...own });
    expect(await stream.write(1, attempt).catch(({ message }) => message)).toBe(expected);
  });
});
