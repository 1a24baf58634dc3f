import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { TeamQueue } from './team-queue.ts';

it('starts one further query of a busy team for each idle moment', async () => {
  let idle = Promise.withResolvers<void>();
  const queue = new TeamQueue({ teamQueriesMax: 8, queryTimeoutMs: 60_000 }, () => idle.promise);
  const started: string[] = [];
  for (const team of 'aaaaab') void queue.enter('t', new AbortController().signal, team).then(() => started.push(team));
  await setImmediate();
  expect(started.join('')).toBe('aab');
  idle.resolve();
  idle = Promise.withResolvers<void>();
  await setImmediate();
  expect(started.join('')).toBe('aaba');
});
