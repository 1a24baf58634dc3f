import { randomSpanFilter } from '../filters/random-span-filter.ts';
import { matches, partsOfFilter, type SpanFilter } from '../filters/span-filter.ts';
import { type SpanInTrace, serviceOf, spanIdOf, startOf, tracesOf } from '../filters/span-in-trace.ts';
import { traceql } from '../filters/traceql.ts';
import { differenceOf, narrow } from '../finding.ts';
import { type CheckContext, orError } from './context.ts';

/** The parts of each found trace that are compared. */
interface FoundTrace {
  readonly traceID: string;
  readonly rootServiceName: string;
  readonly rootTraceName: string;
  readonly startTimeUnixNano: string;
  readonly durationMs: number;
  readonly serviceStats: Readonly<Record<string, { readonly spanCount: number; readonly errorCount: number }>>;
  readonly spanSet: { readonly matched: number; readonly spans: readonly { readonly spanID: string }[] };
}

type Traces = ReadonlyMap<string, readonly SpanInTrace[]>;

/** The time range of a search in seconds. Both ends are included. */
interface Range {
  readonly start: number;
  readonly end: number;
}

const spansPerTraceMax = 100;
/** The answer has this value as an unsigned 32-bit integer. */
const durationMsMax = 2 ** 32 - 1;
const noRoot = '<root span not yet received>';

/** TraceQL searches have to find all traces that have a matching span, and describe them correctly. */
export async function checkSearch(context: CheckContext): Promise<void> {
  const { random, input, ports, questions, report } = context;
  if (input.spans.length === 0) return;
  const traces = tracesOf(input.spans);
  const spans = [...traces.values()].flat();
  for (let i = 0; i < questions * 2; i++) {
    const range = random.chance(0.25) ? rangeAround(random.pick(spans), random.between(1, 4000)) : undefined;
    const urlOf = (filter: SpanFilter) => {
      const query = new URLSearchParams({
        q: `{ ${traceql(filter)} }`,
        limit: '10000',
        spss: String(spansPerTraceMax),
      });
      for (const [name, value] of Object.entries(range ?? {})) query.set(name, String(value));
      return `http://127.0.0.1:${ports.tempo}/api/search?${query}`;
    };
    const ask = (filter: SpanFilter) =>
      orError(async () => {
        const found = await fetchSearch(urlOf(filter));
        const expected = [...traces].flatMap(([id, spans]) => expectedTrace(id, spans, filter, range));
        return differenceOf(expected.map(spellTrace), found.map(spellTrace));
      });
    const wrong = await narrow(randomSpanFilter(random, spans), partsOfFilter, ask);
    if (!wrong) continue;
    const question = `{ ${traceql(wrong.question)} }${range ? ` from ${range.start} to ${range.end}` : ''}\n    ${urlOf(wrong.question)}`;
    report({ through: 'search by TraceQL', question, difference: wrong.difference });
  }
  await checkNewest(context, traces);
}

/** A search with a small limit has to return the traces with the newest matching spans. */
async function checkNewest({ random, ports, report }: CheckContext, traces: Traces): Promise<void> {
  const filter = randomSpanFilter(random, [...traces.values()].flat());
  const limit = random.between(1, 5);
  const query = new URLSearchParams({ q: `{ ${traceql(filter)} }`, limit: String(limit) });
  const url = `http://127.0.0.1:${ports.tempo}/api/search?${query}`;
  const newest = (spans: readonly SpanInTrace[]) =>
    spans
      .filter((span) => matches(filter, span))
      .map(startOf)
      .sort((a, b) => (a < b ? 1 : -1))[0];
  const difference = await orError(async () => {
    const found = (await fetchSearch(url)).map(({ traceID }) => newest(traces.get(traceID.padStart(32, '0')) ?? []));
    const expected = [...traces.values()].map(newest).filter((time) => time !== undefined);
    expected.sort((a, b) => (a < b ? 1 : -1));
    return differenceOf(expected.slice(0, limit).map(String), found.map(String));
  });
  if (difference !== undefined) report({ through: 'search for the newest traces', question: url, difference });
}

/** Undefined if a URL can't express the times. */
function rangeAround({ record }: SpanInTrace, seconds: number): Range | undefined {
  const start = Number(record.startTimeUnixNano / 1_000_000_000n) - Math.floor(seconds / 2);
  return start >= 0 && start + seconds < 9_000_000_000 ? { start, end: start + seconds } : undefined;
}

async function fetchSearch(url: string): Promise<FoundTrace[]> {
  const response = await fetch(url);
  const text = await response.text();
  if (response.status !== 200) throw new Error(`status ${response.status} ${text}`);
  const partial = response.headers.get('x-signaldb-partial');
  if (partial) throw new Error(`partial: ${partial}`);
  return JSON.parse(text).traces;
}

const spellTrace = (trace: FoundTrace): string => {
  const { traceID, rootServiceName, rootTraceName, startTimeUnixNano, durationMs, serviceStats, spanSet } = trace;
  return JSON.stringify({
    traceID: traceID.padStart(32, '0'),
    matched: spanSet.matched,
    spans: spanSet.spans.map(({ spanID }) => spanID),
    rootServiceName,
    rootTraceName,
    startTimeUnixNano,
    durationMs,
    services: Object.entries(serviceStats).sort(([a], [b]) => (a < b ? -1 : 1)),
  });
};

/** The trace as the search should describe it. Empty if no span matches, or the trace doesn't overlap the range. */
function expectedTrace(
  id: string,
  spans: readonly SpanInTrace[],
  filter: SpanFilter,
  range: Range | undefined,
): FoundTrace[] {
  const matched = spans.filter((span) => matches(filter, span));
  if (matched.length === 0 || !overlaps(spans[0]!, range)) return [];
  const { rootName, rootService, duration } = spans[0]!.trace;
  const serviceStats: Record<string, { spanCount: number; errorCount: number }> = Object.create(null);
  for (const span of spans) {
    const service = serviceOf(span) ?? '';
    serviceStats[service] ??= { spanCount: 0, errorCount: 0 };
    const stats = serviceStats[service];
    stats.spanCount++;
    if (span.record.status?.code === 2) stats.errorCount++;
  }
  return [
    {
      traceID: id,
      rootServiceName: rootName === null ? noRoot : (rootService ?? ''),
      rootTraceName: rootName ?? '',
      startTimeUnixNano: String(BigInt.asUintN(64, startOf(spans[0]!))),
      durationMs: Math.min(Number(duration / 1_000_000n), durationMsMax),
      serviceStats,
      spanSet: {
        matched: matched.length,
        spans: matched.slice(0, spansPerTraceMax).map((span) => ({ spanID: spanIdOf(span) })),
      },
    },
  ];
}

function overlaps(first: SpanInTrace, range: Range | undefined): boolean {
  if (!range) return true;
  const start = startOf(first);
  return first.trace.end >= BigInt(range.start) * 1_000_000_000n && start <= BigInt(range.end) * 1_000_000_000n;
}
