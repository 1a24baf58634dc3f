import { afterEach, expect, it, jest } from '@jest/globals';
import { inLanes } from './lanes.ts';

afterEach(() => void jest.useRealTimers());

it.each([
  [true, ['b in 2', 'c in 2', 'slow in 1']],
  [false, ['slow in 1', 'b in 1', 'c in 1']],
])('lets tables pass a slow one if there is room: %s', async (hasRoom, expected) => {
  jest.useFakeTimers();
  const done: string[] = [];
  const all = inLanes(['slow', 'b', 'c'].values(), { lanes: [1, 2], hasRoom: () => hasRoom }, async (table, lane) => {
    if (table === 'slow') await new Promise((resolve) => setTimeout(resolve, 60_000));
    done.push(`${table} in ${lane}`);
  });
  await jest.advanceTimersByTimeAsync(60_000);
  await all;
  expect(done).toEqual(expected);
});
