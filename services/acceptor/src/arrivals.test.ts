import { expect, test } from '@jest/globals';
import { Arrivals } from './arrivals.ts';

function start() {
  const clock = { nowMs: 1e12 };
  const arrivals = new Arrivals(() => clock.nowMs);
  const add = (more = {}) =>
    arrivals.add({ tenant: 'a', signal: 'logs', origin: 'x', rows: 1, newestMs: clock.nowMs - 7, ...more });
  return { clock, arrivals, add };
}

test('reports each row once to each reader, and only for its tenant', () => {
  const { arrivals, add } = start();
  for (const more of [{}, {}, { origin: 'y' }, { tenant: 'b' }]) add(more);
  const { cursor } = arrivals.read('a');
  add({ rows: 5 });
  const rowsAfter = (after: string) => arrivals.read('a', after).arrivals.map(([, , rows]) => rows);
  expect([rowsAfter(cursor), rowsAfter(start().arrivals.read('a').cursor)]).toEqual([[5], [2, 1, 5]]);
});

test.each([
  [1e12 - 7, 107],
  [0, 100],
  [2e12, 100],
])('a row with the time %d is %d ms old', (newestMs, ageMs) => {
  const { clock, arrivals, add } = start();
  add({ newestMs });
  clock.nowMs += 100;
  expect(arrivals.read('a').arrivals).toEqual([['logs', expect.any(Number), 1, 100, ageMs]]);
});

test('is bounded in size and age, and says how far back it reaches', () => {
  const { clock, arrivals, add } = start();
  for (; clock.nowMs < 1e12 + 100_000; clock.nowMs += 2) add({ origin: `${clock.nowMs}` });
  expect(arrivals.read('a').arrivals).toHaveLength(10_000);
  expect(arrivals.read('a').keptMs).toBeLessThan(60_000);
  clock.nowMs += 200_000;
  expect(arrivals.read('a')).toMatchObject({ arrivals: [], keptMs: 180_000 });
});

test.each([
  ['busy', 'a', true],
  ['no_memory', 'a', true],
  ['rate_limited', 'a', true],
  ['invalid', 'a', false],
  ['log_full', 'a', false],
  ['busy', 'b', false],
] as const)('a rejection as %s for the tenant %s sheds rows of the tenant a: %s', (reason, tenant, isShed) => {
  const { clock, arrivals, add } = start();
  add();
  arrivals.reject(reason, { tenant, signal: 'logs' });
  clock.nowMs += 5;
  expect(arrivals.read('a').shed).toEqual(isShed ? [['logs', 5]] : []);
});

test('reports the first 100 characters of a sender’s name', () => {
  const { arrivals, add } = start();
  add({ origin: 'x'.repeat(101) });
  expect(Object.values(arrivals.read('a').names!)).toEqual(['x'.repeat(100)]);
});
