import { describe, expect, it } from '@jest/globals';
import { allRows } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { type Compare, keyOfLabels, parseMetricsQuery, timeSteps } from '@signaldb/traceql';
import {
  type Attributes,
  type PlainTrace,
  evaluateMetrics as referenceMetrics,
  seededRandom,
} from '@signaldb/traceql/reference';
import { readSpans } from '../run/span-group.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';
import { SpanComparer } from './compare-spans.ts';

const query = parseMetricsQuery('{} | compare({ status = error }, 2)');
const range = { startNs: epochNs - 1n, endNs: epochNs + 1_000_000n };

async function compared(attributes: readonly Attributes[]) {
  const trace: PlainTrace = {
    traceId: 'a'.repeat(32),
    spans: attributes.map((own, i) => plainSpan(i + 1, { attributes: own, status: i % 2 === 0 ? 2 : 0 })),
  };
  const groups = storeTraces([trace], { groups: 1, random: seededRandom(1) });
  const { series } = await evaluateDense({
    query,
    tenants: [{ groups }],
    range,
    seriesMax: 10,
    exemplarsMax: 0,
  });
  const seen = (all: typeof series) => all.map(({ labels, samples }) => [keyOfLabels(labels), ...samples]);
  return { found: seen(series), expected: seen(referenceMetrics(query, [trace], range)) };
}

/** Spans with names of attributes that no other span has, and a frequent one. */
const withOwnNames = (spans: number, names: number): Attributes[] =>
  Array.from({ length: spans }, (_, i) => ({
    frequent: BigInt(i % 3),
    ...Object.fromEntries(Array.from({ length: names }, (_, k) => [`own ${i} ${k}`, 'x'])),
  }));

describe('compare()', () => {
  it('takes in thousands of attributes that few spans have', async () => {
    const { found, expected } = await compared(withOwnNames(900, 10));
    expect(found).toHaveLength(expected.length);
    expect(found).toEqual(expected);
  });

  it('rejects more attributes than memory is kept for', async () => {
    const attributes = withOwnNames(1100, 10);
    await expect(compared(attributes)).rejects.toThrow(QueryError);
    await expect(compared(attributes)).rejects.toThrow('more than 10000 different attributes');
  });

  it('forgets rare values if their texts take too much memory', async () => {
    const spans = Array.from({ length: 30 }, (_, i) =>
      plainSpan(i + 1, { attributes: { frequent: 'x'.repeat(2000), rare: `${i}`.padEnd(2000) } }),
    );
    const [group] = storeTraces([{ traceId: 'a'.repeat(32), spans }], { groups: 1, random: seededRandom(1) });
    const valuesOf = async (valueBytesMax: number) => {
      const comparer = new SpanComparer(query.series as Compare, { steps: timeSteps(range), valueBytesMax });
      for (const pass of comparer.passes) {
        const read = await readSpans(group!, pass.paths(group!));
        await pass.add(read, allRows(read.rows));
      }
      const values = comparer
        .finish(() => {})
        .flatMap(({ labels }) => labels.filter(([, value]) => value !== undefined));
      return ['span.frequent', 'span.rare'].map((name) => values.filter(([other]) => other === name).length);
    };
    expect(await valuesOf(1 << 20)).toEqual([1, 2]);
    expect(await valuesOf(8000)).toEqual([1, 0]);
  });
});
