import { expect, it } from '@jest/globals';
import { isRequest } from '../../model/queries.ts';
import type { Labels } from '../../model/series.ts';
import type { Source } from '../source.ts';
import { loadAlertLines } from './examples.ts';
import type { FoundAlert } from './find-alert.ts';
import { loadAlertTraces } from './traces.ts';

const traceId = 'ab'.repeat(16);
const badRequests = '{ (kind = server) && duration > 1500ms }';
const lineOf = (exception_type: string) => ({
  stream: { trace_id: traceId, exception_type },
  values: [['1', 'failed']],
});

/** Spans have the attributes `http.route` and `tier`. Those of the service `web` lack `tier`, and none has the route `/var`. */
async function get(path: string, { q = '' }) {
  if (path.endsWith('tags'))
    return { scopes: [{ name: 'span', tags: ['http.route', 'tier', 'http.method', 'http.status_code', 'owner'] }] };
  if (path.startsWith('loki')) return { data: { result: [lineOf('KeyError'), lineOf('TypeError')] } };
  if (path.endsWith('rules')) {
    const groupOf = (name: string, spans: string) => ({
      file: 'f',
      name,
      rules: [{ language: 'traceql', query: `${spans} | count_over_time()` }],
    });
    return { data: { groups: [groupOf('other', '{}'), groupOf('g', badRequests)] } };
  }
  return { traces: /tier|\/var|owner = "oncall" }/.test(q) ? [] : [{ traceID: traceId, startTimeUnixNano: '1' }] };
}
const source = { fromMs: 0, toMs: 1, get } as Source;

const alertOf = (language: string, query: string, labels: Labels) =>
  ({
    labels: { alertname: 'A', ...labels },
    seriesLabels: labels,
    rule: { language, query, page: { namespace: 'f', group: 'g' } },
  }) as unknown as FoundAlert;

const ofRoute = ['{ resource.service.name = "web" }', '{ span.http.route = "/a" }', `{ ${isRequest} }`];
const failed = '{ status = error }';

it.each<[string, string, Labels, string[], string]>([
  ['promql', 'latency_seconds{job="web"} > 1', { http_route: '/a', tier: 'x', team: 'y' }, ofRoute, 'duration'],
  ['promql', 'rate(errors{job="web", handler="/a"}[5m]) > 1', {}, [...ofRoute, failed], ''],
  ['promql', 'a{job="web", method="GET"} / b{job="web"} < 1', { http_route: '/a' }, [...ofRoute, failed], ''],
  ['promql', 'a{job="web", code="200"} / b < 1', { http_route: '/a' }, [...ofRoute, failed], ''],
  ['promql', 'disk > 1', { job: 'web', path: '/var' }, [ofRoute[0]!, ofRoute[2]!, failed], ''],
  ['promql', 'objective:burn_rate:ratio1h > 1', { objective: 'fast checkout' }, [badRequests], 'duration'],
  ['logql', 'rate({a="b"}[1m]) > 1', {}, [`{ trace:id = "${traceId}" }`, failed], ''],
])('chooses the traces of %s %s with %j', async (language, query, labels, stages, order) => {
  expect(await loadAlertTraces(source, alertOf(language, query, labels))).toMatchObject({
    query: stages.join('\n| '),
    order,
  });
});

it('keeps the traces if a label only routes the alert', async () => {
  const alert = alertOf('promql', 'a > 1', { job: 'web', http_route: '/a' });
  const found = await loadAlertTraces(source, { ...alert, labels: { ...alert.labels, owner: 'oncall' } });
  expect(found?.query).toBe([...ofRoute, failed].join('\n| '));
});

it('takes no hint for a label', async () => {
  const query = '{ resource.service.name = "web" } | rate() > 1 with(time="end")';
  expect((await loadAlertLines(source, alertOf('traceql', query, {})))?.query).not.toContain('time');
});

it("leaves out another route's lines, and tells exceptions apart", async () => {
  const found = await loadAlertLines(source, alertOf('promql', 'a > 1', { job: 'web', http_route: '/a' }));
  expect(found?.query).toContain('{service_name="web"} | http_route=~"/a|" |');
  expect(found?.lines.map(({ message }) => message)).toEqual(['failed · KeyError', 'failed · TypeError']);
});
