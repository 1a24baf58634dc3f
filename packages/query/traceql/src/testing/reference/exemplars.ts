import type { Exemplar } from '../../values/series.ts';
import type { FoundSpan } from './found-spans.ts';
import { inOrder } from './trace-facts.ts';

/**
 * Selects at most `max` exemplars, which are spread over the range of times: one for each of as many equal parts of it.
 * It is the measured value that is closest to the sample of its step. If spans are counted, it is the longest span, with
 * the value of the sample. An engine may select others of the same part.
 */
export function pickExemplars(
  samples: readonly (number | undefined)[],
  inSteps: ReadonlyMap<number, readonly FoundSpan[]>,
  max: number,
): readonly Exemplar[] {
  if (max === 0) return [];
  const partOf = (step: number): number => Math.floor((step * Math.min(max, samples.length)) / samples.length);
  const steps = [...inSteps.keys()].filter((step) => samples[step] !== undefined).sort((a, b) => a - b);
  const newest = new Map(steps.map((step) => [partOf(step), step]));
  return [...newest.values()].map((step) => pickOne(samples[step]!, inSteps.get(step)!));
}

function pickOne(sample: number, spans: readonly FoundSpan[]): Exemplar {
  const candidates = spans.flatMap(({ values, ...one }) =>
    values.length === 0
      ? [{ ...one, value: sample, rank: -Number(one.span.durationNs) }]
      : values.map((value) => ({ ...one, value, rank: Math.abs(value - sample) })),
  );
  const [best] = candidates.toSorted(
    (a, b) => a.rank - b.rank || inOrder(a.span, b.span) || (a.traceId < b.traceId ? -1 : 1),
  );
  const { traceId, span, value } = best!;
  return { traceId, spanId: span.spanId, startNs: span.startNs, value };
}
