import { expect, it } from '@jest/globals';
import { CpuForecast } from './cpu-forecast.ts';

/** A number is CPU time that passes, and a pair is an announcement. */
type Step = number | readonly [cpuMs: number, undividedMs: number];

it.each<[string, Step[], number]>([
  ['as much again without an estimate', [200], 200],
  ['the whole estimate, however late it comes', [100, [800, 0]], 800],
  ['what is left of several estimates', [[500, 0], 100, [300, 0], 50], 650],
  ['the overrun of small estimates', [[10, 0], 300, [10, 0], 300], 580],
  ['nothing for work that each thread would repeat', [[100, 2000], 1500], 0],
  ['nothing for a query that has to stay', [[0, Infinity], 1, [5000, 0]], 0],
])('expects %s', (_, steps, expected) => {
  let nowMs = 7000;
  const forecast = new CpuForecast(() => nowMs);
  for (const step of steps) {
    if (typeof step === 'number') nowMs += step;
    else forecast.announce(...step);
  }
  expect(forecast.remainingMs).toBe(expected);
});
