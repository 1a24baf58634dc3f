import { TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';
import { anyValueOf, scalarValueOf } from '@signaldb/trace-engine';
import { parseMetricsQuery, parseSearch, type Series, timeSteps, type Value } from '@signaldb/traceql';
import {
  evaluateMetrics,
  evaluateSearch,
  type FoundTrace,
  type PlainTrace,
  pickOne,
  quantileErrorMax,
  type Random,
  RandomQueries,
} from '@signaldb/traceql/reference';
import { itemsOf } from '../model/checks/trace-by-id.ts';
import { spellRow } from '../model/expected/row.ts';
import { spanRow } from '../model/expected/span-row.ts';
import { differenceOf } from '../model/finding.ts';
import { askTempo, Difference, type Target } from './client.ts';
import { requestsOf } from './rounds.ts';

/** The target and the time of a check. */
export interface Asked {
  readonly target: Target;
  readonly random: Random;
  /** Seconds since 1970, including both ends. */
  readonly times: { readonly start: number; readonly end: number };
  /** All traces with spans that start in this time. */
  readonly traces: readonly PlainTrace[];
}

/** Sends one request and compares the answer. Rejects if there is none. @throws Difference */
export type Check = (asked: Asked) => Promise<void>;

const nsPerSecond = 1_000_000_000n;
const noRoot = '<root span not yet received>';

async function askJson<T>(target: Target, path: string): Promise<T> {
  return JSON.parse(Buffer.from(await askTempo(target, path)).toString()) as T;
}

function compare(question: string, expected: readonly string[], found: readonly string[]): void {
  const difference = differenceOf(expected, found);
  if (difference !== undefined) throw new Difference(question, difference);
}

/** A trace by id has all spans, with everything that was sent. */
const checkTrace: Check = async ({ target, random, traces }) => {
  const trace = pickOne(random, traces);
  const path = `/api/v2/traces/${trace.traceId}`;
  const { trace: found, message } = TraceByIDResponse.decode(await askTempo(target, path, 'application/protobuf'));
  if (message) throw new Error(`the trace is partial: ${message}`);
  const [sent] = requestsOf([trace], 1);
  // A server span (kind 2) with the id of a client span (3) is shown with another id, and its children with another parent.
  const clientIds = new Set(trace.spans.filter(({ kind }) => kind === 3).map(({ spanId }) => spanId));
  const hasSharedId = trace.spans.some(({ kind, spanId }) => kind === 2 && clientIds.has(spanId));
  const ids = hasSharedId ? { span_id: null, parent_span_id: null } : {};
  const spell = (some: Parameters<typeof itemsOf>[0]) =>
    itemsOf(some).map((span) => spellRow({ ...spanRow(span), ...ids }));
  compare(path, spell(sent!), spell(found ?? { resourceSpans: [] }));
};

interface SearchJson {
  readonly traces: readonly {
    readonly traceID: string;
    readonly rootServiceName: string;
    readonly rootTraceName: string;
    readonly startTimeUnixNano: string;
    readonly durationMs: number;
    readonly serviceStats: Readonly<Record<string, { readonly spanCount: number; readonly errorCount: number }>>;
    readonly spanSets: readonly {
      readonly matched: number;
      readonly spans: readonly { readonly spanID: string }[];
      readonly attributes?: readonly { readonly key: string; readonly value: unknown }[];
    }[];
  }[];
}

/** A random search finds the correct traces in the correct order, and describes them correctly. */
const checkSearch: Check = async ({ target, random, times: { start, end }, traces }) => {
  const q = new RandomQueries(random).search();
  const limit = pickOne(random, [1, 20, 1000]);
  const path = `/api/search?${new URLSearchParams({ q, start: String(start), end: String(end), limit: String(limit), spss: '100' })}`;
  const { traces: found } = await askJson<SearchJson>(target, path);
  const within = { from: BigInt(start) * nsPerSecond, to: BigInt(end) * nsPerSecond };
  const expected = evaluateSearch(parseSearch(q), traces, { limit, within });
  const question = `${q}\n  ${path}`;
  const shown = shownValues(expected);
  compare(
    question,
    expected.map((trace) => spellExpected(trace, shown)),
    found.map(spellFound),
  );
  const order = (ids: readonly string[]) => [ids.map((id) => id.padStart(32, '0')).join('\n')];
  compare(
    `the order of ${question}`,
    order(expected.map((one) => one.traceId)),
    order(found.map((one) => one.traceID)),
  );
};

const sorted = (values: readonly unknown[]): readonly string[] => values.map((value) => JSON.stringify(value)).sort();

const spellFound = ({ traceID, spanSets, serviceStats, ...trace }: SearchJson['traces'][number]): string =>
  JSON.stringify({
    traceID: traceID.padStart(32, '0'),
    root: [trace.rootServiceName, trace.rootTraceName],
    start: trace.startTimeUnixNano,
    durationMs: trace.durationMs,
    services: sorted(Object.entries(serviceStats).map(([name, stats]) => [name, stats.spanCount, stats.errorCount])),
    spansets: sorted(
      spanSets.map(({ matched, spans, attributes = [] }) => [
        matched,
        spans.map(({ spanID }) => spanID).sort(),
        sorted(attributes.map(({ key, value }) => [key, value])),
      ]),
    ),
  });

type ShownValue = (key: string, value: Value) => object | undefined;

/** In one answer, the values of a key have one type: doubles if they are mixed numbers that fit, otherwise text. */
function shownValues(traces: readonly FoundTrace[]): ShownValue {
  const all = traces.flatMap(({ spansets }) => spansets.flatMap(({ attributes }) => [...attributes]));
  const typedOf = (value: Value) => Object.entries(scalarValueOf(value) ?? {});
  const types = new Map(
    [...Map.groupBy(all, ([key]) => key)].map(([key, same]) => {
      const typed = same.flatMap(([, value]) => typedOf(value));
      const areDoubles = typed.every(
        ([type, value]) => type === 'doubleValue' || (type === 'intValue' && Number.isSafeInteger(Number(value))),
      );
      return [key, { isMixed: new Set(typed.map(([type]) => type)).size > 1, areDoubles }];
    }),
  );
  return (key, value) => {
    const [[type, json] = []] = typedOf(value);
    const { isMixed, areDoubles } = types.get(key)!;
    if (type === undefined || !isMixed) return scalarValueOf(value);
    return areDoubles ? { doubleValue: type === 'intValue' ? Number(json) : json } : { stringValue: String(json) };
  };
}

const spellExpected = ({ traceId, spansets, services, ...trace }: FoundTrace, shown: ShownValue): string =>
  JSON.stringify({
    traceID: traceId,
    root: trace.rootName === undefined ? [noRoot, ''] : [trace.rootService ?? '', trace.rootName],
    start: String(trace.startNs),
    durationMs: Number(trace.durationNs / 1_000_000n),
    services: sorted([...services].map(([name, { spans, errors }]) => [name, spans, errors])),
    spansets: sorted(
      spansets.map(({ spans, attributes }) => [
        spans.length,
        spans.map(({ spanId }) => spanId).sort(),
        sorted(
          [...attributes].flatMap(([key, value]) => {
            const json = shown(key, value);
            return json === undefined ? [] : [[key, json]];
          }),
        ),
      ]),
    ),
  });

interface SeriesJson {
  readonly labels: readonly { readonly key: string; readonly value: unknown }[];
  readonly samples: readonly { readonly timestampMs: string; readonly value?: number }[];
}

/** A random metrics query returns the correct series. */
const checkMetrics: Check = async ({ target, random, times: { start, end }, traces }) => {
  const q = new RandomQueries(random).metrics();
  // Calculations with quantiles can increase their error.
  if (q.includes('quantile') && /\) [-+*/<>=!]/.test(q)) return;
  const path = `/api/metrics/query_range?${new URLSearchParams({ q, start: String(start), end: String(end), step: '1s' })}`;
  const { series } = await askJson<{ series: readonly SeriesJson[] }>(target, path);
  const range = { startNs: BigInt(start) * nsPerSecond, endNs: BigInt(end) * nsPerSecond, stepNs: nsPerSecond };
  const found = new Map(series.map((one) => [keyOfLabels(one.labels), samplesOf(one)]));
  const expected = evaluateMetrics(parseMetricsQuery(q), traces, range).map(
    (one) => [keyOfLabels(labelsOf(one)), samplesInTime(one, timeSteps(range).first)] as const,
  );
  // Quantiles are approximate, so samples that are close enough count as equal.
  for (const [key, samples] of expected) if (areNear(samples, found.get(key))) found.set(key, samples);
  const spell = (some: Iterable<readonly [string, Samples]>) =>
    [...some].map(([id, samples]) => JSON.stringify({ id, ...Object.fromEntries(samples) }));
  compare(`${q}\n  ${path}`, spell(expected), spell(found));
};

/** The samples by their time in milliseconds. */
type Samples = ReadonlyMap<string, number>;

const keyOfLabels = (labels: SeriesJson['labels']): string =>
  labels
    .filter(({ key }) => key !== '__name__')
    .map(({ key, value }) => `${key}=${JSON.stringify(value)}`)
    .join();
const labelsOf = ({ labels }: Series): SeriesJson['labels'] =>
  labels.map(([key, value]) => ({ key, value: anyValueOf(value) ?? { stringValue: 'nil' } }));
const samplesOf = ({ samples }: SeriesJson): Samples =>
  new Map(samples.map(({ timestampMs, value = 0 }) => [timestampMs, value]));
const samplesInTime = ({ samples }: Series, first: bigint): Samples =>
  new Map(
    samples.flatMap((value, step) =>
      value === undefined ? [] : [[String((first + BigInt(step) * nsPerSecond) / 1_000_000n), value] as const],
    ),
  );

function areNear(expected: Samples, found: Samples | undefined): boolean {
  if (found?.size !== expected.size) return false;
  return [...expected].every(([time, value]) => {
    const other = found.get(time);
    return other !== undefined && Math.abs(value - other) <= quantileErrorMax * Math.abs(value) + 1e-9;
  });
}

/** The checks by name. */
export const checks: Readonly<Record<string, Check>> = {
  'trace by id': checkTrace,
  search: checkSearch,
  metrics: checkMetrics,
};

/** Everything that was written since `start`, in seconds since 1970, is counted once. */
export async function checkCount(target: Target, times: { start: number; end: number }, spans: number): Promise<void> {
  const path = `/api/metrics/query?${new URLSearchParams({ q: '{} | count_over_time()', start: String(times.start), end: String(times.end) })}`;
  const { series } = await askJson<{ series: readonly { value?: number }[] }>(target, path);
  const found = series[0]?.value ?? 0;
  if (found !== spans) throw new Difference(path, `${spans} spans were acknowledged, ${found} were counted`);
}
