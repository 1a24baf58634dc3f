import { expect, test } from '@jest/globals';
import { Run } from './run.ts';

test('the event loop turns between the steps of concurrent reads', async () => {
  const run = new Run({});
  let turns = 0;
  let next = setImmediate(function count() {
    turns++;
    next = setImmediate(count);
  });
  const step = () => {
    for (const endMs = performance.now() + 12; performance.now() < endMs; );
    return turns;
  };
  const seen = await Promise.all(Array.from({ length: 10 }, () => run.inTurn(step)));
  clearImmediate(next);
  expect(new Set(seen).size).toBeGreaterThan(3);
});
