import { expect, it } from '@jest/globals';
import { retry } from './retry.ts';

const failsThrice = (count: number) => (count <= 3 ? Promise.reject(`failure ${count}`) : 'success');

it.each([
  ['any error', {}, 'success'],
  ['enough attempts', { attemptsMax: 4, backoff: { firstMs: 1 } }, 'success'],
  ['too few attempts', { attemptsMax: 3 }, 'failure 3'],
  ['a permanent error', { when: async (error: unknown) => error !== 'failure 2' }, 'failure 2'],
  ['no time', { msMax: 0 }, 'failure 1'],
  ['an aborted signal', { signal: AbortSignal.abort('stopped') }, 'stopped'],
])('with %s', async (_, options, expected) => {
  expect(await retry(failsThrice, { when: () => true, ...options }).catch((error) => error)).toBe(expected);
});

it('ends a pause when the signal aborts', async () => {
  const stop = new AbortController();
  const when = () => Boolean(setImmediate(() => stop.abort('stopped')));
  const backoff = { firstMs: 600_000, maxMs: 600_000 };
  await expect(retry(failsThrice, { when, backoff, signal: stop.signal })).rejects.toBe('stopped');
});
