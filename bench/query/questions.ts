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

export interface Question {
  readonly name: string;
  readonly isSearch?: boolean;
  /** The request that is repeated. */
  readonly url: string;
  /** Requests of the same kind that all differ, so that no cache of results can answer them. */
  readonly firstTimeUrls: readonly string[];
  readonly headers?: Readonly<Record<string, string>>;
  readonly summarize: Summarize;
}

/** What is stored. The range is in seconds since 1970 and has all spans. */
export interface StoredData {
  readonly start: number;
  readonly end: number;
  readonly traceIds: readonly string[];
}

export const stepSeconds = 10;

const searches: readonly (readonly [name: string, q: string])[] = [
  ['everything', '{}'],
  ['a service', '{ resource.service.name = "checkout" }'],
  ['an attribute', '{ span.http.response.status_code = 500 }'],
  ['an attribute, unscoped', '{ .http.response.status_code >= 500 }'],
  ['errors of a service', '{ resource.service.name = "payment" && status = error }'],
  ['slow spans', '{ duration > 1s }'],
  ['a regular expression', '{ name =~ "POST .*" && kind = server }'],
  ['either of two', '{ resource.service.name = "cart" || span.db.system.name = "redis" }'],
  ['a rare value', '{ span.app.user.id = "user-6838" }'],
  ['no match', '{ span.http.route = "/there/is/none" }'],
  ['roots', '{ nestedSetParent < 0 } | select(status, resource.service.name)'],
  ['root and duration', '{ rootServiceName = "web-gateway" && traceDuration > 2s }'],
  ['children', '{ resource.service.name = "checkout" } > { kind = client }'],
  ['descendants', '{ resource.service.name = "web-gateway" } >> { status = error }'],
  ['siblings', '{ status = error } ~ { status != error }'],
  ['without a parent like that', '{ resource.service.name = "cart" } !>> { kind = server }'],
  ['large traces', '{} | count() > 30'],
  ['slow services', '{} | by(resource.service.name) | avg(duration) > 900ms'],
  ['both of two', '{ status = error } && { span.db.system.name = "redis" }'],
];

const metrics: readonly (readonly [name: string, q: string, summarize: Summarize])[] = [
  ['rate', '{} | rate()', sumOfSamples],
  ['rate by service', '{} | rate() by(resource.service.name)', sumOfSamples],
  ['errors by name', '{ status = error } | count_over_time() by(name) | topk(5)', sumOfSamples],
  ['quantiles', '{} | quantile_over_time(duration, .5, .99) by(resource.service.name)', numberOfSeries],
  ['histogram', '{} | histogram_over_time(duration)', sumOfSamples],
  ['compare, all spans', '{} | compare({ status = error })', comparedSpans],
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
    },
    ...searches.map(([name, q]) => ({
      name: `search: ${name}`,
      isSearch: true,
      ...traceql(`/api/search?limit=${searchLimit}`, q),
      summarize: foundTraces,
    })),
    ...metrics.map(([name, q, summarize]) => ({
      name: `metrics: ${name}`,
      ...traceql(`/api/metrics/query_range?step=${stepSeconds}s`, q),
      summarize,
    })),
    { name: 'tag names', url: `/api/v2/search/tags?${range}`, firstTimeUrls: [], summarize: spanTagNames },
    {
      name: 'values of a tag',
      url: `/api/v2/search/tag/resource.service.name/values?${range}`,
      firstTimeUrls: [],
      summarize: tagValues,
    },
  ];
}
