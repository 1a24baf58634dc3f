import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { defaultRetryPolicy, withRetries } from './retry.ts';

const policy = { ...defaultRetryPolicy, callMsMax: 5 };

it('ends a call at its time limit, and leaves no timer behind one that has succeeded', async () => {
  const ended = await withRetries(policy, undefined, 'get', async (signal) => signal);
  const hanging = withRetries(policy, undefined, 'get', (signal) => sleep(60_000, undefined, { signal }));
  await expect(hanging).rejects.toThrow('no success within 5 ms');
  expect(ended.aborted).toBe(false);
});
