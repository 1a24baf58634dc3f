import { expect, it } from '@jest/globals';
import type { Source } from '../source.ts';
import { ruleSteps } from './rule-steps.ts';

it.each([
  [' with(time="end")', 30, '1111222', ' with(exemplars=false)'],
  [' with(lookback=60s, time="end")', 30, '1111222', ' with(lookback=60s)'],
  [' with(time="end", lookback=60s)', 30, '1111222', ' with(lookback=60s)'],
  [' with(time="end")', 15, '2222', ' with(time="end")'],
  [' with(time="end")', 90, '1122222221111111222', ' with(exemplars=false)'],
  ['', 30, '1111111', ' with(exemplars=false)'],
])('with%s, %i minutes count spans at their start (1) or end (2): %s', async (hints, minutes, expected, first) => {
  const asked: string[] = [];
  async function get(_: string, { q, start, end }: { q: string; start: number; end: number }) {
    asked.push(q.replace('\n', ' '));
    const value = q.includes('"end"') ? 2 : 1;
    const times = Array.from({ length: (end - start) / 300 + 1 }, (_, i) => 1000 * (start + 300 * i));
    return { series: [{ samples: times.map((timestampMs) => ({ timestampMs, value })) }] };
  }
  const source = { fromMs: 0, toMs: minutes * 60_000, get } as unknown as Source;
  const series = await ruleSteps(source, `{} | rate()${hints}`, 300, minutes > 30 ? 20 * 60_000 : undefined);
  expect(series.map(({ points }) => [...points.values()].join(''))).toEqual([expected]);
  expect(asked[0]).toBe(`{} | rate()${first}`);
});
