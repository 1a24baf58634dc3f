import { afterEach, expect, it, jest } from '@jest/globals';
import { Bursts } from './bursts.ts';

afterEach(() => void jest.useRealTimers());

function setUp() {
  const clock = { ms: 0 };
  const bursts = new Bursts(() => clock.ms);
  /** Sends a request on each connection at once. Returns how many were served without a wait. */
  const send = async (peers: string[], bytes = 5000) => {
    const served: string[] = [];
    const calls = peers.map((peer) => bursts.serve(peer, bytes, async () => served.push(peer)));
    const atOnce = served.length;
    await Promise.all(calls);
    expect(served.toSorted()).toEqual(peers.toSorted());
    return atOnce;
  };
  /** The same, once a second. */
  const sendEachSecond = async (peers: string[], seconds: number) => {
    const atOnce = [];
    for (let i = 0; i < seconds; i++) {
      clock.ms += 1000;
      atOnce.push(await send(peers));
    }
    return atOnce;
  };
  return { clock, bursts, send, sendEachSecond };
}

const collectors = (count: number) => Array.from({ length: count }, (_, i) => `10.0.0.${i} 4000`);

it('serves many occasional senders in bursts, until they have become few', async () => {
  const { clock, sendEachSecond } = setUp();
  expect(await sendEachSecond(collectors(100), 4)).toEqual([100, 100, 0, 0]);
  expect(await sendEachSecond(collectors(10), 3)).toEqual([0, 10, 10]);
  await sendEachSecond(collectors(100), 2);
  clock.ms += 5000;
  expect(await sendEachSecond(collectors(100), 1)).toEqual([100]);
});

it('never delays a large request, a new connection, or one that sends right after its last response', async () => {
  const { clock, send, sendEachSecond } = setUp();
  await sendEachSecond(collectors(100), 3);
  for (let i = 0; i < 300; i++) {
    clock.ms += 2;
    expect(await send(['10.0.1.1 4000'])).toBe(1);
  }
  expect(await send(['10.0.0.1 4000'], 1 << 20)).toBe(1);
  expect(await send(['10.0.0.2 4000'])).toBe(0);
});

it.each([
  ['after 100 ms', [1000, 1000], 100],
  ['when a connection has waited a quarter of its idle time', [1000, 200, 1000], 50],
  ['at once when it is full', Array<number>(32).fill(1000), 0],
])('begins a burst %s', async (_, idleTimesMs, expectedMs) => {
  const { clock, bursts, send, sendEachSecond } = setUp();
  await sendEachSecond(collectors(100), 3);
  const peers = collectors(idleTimesMs.length);
  clock.ms += 800;
  await send(peers.filter((_, i) => idleTimesMs[i] === 200));
  clock.ms += 200;
  jest.useFakeTimers();
  const beganMs = Date.now();
  const waits = peers.map((peer) => bursts.serve(peer, 5000, async () => Date.now() - beganMs));
  await jest.runAllTimersAsync();
  expect(await Promise.all(waits)).toEqual(peers.map(() => expectedMs));
});

it('fails only the request whose work fails', async () => {
  const { clock, bursts, sendEachSecond } = setUp();
  await sendEachSecond(collectors(100), 3);
  clock.ms += 1000;
  const [one, other] = collectors(2);
  const results = await Promise.allSettled([
    bursts.serve(one!, 10, () => Promise.reject('invalid')),
    bursts.serve(other!, 10, async () => 'stored'),
  ]);
  expect(results).toEqual([
    { status: 'rejected', reason: 'invalid' },
    { status: 'fulfilled', value: 'stored' },
  ]);
});
