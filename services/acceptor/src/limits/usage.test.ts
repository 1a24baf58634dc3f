import { expect, test } from '@jest/globals';
import { inMessages, toBase64, Usage } from './usage.ts';

function setUp() {
  const clock = { ms: 0 };
  const create = () => new Usage({ limitsOf: () => ({ bytesPerSecond: 100 }), nowMs: () => clock.ms, repeatMsMax: 1 });
  return { clock, one: create(), two: create() };
}

test('bytes that one acceptor takes are missing at the others, and debts are paid off', () => {
  const { clock, one, two } = setUp();
  expect([one.takeBytes('a', 400, 100), two.takeBytes('a', 400, 100)]).toEqual([0, 0]);
  two.merge(one.takeUnshared());
  expect([two.takeBytes('a', 1, 100), two.takeBytes('b', 1, 100)]).toEqual([3000, 0]);
  clock.ms = 3000;
  expect(two.takeBytes('a', 1, 100)).toBe(0);
});

test('a series without samples frees its place at all acceptors, and one with samples keeps it', () => {
  const { clock, one, two } = setUp();
  const series = one.cardinalityOf('a', 'activeSeries');
  const admit = (...halves: number[]) => [
    ...two.admit({ tenant: 'a', limit: 'activeSeries', max: 2, hashes: toBase64(Int32Array.from(halves)) }),
  ];
  one.activate(series, 1, 1);
  one.activate(series, 1, 2);
  for (let minute = 0; minute <= 26; minute++) {
    clock.ms = minute * 60_000;
    expect(one.renew(series, 1, 1, minute)).toBe(true);
    two.merge(one.takeUnshared());
    two.expire();
    expect(admit(7, 7)).toEqual([minute < 26 ? 0 : 1]);
  }
  expect(admit(1, 1, 1, 2)).toEqual([1, 0]);
});

test('all series reach a new acceptor, in messages that an action takes', () => {
  const { one, two } = setUp();
  const series = one.cardinalityOf('a', 'logStreams');
  for (let i = 0; i < 70_000; i++) one.activate(series, i, -i);
  for (const message of inMessages(one.all())) {
    expect(JSON.stringify(message).length).toBeLessThan(2 ** 20);
    two.merge(message);
  }
  expect(two.cardinalityOf('a', 'logStreams').active.size).toBe(70_000);
});

test.each([
  ['a small namespace', { steady: 5 }, { flood: 500 }],
  ['a namespace that is larger than the flood', { steady: 80 }, { flood: 40 }],
  ['a namespace beside two floods', { steady: 30 }, { flood: 2000, second: 150 }],
])('%s keeps its bytes per second at another acceptor, and the tenant its limit', (_, usual, floods) => {
  const { clock, one, two } = setUp();
  const accepted: Record<string, number> = { steady: 0, all: 0 };
  for (let second = 1; second <= 720; second++) {
    clock.ms = 1000 * second;
    for (const [namespace, bytes] of Object.entries<number>({ ...(second > 120 && floods), ...usual })) {
      if ((namespace === 'steady' ? one : two).takeBytes('a', bytes, 100, () => namespace) > 0) continue;
      for (const key of second > 120 ? [namespace, 'all'] : []) accepted[key] = (accepted[key] ?? 0) + bytes;
    }
    one.merge(two.takeUnshared());
    two.merge(one.takeUnshared());
    if (second % 60 === 0) for (const usage of [one, two]) usage.expire();
  }
  expect(accepted.steady).toBe(600 * usual.steady);
  expect(accepted.all! / 600 / 100).toBeCloseTo(1, 1);
});

test('far from the limit, few requests are read for their namespace', () => {
  const { clock, one } = setUp();
  let reads = 0;
  for (; clock.ms < 100_000; clock.ms += 100) one.takeBytes('a', 1, 100, () => `${++reads}`);
  expect(reads).toBeLessThan(25);
});

test('at the limit of series, namespaces that have not caused it keep bounded room, also at a new acceptor', () => {
  const { one, two } = setUp();
  let next = 0;
  const admit = (usage: Usage, count: number, namespaceOf: (i: number) => number) => {
    const hashes = toBase64(new Int32Array(2 * count).map(() => ++next));
    const namespaces = toBase64(new Int32Array(count).map((_, i) => namespaceOf(i) << 16));
    return usage.admit({ tenant: 'a', limit: 'activeSeries', max: 100, hashes, namespaces }).filter(Boolean).length;
  };
  expect([admit(one, 30, () => 1), admit(one, 500, () => 2)]).toEqual([30, 70]);
  two.merge([...one.all()]);
  expect([admit(two, 5, () => 2), admit(two, 5, () => 1), admit(two, 500, (i) => 3 + i)]).toEqual([0, 5, 25]);
});

test('a daily quota is shared, survives a restart and refills', () => {
  const clock = { ms: 0 };
  const limitsOf = () => ({ namespaces: new Map([['*', { bytesPerDay: 2400 }]]) });
  const create = () => new Usage({ limitsOf, nowMs: () => clock.ms, repeatMsMax: 1 });
  const [one, two, restarted] = [create(), create(), create()];
  one.quotas.take('a', 'shop', 2300);
  two.merge(one.takeUnshared());
  restarted.merge([...one.all(), ...two.all()]);
  const fits = (bytes: number) => [two, restarted].map(({ quotas }) => !quotas.exceeded('a', 'shop', bytes)).join();
  expect([fits(100), fits(101)]).toEqual(['true,true', 'false,false']);
  clock.ms = 3_600_000;
  expect([fits(200), fits(201)]).toEqual(['true,true', 'false,false']);
});

test.each(['shop', ''])('a flood of lines leaves the samples of its namespace %j their bytes', (namespace) => {
  const { clock, one, two } = setUp();
  const accepted = { logs: 0, metrics: 0 };
  for (; clock.ms < 100_000; clock.ms += 1000) {
    if (one.takeBytes('a', 1000, 100, () => namespace, 'logs') === 0) accepted.logs++;
    two.merge(one.takeUnshared());
    if (two.takeBytes('a', 20, 100, () => namespace, 'metrics') === 0) accepted.metrics++;
    one.merge(two.takeUnshared());
  }
  expect(accepted).toEqual({ logs: 9, metrics: 100 });
});
