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
