import { expect, it } from '@jest/globals';
import { Scheduler } from '@signaldb/runtime/scheduler';
import { SimulatedHost } from '@signaldb/runtime/testing/simulated-host';
import { WriterBacklog } from './forward/writer-backlog.ts';
import { type Write, WriteTurns } from './write-turns.ts';

const flood: Write = { tenant: 'a', signal: 'logs', origin: 'node-1', bytes: 1 << 20 };

function simulate(costMs = 20) {
  const host = new SimulatedHost();
  const backlog = new WriterBacklog(
    100,
    () => {},
    () => host.now(),
  );
  const turns = new WriteTurns(backlog, new Scheduler(host));
  /** Resolves to the time that a request has waited, or to the message of its rejection. */
  async function send(write: Partial<Write>, isGone = false) {
    const beganMs = host.now();
    const refusal = await turns.wait({ ...flood, ...write }, () => isGone).catch(({ message }) => message);
    if (refusal) return refusal;
    host.work(costMs);
    return host.now() - costMs - beganMs;
  }
  return { host, backlog, send };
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
])('while the writer is crowded, lets %j wait %d ms', async (write, expected) => {
  const { host, backlog, send } = simulate();
  backlog.setCrowded(true);
  host.after(495, () => backlog.setCrowded(false));
  const outcome = send(write);
  await host.run(1000);
  expect(await outcome).toBe(expected);
});

it('takes a surge again if the writer stays crowded, because then it is unavailable', () => {
  const { host, backlog } = simulate();
  backlog.setCrowded(true);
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

it('lets a surge trickle while other requests keep the writer behind', async () => {
  const { host, backlog, send } = simulate();
  backlog.add(1, 200);
  host.work(300);
  const outcomes = Promise.all([send({}), send({})]);
  await host.run(2500);
  expect(await outcomes).toEqual([1510, expect.stringContaining('heaviest')]);
});

it('rejects a surge’s request before a router would send it to a second acceptor', async () => {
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
