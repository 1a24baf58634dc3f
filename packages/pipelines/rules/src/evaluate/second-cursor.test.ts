import { expect, test } from '@jest/globals';
import { high, minute, simulate } from '../testing/simulated-group.ts';

test.each([
  [high, 'load 0', 'f'],
  [high, 'load 1 0', 'f'],
  [{ ...high, expr: 'sum(load) == 1' }, 'load 0', 'f'],
  [{ ...high, expr: 'max_over_time(load[1m]) > 0' }, 'load 0', 'f'],
  [{ ...high, expr: 'sum_over_time(load[1m]) == 1' }, 'load 0', '-'],
  [{ ...high, for: '1m' }, 'load 0', '-'],
  [{ ...high, alert: 'Watchdog' }, 'load 0', '-'],
  [{ record: 'high', expr: high.expr }, 'load 0', '-'],
])('after a spike in a late backlog, %j on %s is %s', async (rule, series, state) => {
  const world = simulate([rule], [series]);
  await world.run(4);
  for (const [i, value] of [1, 0].entries())
    await world.storage.write([{ labels: ['__name__', 'load'], value }], world.startMs + (i + 2) * minute);
  world.watermark = { ...world.watermark, late: { sinceMs: world.startMs, untilMs: world.nowMs + minute } };
  expect(await world.run(1)).toBe(state);
});
