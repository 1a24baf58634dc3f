import type { Pipeline } from '../../ast.ts';
import { countedEndOf, stepOf, type TimeSteps } from '../../values/time-steps.ts';
import { runPipeline, spansOf } from './pipeline.ts';
import type { PlainSpan, PlainTrace } from './plain-trace.ts';
import { TraceFacts } from './trace-facts.ts';

/** A span in the result of a pipeline, and the number of its step. */
export interface FoundSpan {
  readonly facts: TraceFacts;
  readonly traceId: string;
  readonly span: PlainSpan;
  readonly step: number;
  /** The measured numbers. Empty if spans are only counted. */
  readonly values: readonly number[];
}

/**
 * The spans in the result of a resolved pipeline that start, or end, within the steps, without duplicates. The pipeline is
 * evaluated for whole traces.
 */
export function spansIn(
  pipeline: Pipeline,
  traces: readonly PlainTrace[],
  steps: TimeSteps,
  countsAtEnd = false,
): FoundSpan[] {
  return traces.flatMap((trace) => {
    const facts = new TraceFacts(trace);
    return spansOf(runPipeline(facts, pipeline, trace.spans)).flatMap((span) => {
      const step = stepOf(steps, countsAtEnd ? countedEndOf(span.startNs, span.durationNs) : span.startNs);
      return step < 0 || step >= steps.count ? [] : [{ facts, span, traceId: trace.traceId, step, values: [] }];
    });
  });
}
