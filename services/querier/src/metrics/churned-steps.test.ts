import { expect, it } from '@jest/globals';
import { rangeQuery } from '@signaldb/promql';
import { MemorySource } from '@signaldb/promql/testing/memory-source';
import { hourMs } from '@signaldb/side-files/day-index';
import { type EvaluateSteps, inFittingParts } from './churned-steps.ts';

const division = { stepMs: hourMs / 2, seriesMax: 100_000, samplesMax: 1_000_000 };
const range = { startMs: 0, endMs: 36 * hourMs - division.stepMs };

it.each([
  [false, 10_000, [36]],
  [true, 10_000, [6, 10, 10, 10]],
  [true, 10, [6, 30]],
])('with isLarge %p and %d series, evaluates parts of %p hours', async (isLarge, series, expected) => {
  const { stepMs } = division;
  const options = { source: new MemorySource() };
  const hours: number[] = [];
  const evaluate: EvaluateSteps = (steps, onUsage) => {
    hours.push((steps.endMs - steps.startMs + stepMs) / hourMs);
    onUsage?.({ samples: 0, series: series / division.seriesMax });
    return rangeQuery('time()', { ...steps, stepMs }, options);
  };
  expect(await inFittingParts(evaluate, { ...division, isLarge })(range)).toEqual(
    await rangeQuery('time()', { ...range, stepMs }, options),
  );
  expect(hours).toEqual(expected);
});
