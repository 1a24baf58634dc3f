import { expect, it } from '@jest/globals';
import { preloadWhenIdle } from './after-start.ts';

it.each([
  ['preloads between two collections of garbage', new AbortController().signal, ['tidy', 'preload', 'tidy']],
  ['does nothing after a shutdown', AbortSignal.abort(), ['aborted']],
])('%s', async (_, signal, expected) => {
  const events: string[] = [];
  const preload = async () => events.push('preload');
  await preloadWhenIdle(preload, () => events.push('tidy'), signal).catch(() => events.push('aborted'));
  expect(events).toEqual(expected);
});
