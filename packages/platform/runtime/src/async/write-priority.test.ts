import { afterEach, expect, it, jest } from '@jest/globals';
import { WritePriority } from './write-priority.ts';

afterEach(() => void jest.restoreAllMocks());

it('calls ingest heavy while writes wait for over a fifth of the time, and gives them no priority in an overload', () => {
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const priority = new WritePriority();
  const afterTwoMinutes = (share: number) => {
    for (let second = 0; second < 120; second++) {
      priority.beginBacklog();
      nowMs += 1000 * share;
      priority.endBacklog();
      nowMs += 1000 * (1 - share);
    }
    return priority.isHeavy;
  };
  expect([0.15, 0.3, 0.15].map(afterTwoMinutes)).toEqual([false, true, false]);

  afterTwoMinutes(0.9);
  priority.beginBacklog();
  expect(priority.afterBacklog()).toBeUndefined();
});

it('lets other work continue during a backlog that does not end', async () => {
  jest.spyOn(performance, 'now').mockReturnValue(0);
  const priority = new WritePriority();
  priority.beginBacklog();
  await expect(priority.afterBacklog()).resolves.toBeUndefined();
});
