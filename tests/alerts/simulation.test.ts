import { expect, it } from '@jest/globals';
import { violationsOf } from './oracle.ts';
import { scenarioOf } from './scenario.ts';
import { observe } from './world.ts';

it.each(process.env.SEED ? [Number(process.env.SEED)] : [70, 97, 143, 749, 811, 888, 912])(
  'history %i keeps the promise',
  async (seed) => {
    const scenario = scenarioOf(seed);
    const seen = await observe(scenario);
    expect(violationsOf(scenario, seen)).toEqual([]);
    expect(seen.deliveries).not.toEqual([]);
  },
  60_000,
);
