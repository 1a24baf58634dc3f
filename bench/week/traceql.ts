// The panels of traces. They have no peer, so their results are compared with SQL.
import { type Check, quantileIs, samplesAre, tracesAre } from '../query/sql-checks.ts';
import { type Panel, request } from './panel.ts';

const traceql = (name: string, q: string, check: Check, path = '/api/metrics/query_range'): Panel => ({
  name: `TraceQL: ${name}`,
  signal: 'traces',
  own: (range) => request(path, { ...range, q }),
  async check({ body, ask, range }) {
    const problems = await check(body, (statement) => ask('/api/sql', statement), range);
    return problems.length === 0 ? undefined : problems.slice(0, 5).join('; ');
  },
});

export const traceqlPanels: readonly Panel[] = [
  traceql('`rate()` by service', '{} | rate() by (resource.service.name)', samplesAre({ by: ['service_name'] })),
  traceql(
    'p99 of one service by operation',
    '{ resource.service.name = "web-gateway" } | quantile_over_time(duration, .99) by (name)',
    quantileIs(0.99, { where: "service_name = 'web-gateway'", by: ['name'] }),
  ),
  traceql(
    'p99 by service',
    '{} | quantile_over_time(duration, .99) by (resource.service.name)',
    quantileIs(0.99, { by: ['service_name'] }),
  ),
  traceql(
    'rate of status ≥ 500 by route',
    '{ span.http.response.status_code >= 500 } | rate() by (span.http.route)',
    samplesAre({ where: '"span.http.response.status_code" >= 500', by: ['"span.http.route"'] }),
  ),
  traceql(
    'errors by service',
    '{ status = error } | rate() by (resource.service.name)',
    samplesAre({ where: 'status_code = 2', by: ['service_name'] }),
  ),
  traceql(
    'slow spans by service, which no summary covers',
    '{ duration > 100ms } | rate() by (resource.service.name)',
    samplesAre({ where: 'duration_ns > 1e8', by: ['service_name'] }),
  ),
  traceql(
    'failed traces of a service',
    '{ resource.service.name = "payment" && status = error }',
    tracesAre("FROM spans WHERE service_name = 'payment' AND status_code = 2"),
    '/api/search',
  ),
];
