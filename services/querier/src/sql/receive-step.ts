import { encodeIpcStream, type FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type StepQuery, stepQuery } from '@signaldb/protocol';
import type { FirstRuns } from '@signaldb/sql-sandbox';

/** The query of a pipeline's step, with the rows that it reads. */
export interface ReceivedStep extends StepQuery {
  readonly kind: 'step';
  readonly tables: NonNullable<FirstRuns['tables']>;
}

/** Reads the messages that `stepQuery` describes. @throws GrpcError INVALID_ARGUMENT */
export async function receiveStep(messages: AsyncIterable<FlightMessage>): Promise<ReceivedStep> {
  let query: StepQuery | undefined;
  const tables: { name: string; rows: Uint8Array[] }[] = [];
  for await (const { appMetadata = new Uint8Array(), batch } of messages) {
    query ??= stepQuery.parse(appMetadata);
    if (!batch) continue;
    const rows = encodeIpcStream({ schema: batch.schema, batches: [batch] });
    tables.push({ name: Buffer.from(appMetadata).toString(), rows });
  }
  if (!query) throw new GrpcError(Status.INVALID_ARGUMENT, 'the exchange has no query');
  return { ...query, kind: 'step', tables };
}
