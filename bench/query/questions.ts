// What `npm run bench query` asks. Every system gets the same URLs.
import {
  comparedSpans,
  foundTraces,
  numberOfSeries,
  type Summarize,
  searchLimit,
  spansOfTrace,
  spanTagNames,
  sumOfSamples,
  tagValues,
} from './answers.ts';
import {
  type AskSql,
  type Check,
  comparisonIs,
  histogramIs,
  quantileIs,
  samplesAre,
  summaryIs,
  tracesAre,
  valuesAre,
} from './sql-checks.ts';

export interface Question {
  readonly name: string;
  readonly isSearch?: boolean;
  /** The request that is repeated. */
  readonly url: string;
  /** Requests of the same kind that all differ, so that no cache of results can answer them. */
  readonly firstTimeUrls: readonly string[];
  readonly headers?: Readonly<Record<string, string>>;
  readonly summarize: Summarize;
  /** Returns how a response of SignalDB differs from the result of SQL. */
  check(response: { readonly url: string; readonly body: Buffer }, ask: AskSql): Promise<readonly string[]>;
}

/** What is stored. The range is in seconds since 1970 and has all spans. */
export interface StoredData {
  readonly start: number;
  readonly end: number;
  readonly traceIds: readonly string[];
}

export const stepSeconds = 10;

const where = (condition: string): string => `SELECT trace_id FROM spans WHERE ${condition}`;
const service = (name: string): string => `service_name = '${name}'`;
const [failed, redis] = ['status_code = 2', `"span.db.system.name" = 'redis'`];
const statusCode = '"span.http.response.status_code"';
/** Pairs of a span that meets one condition, and a span `b` in its trace that meets another. */
const pairs = (a: string, b: string, on: string): string =>
  `SELECT b.* FROM (FROM spans WHERE ${a}) a JOIN (FROM spans WHERE ${b}) b ON a.trace_id = b.trace_id AND ${on}`;
const below = (ancestor: string): string => `(WITH RECURSIVE below AS (
  SELECT trace_id, span_id FROM (${pairs(ancestor, 'true', 'a.span_id = b.parent_span_id')}) UNION
  SELECT b.trace_id, b.span_id FROM below a JOIN spans b ON a.trace_id = b.trace_id AND a.span_id = b.parent_span_id) FROM below)`;
const withBelow = (join: 'SEMI' | 'ANTI', ancestor: string, condition: string): string =>
  `FROM spans ${join} JOIN ${below(ancestor)} USING (trace_id, span_id) WHERE ${condition}`;
const byTrace = 'SELECT trace_id FROM spans GROUP BY trace_id';

/** `ids` is SQL that selects the ids of the same traces. */
const searches: readonly (readonly [name: string, q: string, ids: string])[] = [
  ['everything', '{}', where('true')],
  ['a service', '{ resource.service.name = "checkout" }', where(service('checkout'))],
  ['an attribute', '{ span.http.response.status_code = 500 }', where(`${statusCode} = 500`)],
  ['an attribute, unscoped', '{ .http.response.status_code >= 500 }', where(`${statusCode} >= 500`)],
  [
    'errors of a service',
    '{ resource.service.name = "payment" && status = error }',
    where(`${service('payment')} AND ${failed}`),
  ],
  ['slow spans', '{ duration > 1s }', where('duration_ns > 1e9')],
  ['a regular expression', '{ name =~ "POST .*" && kind = server }', where("name LIKE 'POST %' AND kind = 2")],
  [
    'either of two',
    '{ resource.service.name = "cart" || span.db.system.name = "redis" }',
    where(`${service('cart')} OR ${redis}`),
  ],
  ['a rare value', '{ span.app.user.id = "user-6838" }', where(`"span.app.user.id" = 'user-6838'`)],
  ['no match', '{ span.http.route = "/there/is/none" }', where(`"span.http.route" = '/there/is/none'`)],
  ['roots', '{ nestedSetParent < 0 } | select(status, resource.service.name)', where('parent_span_id IS NULL')],
  [
    'root and duration',
    '{ rootServiceName = "web-gateway" && traceDuration > 2s }',
    `${byTrace} HAVING bool_or(parent_span_id IS NULL AND ${service('web-gateway')}) AND max(start_time + duration_ns) - min(start_time) > 2e9`,
  ],
  [
    'children',
    '{ resource.service.name = "checkout" } > { kind = client }',
    pairs(service('checkout'), 'kind = 3', 'a.span_id = b.parent_span_id'),
  ],
  [
    'descendants',
    '{ resource.service.name = "web-gateway" } >> { status = error }',
    withBelow('SEMI', service('web-gateway'), failed),
  ],
  [
    'siblings',
    '{ status = error } ~ { status != error }',
    pairs(failed, `NOT ${failed}`, 'a.parent_span_id = b.parent_span_id'),
  ],
  [
    'without a parent like that',
    '{ resource.service.name = "cart" } !>> { kind = server }',
    withBelow('ANTI', service('cart'), 'kind = 2'),
  ],
  ['large traces', '{} | count() > 30', `${byTrace} HAVING count(*) > 30`],
  [
    'slow services',
    '{} | by(resource.service.name) | avg(duration) > 900ms',
    `${byTrace}, service_name HAVING avg(duration_ns) > 9e8`,
  ],
  ['both of two', '{ status = error } && { span.db.system.name = "redis" }', pairs(failed, redis, 'true')],
];

const spanColumns =
  "SELECT column_name[6:] AS name, 1 AS amount FROM information_schema.columns WHERE table_name = 'traces' AND column_name LIKE 'span.%'";
const firstFive = "row_number() OVER (PARTITION BY time ORDER BY amount DESC, labels || '\"') <= 5";

const metrics: readonly (readonly [name: string, q: string, summarize: Summarize, check: Check])[] = [
  ['rate', '{} | rate()', sumOfSamples, samplesAre({})],
  ['rate by service', '{} | rate() by(resource.service.name)', sumOfSamples, samplesAre({ by: ['service_name'] })],
  [
    'errors by name',
    '{ status = error } | count_over_time() by(name) | topk(5)',
    sumOfSamples,
    samplesAre({ where: failed, by: ['name'], value: 'count(*)', qualify: firstFive }),
  ],
  [
    'quantiles',
    '{} | quantile_over_time(duration, .99) by(resource.service.name)',
    numberOfSeries,
    quantileIs(0.99, { by: ['service_name'] }),
  ],
  ['histogram', '{} | histogram_over_time(duration)', sumOfSamples, histogramIs()],
  [
    'compare, all spans',
    '{} | compare({ status = error })',
    comparedSpans,
    comparisonIs('true', failed, { 'resource.service.name': 'service_name', 'span.url.path': '"span.url.path"' }),
  ],
];

/**
 * Returns a query with the same answer that was never asked before. Each pair of braces gets a condition that every
 * span meets, and that differs for each `n`.
 */
export function variantOf(q: string, n: number): string {
  const always = `name != "none-${n}"`;
  return q.replace(/\{\s*([^{}]*?)\s*\}/g, (_, condition) => `{ ${condition && `(${condition}) && `}${always} }`);
}

/** Each question has at most `rounds` first-time requests. */
export function questionsOf({ start, end, traceIds }: StoredData, rounds: number): Question[] {
  const range = `start=${start}&end=${end}`;
  const checked =
    (check: Check): Question['check'] =>
    ({ body }, ask) =>
      check(body.toString(), ask, { start, end, step: stepSeconds });
  let variants = 0;
  const traceql = (path: string, q: string) => {
    const urlOf = (query: string) => `${path}&${range}&q=${encodeURIComponent(query)}`;
    // Numbers aren't shared between questions, which have some conditions in common.
    return { url: urlOf(q), firstTimeUrls: Array.from({ length: rounds }, () => urlOf(variantOf(q, ++variants))) };
  };
  const [traceUrl, ...otherTraceUrls] = traceIds.map((id) => `/api/v2/traces/${id}`);
  return [
    {
      name: 'trace by id',
      url: traceUrl!,
      firstTimeUrls: otherTraceUrls.slice(0, rounds),
      headers: { accept: 'application/protobuf' },
      summarize: spansOfTrace,
      check: ({ url, body }, ask) =>
        summaryIs(
          spansOfTrace(body),
          `SELECT 'spans' AS name, count(*) AS amount FROM traces WHERE trace_id = '${url.slice(-32)}'`,
          ask,
        ),
    },
    ...searches.map(([name, q, ids]) => ({
      name: `search: ${name}`,
      isSearch: true,
      ...traceql(`/api/search?limit=${searchLimit}`, q),
      summarize: foundTraces,
      check: checked(tracesAre(ids)),
    })),
    ...metrics.map(([name, q, summarize, check]) => ({
      name: `metrics: ${name}`,
      ...traceql(`/api/metrics/query_range?step=${stepSeconds}s`, q),
      summarize,
      check: checked(check),
    })),
    {
      name: 'tag names',
      url: `/api/v2/search/tags?${range}`,
      firstTimeUrls: [],
      summarize: spanTagNames,
      check: ({ body }, ask) => summaryIs(spanTagNames(body), spanColumns, ask),
    },
    {
      name: 'values of a tag',
      url: `/api/v2/search/tag/resource.service.name/values?${range}`,
      firstTimeUrls: [],
      summarize: tagValues,
      check: checked(valuesAre('service_name')),
    },
  ];
}
