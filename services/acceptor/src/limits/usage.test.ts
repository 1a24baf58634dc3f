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
