import { expect, it, jest } from '@jest/globals';
import { reportFallbacks } from './fallbacks.ts';
import { createMetrics } from './monitoring/metrics.ts';

it('counts every fallback, and logs the first of each kind', async () => {
  const warn = jest.fn();
  const metrics = createMetrics();
  const onFallback = reportFallbacks({ logger: { warn }, metrics });
  onFallback('side_file_damaged', 'a');
  onFallback('side_file_damaged', 'b');
  onFallback('division_failed', 'c');
  expect(warn.mock.calls.map(([fields]) => fields)).toEqual([{ cause: 'a' }, { cause: 'c' }]);
  expect(String(await metrics.text()).match(/\{reason.*/g)).toEqual([
    '{reason="side_file_unavailable"} 0',
    '{reason="side_file_damaged"} 2',
    '{reason="range_cache_failed"} 0',
    '{reason="division_failed"} 1',
    '{reason="bundle_failed"} 0',
    '{reason="summary_lacks_column"} 0',
  ]);
});
