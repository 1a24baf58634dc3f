import { expect, it } from '@jest/globals';
import { compileExpression, parse, parseMetricsQuery, parseSearch, planOf } from '../../index.ts';
import { formatQuery } from '../format-query.ts';
import { evaluateMetrics, evaluateSearch, RandomQueries, randomTrace, seededRandom, showSeries } from './index.ts';
import { spansOf } from './pipeline.ts';
import { valueFor } from './read-field.ts';
import { TraceFacts } from './trace-facts.ts';

const seed = Number(process.env.SEED ?? 1);
const random = seededRandom(seed);
const queries = new RandomQueries(random);
const traces = Array.from({ length: 20 }, () => randomTrace(random));
const startNs = 1_700_000_000_000_000_000n;

it('random queries mean the same however they are written and spans are ordered, and keep to their plan', () => {
  let found = 0;
  for (let i = 0; i < 150; i++) {
    const text = queries.search();
    const query = parseSearch(text);
    const answer = evaluateSearch(query, traces);
    found += answer.length;
    const ids = (some: typeof answer) =>
      some.map(({ traceId, spansets }) => [
        traceId,
        spansets.map(({ spans }) => spans.map(({ spanId, name }) => `${spanId} ${name}`).toSorted()).toSorted(),
      ]);
    const written = parseSearch(formatQuery(parse(text)));
    const turned = traces.map((trace) => ({ ...trace, spans: trace.spans.toReversed() })).toReversed();
    expect([text, ids(evaluateSearch(written, turned))]).toEqual([text, ids(answer)]);

    const { found: condition, isPerSpan } = planOf(query.pipeline);
    const answers = new Map(answer.map((trace) => [trace.traceId, new Set(spansOf(trace.spansets))]));
    for (const trace of traces) {
      const facts = new TraceFacts(trace);
      const spans = answers.get(trace.traceId);
      const meets = trace.spans.filter((span) => !condition || valueFor(facts, span, condition) === true);
      if (isPerSpan) expect([text, new Set(meets)]).toEqual([text, spans ?? new Set()]);
      for (const span of spans ?? []) expect([text, meets.includes(span)]).toEqual([text, true]);
    }
  }
  expect(found).toBeGreaterThan(100);
});

it('random metrics queries are answered, however spans are ordered', () => {
  const range = { startNs, endNs: startNs + 600_000_000_000n, stepNs: 60_000_000_000n };
  let found = 0;
  for (let i = 0; i < 100; i++) {
    const text = queries.metrics();
    const series = showSeries(evaluateMetrics(parseMetricsQuery(text), traces, range));
    found += series.length;
    const turned = traces.toReversed().map((trace) => ({ ...trace, spans: trace.spans.toReversed() }));
    const again = evaluateMetrics(parseMetricsQuery(formatQuery(parse(text))), turned, range);
    expect([text, showSeries(again)]).toEqual([text, series]);
  }
  expect(found).toBeGreaterThan(100);
});

it('an expression can be sent to another thread', () => {
  const query = structuredClone(parseSearch('{ .a = 1 && name =~ "x.*" }'));
  expect(compileExpression(query.plan.found!)(() => undefined)).toBe(false);
});
