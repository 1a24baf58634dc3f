// The panels of logs. VictoriaLogs gets them in its own language.
import { logServices, rare } from '../logs/lines.ts';
import { type Asked, type Panel, request } from './panel.ts';

/** The peer aligns its steps in its own way. */
const meanTolerance = 0.05;

/** The number of lines, strings or series in a response of any of the systems, and the mean of the series' values. */
function summaryOf(body: string): { readonly count: number; readonly mean: number } {
  if (!body.includes('"status":"success"')) return { count: body.split('\n').filter(Boolean).length, mean: 0 };
  const { data } = JSON.parse(body) as { data: string[] | { resultType: string; result: { values: string[][] }[] } };
  if (Array.isArray(data)) return { count: data.length, mean: 0 };
  const values = data.result.flatMap(({ values }) => values.map(([, value]) => Number(value)));
  if (data.resultType === 'streams') return { count: values.length, mean: 0 };
  const finite = values.filter(Number.isFinite);
  return { count: data.result.length, mean: finite.reduce((sum, value) => sum + value, 0) / finite.length };
}

function check({ body, peerBody }: Asked): string | undefined {
  if (peerBody === undefined) return undefined;
  const own = summaryOf(body);
  const peer = summaryOf(peerBody);
  const isEqual = own.count === peer.count && Math.abs(own.mean - peer.mean) <= meanTolerance * Math.abs(peer.mean);
  return isEqual ? undefined : `the results differ: ${JSON.stringify([own, peer])}`;
}

function logql(name: string, query: string, logsql: string): Panel {
  const [peerPath, limit] = query.includes('$step') ? ['stats_query_range', {}] : ['query', { limit: 1000 }];
  return {
    name: `LogQL: ${name}`,
    signal: 'logs',
    own: (range) =>
      request('/loki/api/v1/query_range', { ...range, ...limit, query: query.replace('$step', `${range.step}s`) }),
    peer: (range) =>
      request(`/select/logsql/${peerPath}`, { ...range, ...limit, step: `${range.step}s`, query: logsql }),
    check,
  };
}

const all = '{service_name=~".+"}';
const jsonServices = logServices.flatMap(({ name, format }) => (format === 'json' ? name : [])).join('|');

export const logqlPanels: readonly Panel[] = [
  logql('a rare word', `${all} |= "${rare.word}"`, `"${rare.word}"`),
  logql(
    'volume by level',
    `sum by (level, detected_level) (count_over_time(${all} | drop __error__ [$step]))`,
    '* | stats by (severity) count()',
  ),
  logql(
    'mean after `json`',
    `avg_over_time({service_name=~"${jsonServices}"} | json | unwrap duration_ms | __error__="" [$step]) by (service_name)`,
    `{service.name=~"${jsonServices}"} | unpack_json fields (duration_ms) | stats by (service.name) avg(duration_ms)`,
  ),
];

/** No index, summary or earlier result helps with this one. Each variant is another query. */
export const scan = (variant: number): Panel =>
  logql(
    'a scan',
    `sum by (status) (count_over_time(${all} != "none-${variant}" | logfmt | drop __error__ [$step]))`,
    '',
  );
