import type { CallContext, FlightMessage } from '@signaldb/flight';
import { allowPartialHeader, queryOutcome, requireComplete } from '@signaldb/protocol';

/**
 * The answer for a client that called the querier directly: the schema and the rows. Messages for routers are left out,
 * because Arrow's Go library accepts no message without data. An answer that may lack rows is refused here instead.
 * @throws GrpcError UNAVAILABLE
 */
export async function* rowsForClients(
  messages: AsyncIterable<FlightMessage>,
  context: CallContext,
): AsyncGenerator<FlightMessage> {
  const partialAllowed = context.metadata.get(allowPartialHeader) === 'true';
  for await (const { appMetadata, ...message } of messages) {
    if (appMetadata?.length && !partialAllowed) requireComplete(queryOutcome.parse(appMetadata));
    if (message.schema || message.batch) yield message;
  }
}
