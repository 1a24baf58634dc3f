import { expect, it, jest } from '@jest/globals';
import { systemClock, waitAtMost } from './clock.ts';

it('repeated waits leave one callback on a promise that stays pending', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const then = jest.spyOn(promise, 'then');
  for (let i = 0; i < 5; i++) await waitAtMost(systemClock, 0, promise);
  expect(then).toHaveBeenCalledTimes(1);
  const waiting = waitAtMost(systemClock, 3_600_000, promise);
  resolve();
  await waiting;
});
