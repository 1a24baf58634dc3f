// The panels of traces. They have no peer.
import { type Panel, request } from './panel.ts';

const traceql = (name: string, q: string, path = '/api/metrics/query_range'): Panel => ({
  name: `TraceQL: ${name}`,
  signal: 'traces',
  own: (range) => request(path, { ...range, q }),
});

export const traceqlPanels: readonly Panel[] = [
  traceql('`rate()` by service', '{} | rate() by (resource.service.name)'),
  traceql(
    'p99 of one service by operation',
    '{ resource.service.name = "web-gateway" } | quantile_over_time(duration, .99) by (name)',
  ),
  traceql('rate of status ≥ 500 by route', '{ span.http.response.status_code >= 500 } | rate() by (span.http.route)'),
  traceql('errors by service', '{ status = error } | rate() by (resource.service.name)'),
  traceql('failed traces of a service', '{ resource.service.name = "payment" && status = error }', '/api/search'),
];
