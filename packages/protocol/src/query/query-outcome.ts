import { GrpcError, Status } from '@signaldb/grpc';
import { z } from 'zod';
import { answerMessage, type Content, fields } from '../message.ts';

/** A caller that sends this header as `true` prefers an incomplete answer to an error. */
export const allowPartialHeader = 'x-signaldb-allow-partial';

/** A querier sends this header with an error if another querier may have room for the query. */
export const busyHeader = 'x-signaldb-busy';

const total = z.number().default(0);

const queryStage = fields({
  /** `list`, `open`, `find`, `describe` or `measure`: see docs/query/traceql.md. */
  stage: z.string(),
  ms: z.number(),
  files: total,
  rowGroups: total,
  /** Batches in writers' memory. */
  recentBatches: total,
  /** Fetched from files. What was in a cache isn't counted. */
  bytesRead: total,
});
export type QueryStage = z.output<typeof queryStage>;

/** The last message of a querier's answer, in `app_metadata`: whether the answer is complete, and what it cost. */
export const queryOutcome = answerMessage(
  'outcome of a query',
  fields({
    status: z.enum(['COMPLETE', 'PARTIAL']),
    /** Why rows may be missing. */
    reasons: z.array(z.string()).default([]),
    /** Rows were left out because they exceed the limit in the ticket. This isn't a reason for PARTIAL. */
    isCut: z.boolean().optional(),
    /** Traces with long pauses may lack their parents. This isn't a reason for PARTIAL either. */
    lacksParents: z.boolean().optional(),
    /** Set if `compare()` has estimated its counts: the spans of each cohort in its sample. */
    sampled: fields({ baseline: total, selection: total }).optional(),
    metrics: fields({
      inspectedBytes: total,
      inspectedFiles: total,
      inspectedSpans: total,
      inspectedTraces: total,
      /** How many traces a search matches, beyond its limit; only if its query asks for it. */
      matchedTraces: z.number().optional(),
    }),
    /** For a part of a search, by the id of each trace: a decimal integer. Of all parts' traces, those with the greatest win. */
    ranks: z.record(z.string(), z.string()).optional(),
    /** For a rule's query, except in SQL: the time for which the querier has worked on it, without any waits. */
    workedMs: z.number().optional(),
    /** What each part of the work cost. Queries of other data than traces have none. */
    stages: z.array(queryStage).optional(),
  }),
);
export type QueryOutcome = Content<typeof queryOutcome>;

/**
 * Refuses an answer that may lack rows. Most protocols can't mark it as incomplete, so clients would show it as
 * complete.
 * @throws GrpcError UNAVAILABLE
 */
export function requireComplete({ status, reasons }: Pick<QueryOutcome, 'status' | 'reasons'>): void {
  if (status === 'COMPLETE') return;
  throw new GrpcError(
    Status.UNAVAILABLE,
    `the response would be incomplete: ${reasons.join('; ')}. Try again in a moment if the reason is temporary, or send the header ${allowPartialHeader}: true to get what can be read`,
  );
}
