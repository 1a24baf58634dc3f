// Every example of docs/query/traceql.md: a query, and behind // what it finds in the sample trace.

import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { ParseError } from '@signaldb/query-kit/errors';
import { parse, parseMetricsQuery, parseSearch } from '../../index.ts';
import { evaluateMetrics, evaluateSearch, sampleTrace, showSeries } from './index.ts';

const text = readFileSync(new URL('../../../../../../docs/query/traceql.md', import.meta.url), 'utf8');
const blocks = [...text.matchAll(/```traceql\n(.*?)```/gs)].flatMap(([, block]) => block!.trim().split('\n'));
const examples = blocks.map((line): [query: string, result: string] => {
  const [query, result] = line.split(/\s+\/\/ /);
  return [query!, result ?? ''];
});

const startNs = 1_700_000_000_000_000_000n;
const range = { startNs, endNs: startNs + 200_000_000n, stepNs: 100_000_000n };

function resultOf(query: string): string {
  try {
    if (parse(query).kind === 'metrics')
      return showSeries(evaluateMetrics(parseMetricsQuery(query), [sampleTrace], range)).join('; ');
    const sets = evaluateSearch(parseSearch(query), [sampleTrace])[0]?.spansets ?? [];
    const letters = sets.map(({ spans }) =>
      spans
        .map(({ spanId }) => spanId.at(-1)!)
        .toSorted()
        .join(', '),
    );
    return letters.toSorted().join('; ') || 'nothing';
  } catch (error) {
    if (error instanceof ParseError) return `rejected: ${error.message}`;
    throw error;
  }
}

it('the documentation has examples', () => {
  expect(examples.length).toBeGreaterThan(50);
});

it.each(examples)('%s', (query, result) => {
  expect(resultOf(query)).toBe(result);
});
