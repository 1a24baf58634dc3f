import { afterEach, expect, it, jest } from '@jest/globals';
import { inWorkers } from './workers.ts';

afterEach(() => void jest.useRealTimers());

it.each([
  [true, ['b in 2', 'c in 2', 'slow in 1']],
  [false, ['slow in 1', 'b in 1', 'c in 1']],
])('lets tables pass a slow one if there is room: %s', async (hasRoom, expected) => {
  jest.useFakeTimers();
  const done: string[] = [];
  const all = inWorkers(
    ['slow', 'b', 'c'].values(),
    { workers: [1, 2], hasRoom: () => hasRoom },
    async (table, worker) => {
      if (table === 'slow') await new Promise((resolve) => setTimeout(resolve, 60_000));
      done.push(`${table} in ${worker}`);
    },
  );
  await jest.advanceTimersByTimeAsync(60_000);
  await all;
  expect(done).toEqual(expected);
});
