// The panels of logs. Their shapes are those of public dashboards: Grafana's mixins and Logs Drilldown, and dashboards
// for nginx, SSH and services with JSON or logfmt. VictoriaLogs gets them in its own language.
import { differenceOf, type LogRequest, logqlPath, logsqlPath } from '../logs/ask.ts';
import { type LineFormat, logLine, logServices, rare } from '../logs/lines.ts';
import type { Panel } from './panel.ts';

type Selector = readonly [logql: string, logsql: string];

const all: Selector = ['{service_name=~".+"}', '*'];
const service = (name: string): Selector => [`{service_name="${name}"}`, `{service.name="${name}"}`];
const pod = (name: string): Selector => [`{k8s_pod_name="${name}"}`, `{k8s.pod.name="${name}"}`];
const services = (names: string): Selector => [`{service_name=~"${names}"}`, `{service.name=~"${names}"}`];
const allIn = (format: LineFormat): Selector =>
  services(logServices.flatMap(({ name, format: own }) => (own === format ? name : [])).join('|'));

/** `@` stands for the selector. */
function panelOf(kind: LogRequest['kind']) {
  return (name: string, selector: Selector, logql = '@', logsql = '@', more: Partial<LogRequest> = {}): Panel => {
    const request = {
      kind,
      logql: logql.replaceAll('@', selector[0]),
      logsql: logsql.replaceAll('@', selector[1]),
      ...more,
    };
    return {
      name: `LogQL: ${name}`,
      signal: 'logs',
      own: (range) => logqlPath(request, range),
      peer: (range) => logsqlPath(request, range),
      check: ({ body, peerBody, range }) =>
        peerBody === undefined ? undefined : differenceOf(request, body, peerBody, range),
    };
  };
}

const [lines, steps, total, top] = [panelOf('lines'), panelOf('steps'), panelOf('total'), panelOf('top')];

/** The fields of an access log. */
const access = '<ip> - <user> [<_>] "<method> <path> <_>" <status> <size> "<_>" "<agent>"';
/** A string from one of the week's first lines of a service. */
const foundIn = (name: string, pattern: RegExp): string =>
  pattern.exec(
    Array.from({ length: 500 }, (_, i) => logLine(70_000 + i)).find(
      ({ service, body }) => service === name && pattern.test(body),
    )!.body,
  )![0];
const [requestId, user] = [foundIn('cart', /(?<=request_id=)\w+/), foundIn('frontend', /\bu\d+/)];

export const logqlPanels: readonly Panel[] = [
  lines("a service's lines", service('cart')),
  lines('a rare word', all, `@ |= "${rare.word}"`, `"${rare.word}"`),
  lines('an id within a line', all, `@ |= "${requestId}"`, `"${requestId}"`),
  lines('the lines of a trace', all, `@ | trace_id="${rare.traceId}"`, `trace_id:="${rare.traceId}"`),
  lines('a search in any case', services('auth|search'), '@ |~ "(?i)Deadline"', '@ i(deadline)'),
  lines("a user's requests", service('frontend'), `@ |= " ${user} "`, `@ ${user}`),
  lines("a pod's errors", pod('email-1'), '@ | detected_level="error"', '@ severity_text:=ERROR'),
  lines('without noise', service('cdn'), '@ != "GET" != "okhttp"', '@ -GET -okhttp'),
  lines(
    'slow requests after `json`',
    service('orders'),
    '@ | json | duration_ms > 880 | __error__=""',
    '@ | unpack_json fields (duration_ms) | duration_ms:>880',
  ),
  lines(
    '`line_format` after `logfmt`',
    service('shipping'),
    '@ | logfmt | status="500" | line_format "{{.method}} {{.path}}"',
    '@ | unpack_logfmt fields (status, method, path) | status:=500 | format "<method> <path>"',
  ),
  steps(
    'volume by level',
    all,
    'sum by (level, detected_level) (count_over_time(@ | drop __error__ [$step]))',
    '@ | stats by (severity_text) count()',
  ),
  steps(
    'volume by service',
    all,
    'sum by (service_name) (count_over_time(@ [$step]))',
    '@ | stats by (service.name) count()',
  ),
  steps(
    "a service's rate by pod",
    service('fraud'),
    'sum by (k8s_pod_name) (rate(@ [$step]))',
    '@ | stats by (k8s.pod.name) rate()',
  ),
  steps(
    'bytes by service',
    all,
    'sum by (service_name) (bytes_over_time(@ [$step]))',
    '@ | stats by (service.name) sum_len(_msg)',
  ),
  total('all lines', all, 'sum(count_over_time(@ [$range]))', '@ | stats count() n'),
  steps(
    'a phrase by service',
    all,
    'sum by (service_name) (count_over_time(@ |= "connection refused" [$step]))',
    '@ "connection refused" | stats by (service.name) count()',
  ),
  steps(
    'words for errors',
    service('inventory'),
    'sum(count_over_time(@ |~ "(?i)(error|exception|fatal)" [$step]))',
    '@ ~"(?i)(error|exception|fatal)" | stats count()',
  ),
  total(
    'a phrase in total',
    service('scheduler'),
    'sum(count_over_time(@ |= "slow query" [$range]))',
    '@ "slow query" | stats count() n',
  ),
  steps(
    'a status by regular expression',
    service('admin'),
    'sum(count_over_time(@ |~ `" 5\\d\\d ` [$step]))',
    '@ ~`" 5\\d\\d ` | stats count()',
  ),
  steps(
    'the share of errors',
    service('payment'),
    'sum(count_over_time(@ |= "error" [$step])) / sum(count_over_time(@ [$step]))',
    '@ | stats count() if (error) errors, count() lines | math errors / lines as share | fields _time, share',
  ),
  steps(
    'by level after `json`',
    service('catalog'),
    'sum by (level) (count_over_time(@ | json | __error__="" [$step]))',
    '@ | unpack_json fields (level) | level:* | stats by (level) count()',
  ),
  steps(
    'mean after `json`',
    allIn('json'),
    'avg_over_time(@ | json | unwrap duration_ms | __error__="" [$step]) by (service_name)',
    '@ | unpack_json fields (duration_ms) | duration_ms:* | stats by (service.name) avg(duration_ms)',
  ),
  steps(
    'maximum by method after `json`',
    service('reviews'),
    'max by (method) (max_over_time(@ | json | unwrap duration_ms | __error__="" [$step]))',
    '@ | unpack_json fields (method, duration_ms) | duration_ms:* | stats by (method) max(duration_ms)',
  ),
  total(
    'p95 by method after `json`',
    service('pricing'),
    'quantile_over_time(0.95, @ | json | unwrap duration_ms | __error__="" [$range]) by (method)',
    '@ | unpack_json fields (method, duration_ms) | duration_ms:* | stats by (method) quantile(0.95, duration_ms) n',
    { tolerance: 0.05 },
  ),
  top(
    'top paths after `json`',
    service('email'),
    'topk(10, sum by (path) (count_over_time(@ | json | path != "" [$range])))',
    '@ | unpack_json fields (path) | path:* | stats by (path) count() n | first 10 by (n desc)',
  ),
  total(
    'failed requests by message after `json`',
    allIn('json'),
    'sum by (msg) (count_over_time(@ | json | level="error" [$range]))',
    '@ | unpack_json fields (level, msg) | level:=error | stats by (msg) count() n',
  ),
  steps(
    'by status after `logfmt`',
    allIn('logfmt'),
    'sum by (status) (count_over_time(@ | logfmt | status != "" [$step]))',
    '@ | unpack_logfmt fields (status) | status:* | stats by (status) count()',
  ),
  steps(
    'slow requests after `logfmt`',
    service('checkout'),
    'sum(count_over_time(@ | logfmt | duration_ms > 500 [$step]))',
    '@ | unpack_logfmt fields (duration_ms) | duration_ms:>500 | stats count()',
  ),
  total(
    'distinct users after `logfmt`',
    service('auth'),
    'count(sum by (user_id) (count_over_time(@ |= "session" | logfmt [$range])))',
    '@ session | unpack_logfmt fields (user_id) | stats count_uniq(user_id) n',
  ),
  steps(
    'by status after `pattern`',
    service('gateway'),
    `sum by (status) (count_over_time(@ | pattern \`${access}\` [$step]))`,
    `@ | extract \`${access}\` | stats by (status) count()`,
  ),
  steps(
    'bytes sent after `pattern`',
    service('media'),
    `sum(sum_over_time(@ | pattern \`${access}\` | status="200" | unwrap size [$step]))`,
    `@ | extract \`${access}\` | status:=200 | stats sum(size)`,
  ),
  top(
    'top addresses after `pattern`',
    service('docs'),
    `topk(10, sum by (ip) (count_over_time(@ | pattern \`${access}\` [$range])))`,
    `@ | extract \`${access}\` | stats by (ip) count() n | first 10 by (n desc)`,
  ),
  steps(
    'by method after `regexp`',
    service('frontend'),
    'sum by (method) (count_over_time(@ | regexp `"(?P<method>GET|POST|PUT|DELETE) ` [$step]))',
    '@ | extract_regexp `"(?P<method>GET|POST|PUT|DELETE) ` | stats by (method) count()',
  ),
  total(
    'by route after `label_format`',
    service('search'),
    'sum by (route) (count_over_time(@ | logfmt | path != "" | label_format route=`{{ regexReplaceAll "/[0-9]+$" .path "" }}` [$range]))',
    '@ | unpack_logfmt fields (path) | path:* | replace_regexp ("/[0-9]+$", "") at path | stats by (path) count() n',
  ),
  panelOf('values')('values of a label', all, '@', '@', { label: 'k8s.pod.name' }),
  panelOf('streams')("a service's streams", service('cart')),
];

/** No index, summary or earlier result helps with this one. Each variant is another query. */
export const scan = (variant: number): Panel =>
  steps('a scan', all, `sum by (status) (count_over_time(@ != "none-${variant}" | logfmt | drop __error__ [$step]))`);
