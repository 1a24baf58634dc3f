// What the responses of Tempo's API share, by HTTP and by gRPC.
import type { QueryOutcome } from '@signaldb/protocol';
import type { FastifyRequest } from 'fastify';

export const protobufType = 'application/protobuf';

/** Whether the client asks for protobuf instead of JSON. */
export const wantsProtobuf = (request: FastifyRequest): boolean =>
  (request.headers.accept ?? '').includes(protobufType);

/** A message type of Tempo's API. */
export interface Message<T = unknown> {
  fromJSON(json: unknown): T;
  encode(message: T): { finish(): Uint8Array };
}

/**
 * The fields of a response in protobuf's JSON, and the outcome from which its `metrics` are made. Grafana rejects the
 * response to an instant query if it has an unknown field.
 */
export type TempoResult<Fields = object> = Fields & { readonly outcome: QueryOutcome };

/** What a query has read, as Tempo describes it. */
export const searchMetrics = ({ metrics }: QueryOutcome): object => ({
  inspectedTraces: metrics.inspectedTraces,
  inspectedBytes: String(metrics.inspectedBytes),
  inspectedSpans: String(metrics.inspectedSpans),
  totalBlocks: metrics.inspectedFiles,
  completedJobs: 1,
  totalJobs: 1,
  ...(metrics.matchedTraces !== undefined && { matchedTraces: metrics.matchedTraces }),
});
