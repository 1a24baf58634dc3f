import { encodeIpcStream, type FlightMessage } from '@signaldb/flight';
import { type StepQuery, stepQuery } from '@signaldb/protocol';
import type { FirstRuns } from '@signaldb/sql-sandbox';
import { DataType, TimeUnit } from 'apache-arrow';

/** The query of a pipeline's step, with the rows that it reads. */
export interface ReceivedStep extends StepQuery {
  readonly kind: 'step';
  readonly tables: NonNullable<FirstRuns['tables']>;
  /** The columns of these tables that DuckDB takes as TIMESTAMP_NS. */
  readonly nanosecondInputs: readonly string[];
}

/** Reads the messages that `stepQuery` describes: the first one's `app_metadata`, and the others. @throws GrpcError INVALID_ARGUMENT */
export async function receiveStep(first: Uint8Array, messages: AsyncIterable<FlightMessage>): Promise<ReceivedStep> {
  const query = stepQuery.parse(first);
  const tables: { name: string; rows: Uint8Array[] }[] = [];
  const nanosecondInputs: string[] = [];
  for await (const { appMetadata = new Uint8Array(), batch } of messages) {
    if (!batch) continue;
    const rows = encodeIpcStream({ schema: batch.schema, batches: [batch] });
    tables.push({ name: Buffer.from(appMetadata).toString(), rows });
    for (const { name, type } of batch.schema.fields)
      if (DataType.isTimestamp(type) && type.unit === TimeUnit.NANOSECOND && !type.timezone)
        nanosecondInputs.push(name);
  }
  return { ...query, kind: 'step', tables, nanosecondInputs };
}
