import { expect } from '@jest/globals';
import { parseSearch } from '@signaldb/traceql';
import {
  evaluateSearch,
  RandomQueries,
  type FoundTrace as ReferenceTrace,
  randomTrace,
  seededRandom,
} from '@signaldb/traceql/reference';
import { TraceLimit } from '../run/trace-limit.ts';
import { scalarValueOf } from '../search/any-value.ts';
import type { FoundTrace } from '../search/describe-traces.ts';
import { searchTraces } from '../search/search-traces.ts';
import { storeTraces } from './store-traces.ts';

const seed = Number(process.env.SEED ?? 1);

/** Compares the engine with the reference interpreter. Each round has new traces, and every second one deleted traces. */
export async function compareRandomSearches({ rounds, searches }: { rounds: number; searches: number }): Promise<void> {
  const random = seededRandom(seed);
  const queries = new RandomQueries(random);
  let found = 0;
  for (let round = 0; round < rounds; round++) {
    const traces = Array.from({ length: 40 }, () => randomTrace(random));
    const deleted = Array.from({ length: 10 * (round % 2) }, () => randomTrace(random));
    // As if they were large, so that traces are collected from one group after the other.
    const bytes = 2 ** 30;
    const groups = storeTraces(traces, { groups: 1 + random(5), random, deleted }).map((own) => ({ ...own, bytes }));
    const starts = traces
      .flatMap(({ spans }) => spans.map(({ startNs }) => startNs))
      .sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
    // No trace exceeds it, so it must not change the answer.
    const spansOfLargest = Math.max(...traces.map(({ spans }) => spans.length));
    const traceLimit = new TraceLimit({ spansMax: spansOfLargest * (1 + random(4)), bytesMax: 1e6 });
    for (let i = 0; i < searches; i++) {
      const text = queries.search();
      const query = parseSearch(text);
      const limit = 1 + random(30);
      // Half of the searches are limited to a time that may begin and end within traces.
      const from = random(starts.length);
      const [min, max] = [starts[from]!, starts[from + random(starts.length - from)]!];
      const isLimited = random(2) === 0;
      const times = isLimited ? { min, max } : {};
      const within = isLimited && { within: { from: min, to: max } };
      const expected = evaluateSearch(query, traces, { limit, ...within });
      const total = evaluateSearch(query, traces, { limit: traces.length, ...within }).length;
      // The second time, the selected spans are in the cache.
      for (const wantsTotal of [false, true]) {
        const options = { query: { ...query, wantsTotal }, groups, times, limit, spansMax: 1000, traceLimit };
        const result = await searchTraces(options);
        expect([seed, text, result.traces.map(shownResult)]).toEqual([seed, text, expected.map(shownReference)]);
        expect([seed, text, result.total]).toEqual([seed, text, wantsTotal ? total : undefined]);
      }
      found += expected.length;
    }
  }
  expect(found).toBeGreaterThan((rounds * searches) / 4);
}

const sorted = (values: readonly unknown[]): string[] => values.map((value) => JSON.stringify(value)).sort();

/** A trace that the engine has found, in a form for comparisons. */
export function shownResult({
  traceId,
  rootName,
  rootServiceName,
  startTime,
  durationNs,
  services,
  spansets,
}: FoundTrace) {
  return {
    traceId,
    rootName,
    rootServiceName,
    start: String(startTime),
    duration: String(durationNs),
    services: Object.entries(services)
      .map(([name, { spanCount, errorCount }]) => [name, spanCount, errorCount].join())
      .sort(),
    spansets: sorted(
      spansets.map(({ spans, attributes }) => [
        spans.map(({ spanId }) => spanId).sort(),
        sorted(attributes.map(({ key, value }) => [key, value])),
      ]),
    ),
  };
}

/** The same for the reference interpreter. */
export function shownReference({
  traceId,
  rootName,
  rootService,
  startNs,
  durationNs,
  services,
  spansets,
}: ReferenceTrace) {
  return {
    traceId,
    rootName,
    rootServiceName: rootService,
    start: String(startNs),
    duration: String(durationNs),
    services: [...services].map(([name, { spans, errors }]) => [name, spans, errors].join()).sort(),
    spansets: sorted(
      spansets.map(({ spans, attributes }) => [
        spans.map(({ spanId }) => spanId).sort(),
        sorted(
          [...attributes].flatMap(([key, value]) => {
            const json = scalarValueOf(value);
            return json === undefined ? [] : [[key, json]];
          }),
        ),
      ]),
    ),
  };
}
