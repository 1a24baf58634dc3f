import type { CallOptions, FetchOptions, FlightClient, FlightInfo, FlightMessage } from '@signaldb/flight';
import { fetchFlight, remainingOptions } from '@signaldb/flight';
import { type RecordBatch, Schema } from 'apache-arrow';
import type { QueryStream } from './client.ts';

/** Settings for fetching the endpoints of results. */
export type FetchSettings = Pick<FetchOptions, 'connect' | 'parallel' | 'bufferBytesMax'>;

/**
 * Runs a command with GetFlightInfo. Its rows are fetched when they are read. If the info has no schema, it is taken from
 * the first rows.
 */
export async function runQuery(
  client: FlightClient,
  settings: FetchSettings,
  command: Uint8Array,
  options: CallOptions = {},
): Promise<QueryStream> {
  const remaining = remainingOptions(options);
  const info = await client.getFlightInfo({ command }, remaining());
  const messages = fetchFlight(client, info, fetchOptions(settings, remaining()));
  if (!info.schema) return readQuery(messages, () => info);
  return Object.assign(batchesOf(messages), { schema: info.schema, info });
}

/**
 * Reads up to the schema. A statement that isn't a query has neither a schema nor rows, so its result has no columns.
 */
export async function readQuery(messages: AsyncIterable<FlightMessage>, info: () => FlightInfo): Promise<QueryStream> {
  const iterator = messages[Symbol.asyncIterator]();
  // Iterating over `messages` again would run the statement again.
  const rest = { [Symbol.asyncIterator]: () => iterator };
  for (;;) {
    const { done, value } = await iterator.next();
    if (done) return Object.assign(batchesOf(rest), { schema: new Schema([]), info: info() });
    if (!value.schema) continue;
    return Object.assign(batchesOf(rest), { schema: value.schema, info: info() });
  }
}

/** The options of a call that apply to a whole fetch. */
export function fetchOptions(settings: FetchSettings, { metadata, signal, timeoutMs }: CallOptions): FetchOptions {
  return {
    ...settings,
    ...(metadata && { metadata }),
    ...(signal && { signal }),
    ...(timeoutMs !== undefined && { timeoutMs }),
  };
}

async function* batchesOf(messages: AsyncIterable<FlightMessage>): AsyncGenerator<RecordBatch> {
  for await (const { batch } of messages) if (batch) yield batch;
}
