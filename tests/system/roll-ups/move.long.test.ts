import { expect, it } from '@jest/globals';
import { runModel } from './model.ts';

it('keeps using its roll-ups after the store has moved, and keeps them exact', async () => {
  const flags = ['--querier-engine-threads-max=0'];
  const { problems } = await runModel({
    seed: 2,
    hours: 6,
    width: 1,
    rounds: 1,
    eventsAtOnce: 8,
    flags,
    isMoved: true,
  });
  expect(problems).toEqual([]);
});
