import { expect, test } from '@jest/globals';
import type { Json } from './json.ts';
import { linkTarget } from './links.ts';
import { expandMacros, timeMacros, windowSelectors } from './macros.ts';
import { readDashboard } from './read/dashboard.ts';
import { requestsOf } from './requests.ts';
import { dashboardLacks } from './support.ts';
import { withValues } from './variables/interpolate.ts';

const range = { fromMs: 0, toMs: 3_600_000 };
const scope = withValues(() => undefined, { window: '$__rate_interval', service: 'pay' });

function textOf(target: Json, sampleSeconds = 0): string {
  const [panel] = readDashboard({ panels: [{ targets: [target] }] }).panels;
  return requestsOf(panel!, { scope, range, selections: [], widthPixels: 1000, samplesMs: [sampleSeconds * 1000] })[0]!
    .text;
}

test.each([
  ['$__rate_interval', '', 0, '4m'],
  ['$__rate_interval', '', 5, '1m'],
  ['$__rate_interval', '', 15, '1m'],
  ['$__rate_interval', '', 300, '20m'],
  ['$__rate_interval', '5s', 5, '20s'],
  ['$__rate_interval', '15s', 60, '4m'],
  ['$__rate_interval', '4m', 30, '16m'],
  ['$window', '', 30, '2m'],
  ['$__interval', '', 15, '1m'],
  ['$__interval', '', 60, '2m'],
])('%s with the interval %j and samples every %d s is %s', (expr, interval, seconds, expected) =>
  expect(textOf({ expr, interval }, seconds)).toBe(expected),
);

test.each([
  ['sum by (a) (rate(x{b="[}"} [1m])) / y + rate(z:w[$__interval] offset 1h)', ['x{b="[}"}', 'z:w']],
  ['rate(x[1m]) or rate({"a.b"}[1m]) or irate(x[1m])', ['x', '{"a.b"}']],
  ['max_over_time((x or {a="b"})[1m:])', ['x', '{a="b"}']],
  ['vector(1) # rate(x[1m])', []],
])('the windows of %s read %j', (query, expected) => expect(windowSelectors(query)).toEqual(expected));

test('macros are replaced only outside of strings', () =>
  expect(expandMacros(`"$__range" [\${__auto}] $__range_s $__proto__ $a`, timeMacros(range, 5000))).toBe(
    '"$__range" [5s] 3600 $__proto__ $a',
  ));

test.each<[Json[], string]>([
  [[{ id: 'empty', scope: 'span', operator: '=' }], '{}'],
  [[{ tag: 'service.name', scope: 'resource', value: ['$service'] }], '{resource.service.name = "pay"}'],
  [[{ tag: 'name', scope: 'span', value: ['a"', '1'], valueType: 'string' }], '{(name = "a\\"" || name = "1")}'],
  [[{ tag: 'code', operator: '!=', value: ['200', '204'], valueType: 'int' }], '{(.code != 200 && .code != 204)}'],
  [[{ tag: 'a b', scope: 'span', operator: '=~', value: ['x.*', 'y'] }], '{span."a b" =~ "x.*|y"}'],
  [
    [
      { tag: 'status', value: 'error' },
      { tag: 'duration', operator: '>', value: '1s' },
      { id: 'duration-type', value: 'trace' },
    ],
    '{status = error && traceDuration > 1s}',
  ],
])("Tempo's filters %j are %s", (filters, expected) =>
  expect(textOf({ queryType: 'traceqlSearch', query: '{ .outdated }', filters })).toBe(expected),
);

test("Tempo's old search is TraceQL too", () =>
  expect(textOf({ queryType: 'nativeSearch', serviceName: 'pay', minDuration: '1s', search: 'a=1 b="x y"' })).toBe(
    '{resource.service.name = "pay" && traceDuration >= 1s && .a = 1 && .b = "x y"}',
  ));

test.each<[Json, string[]]>([
  [
    { type: 'barchart', fieldConfig: { defaults: { custom: { scaleDistribution: { type: 'log' } } } } },
    ['scaleDistribution'],
  ],
  [{ type: 'barchart', fieldConfig: { defaults: { custom: { scaleDistribution: { type: 'linear' } } } } }, []],
  [{ type: 'timeseries', compareWith: '1d' }, ['compareWith']],
  [{ type: 'graph', timeRegions: [{ from: '9:00' }] }, ['timeRegions']],
  [
    { type: 'alertlist', options: { dashboardAlerts: true, groupMode: 'default', groupBy: ['a'] } },
    ['dashboardAlerts'],
  ],
  [
    {
      type: 'stat',
      transformations: [{ id: 'configFromData', options: { mappings: [{ handlerKey: 'mappings.text' }] } }],
    },
    ['mappings.text'],
  ],
])('the panel %j lacks the options %j', (panel, names) =>
  expect(dashboardLacks(readDashboard({ panels: [panel] }))).toEqual(names.map((name) => `option "${name}"`)),
);

test.each([
  { panels: [], timezone: 'utc', weekStart: 'sunday', timepicker: { nowDelay: '1m', refresh_intervals: ['2m'] } },
  {
    elements: {},
    timeSettings: { timezone: 'utc', weekStart: 'sunday', nowDelay: '1m', autoRefreshIntervals: ['2m'] },
  },
])('reads the time settings of %j', (json) =>
  expect(readDashboard(json).timeSettings).toMatchObject({
    zone: 'utc',
    weekStartDay: 0,
    delayMs: 60_000,
    pauses: ['2m'],
  }),
);

const panes = (pane: Json) => `/explore?${new URLSearchParams({ panes: JSON.stringify({ a: pane }) })}`;

test.each([
  ['/explore?left=["now-1h","now","Loki",{"expr":"{a=~\\".+\\"}"}]', '#/logs?q={a=~".+"}&from=now-1h&to=now'],
  [panes({ datasource: 'signaldb', queries: [{ expr: 'up' }, { expr: 'x' }] }), '#/metrics?q=up&also=x'],
  [panes({ datasource: 'tempo', queries: [{ query: 'a'.repeat(32) }] }), `#/traces/${'a'.repeat(32)}`],
  [panes({ queries: [{ datasource: { type: 'graphite' }, target: 'x' }] }), ''],
  ['/explore?left={', '#/metrics'],
  ['?var-pod=a', '?var-pod=a'],
  ['/alerting/list', '#/alerts'],
])('the link %s leads to %j', (url, target) => expect(decodeURIComponent(linkTarget(url) ?? '')).toBe(target));

test.each([
  [1, {}, 1],
  [7, {}, 60],
  [30, { interval: '90m' }, 120],
  [7, { maxDataPoints: 1000 }, 10],
])('over %d days, a panel with %j has steps of %d minutes', (days, own, minutes) => {
  const [panel] = readDashboard({ panels: [{ ...own, targets: [{ expr: 'up' }] }] }).panels;
  const options = { scope, range: { fromMs: 0, toMs: days * 86_400_000 }, selections: [], widthPixels: 1000 };
  expect(requestsOf(panel!, options)[0]!.stepMs).toBe(minutes * 60_000);
});
