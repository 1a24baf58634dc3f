import { expect, test } from '@jest/globals';
import { growsWithData, matchesMissingData, readsLastSamples } from './missing-data.ts';
import type { Language } from './rule-group.ts';

test.each<[Language, string, boolean]>([
  ['promql', 'absent(up{job="a"})', true],
  ['promql', 'wanted unless on (job) up', true],
  ['promql', 'sum(rate(orders[1m])) < 1', true],
  ['promql', '1 > increase(orders[1m])', true],
  ['promql', '(count(up) or vector(0)) == 0', true],
  ['promql', 'time() - last_backup > 3600', true],
  ['logql', 'absent_over_time({app="a"}[1m])', true],
  ['traceql', '{ name = "pay" } | rate() < 1', true],
  ['sql', 'SELECT count(*) AS value FROM logs HAVING value = 0', true],
  ['sql', 'SELECT epoch(now() - max(paid_at)) AS value FROM payments HAVING value > 60', true],
  ['sql', 'FROM (SELECT 1) a, (SELECT count(*) AS n FROM logs) WHERE n < 5', true],
  ['logql', 'sum(count_over_time({app="a"} | json | status == 500 [1m])) < 1', true],
  ['logql', 'sum(count_over_time({app="a"} | json | status == 500 | code != 200 [1m])) > 0', false],
  ['promql', 'increase(restarts[1m]) != 0', false],
  ['promql', 'min_over_time(probe_success[1m]) == 0', false],
  ['sql', "SELECT count(*) AS value FROM logs WHERE level <> 'INFO' AND size < 5 HAVING value > 0", false],
  ['sql', 'SELECT max(duration) AS value FROM spans HAVING value > 5', false],
  ['promql', 'sum by (job) (up) < 1', true],
  ['promql', 'job:orders:rate5m < 1', false],
  ['promql', 'max by (count) (absent_users) < 1', false],
  ['promql', 'up == 0', false],
  ['promql', 'vector(1)', false],
  ['promql', 'rate(errors{code!="200"}[1m]) > 0', false],
  ['logql', 'count_over_time({app="a"} != "absent" [1m]) > 0', false],
  ['traceql', '{ duration < 1s } | rate() > 1', false],
  ['sql', "SELECT count(*) AS value FROM logs WHERE time > ago('1m') HAVING value > 0", false],
])('missing data in %s: %s', (language, expr, wanted) => {
  expect(matchesMissingData({ language, expr })).toBe(wanted);
});

test.each([
  ['promql', 'up == 0', true, true],
  ['promql', 'max(leader) == 0', true, true],
  ['promql', 'sum(rate(errors[1m])) > 1', true, false],
  ['promql', 'used / size > 0.9', false, true],
  ['promql', 'avg(load) > 1', false, true],
  ['promql', 'avg_over_time(load[1m]) > 1', false, false],
  ['promql', 'time() - started > 1', true, false],
  ['traceql', '{ name = "/pay" } | rate() > 1', true, false],
])('%s %s grows with data: %s, reads last samples: %s', (language, expr, ...expected) => {
  expect([growsWithData, readsLastSamples].map((has) => has({ language, expr }))).toEqual(expected);
});
