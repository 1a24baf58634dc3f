import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type QueryOutcome, queryOutcome } from '@signaldb/protocol';
import type { RecordBatch, Schema } from 'apache-arrow';

/** A complete answer, if it is small. */
export interface Answer {
  readonly schema?: Schema | undefined;
  readonly batches: readonly RecordBatch[];
  readonly outcome: QueryOutcome;
}

/** The error for an answer without an outcome. */
export const endedEarly = (): GrpcError =>
  new GrpcError(Status.UNAVAILABLE, 'the querier’s answer ended early; try again in a moment');

/**
 * Collects an answer in memory.
 * @throws GrpcError UNAVAILABLE if the answer ended early, without an outcome
 */
export async function collect(messages: AsyncIterable<FlightMessage>): Promise<Answer> {
  const batches: RecordBatch[] = [];
  let schema: Schema | undefined;
  let outcome: QueryOutcome | undefined;
  for await (const message of messages) {
    schema ??= message.schema ?? message.batch?.schema;
    if (message.batch && message.batch.numRows > 0) batches.push(message.batch);
    if (message.appMetadata?.length) outcome = queryOutcome.parse(message.appMetadata);
  }
  if (outcome === undefined) throw endedEarly();
  return { schema, batches, outcome };
}

/** The answer that has the merged rows of some parts. */
export const answerOf = (batches: readonly RecordBatch[], parts: readonly Answer[]): Answer => ({
  batches,
  outcome: joinOutcomes(parts.map(({ outcome }) => outcome)),
});

/** Joins the outcomes of several tenants or parts. The result is partial if one of them is. */
export function joinOutcomes(outcomes: readonly QueryOutcome[]): QueryOutcome {
  const total = (name: keyof QueryOutcome['metrics']) =>
    outcomes.reduce((sum, { metrics }) => sum + (metrics[name] ?? 0), 0);
  // The parts of compare() have different attributes of the same sample.
  const sampled = outcomes.find((outcome) => outcome.sampled)?.sampled;
  return {
    status: outcomes.some(({ status }) => status === 'PARTIAL') ? 'PARTIAL' : 'COMPLETE',
    reasons: outcomes.flatMap(({ reasons }) => reasons),
    isCut: outcomes.some(({ isCut }) => isCut),
    ...(outcomes.some(({ lacksParents }) => lacksParents) && { lacksParents: true }),
    ...(sampled && { sampled }),
    metrics: {
      inspectedBytes: total('inspectedBytes'),
      inspectedFiles: total('inspectedFiles'),
      inspectedSpans: total('inspectedSpans'),
      inspectedTraces: total('inspectedTraces'),
      ...(outcomes.some(({ metrics }) => metrics.matchedTraces !== undefined) && {
        matchedTraces: total('matchedTraces'),
      }),
    },
    stages: outcomes.flatMap(({ stages = [] }) => stages),
  };
}
