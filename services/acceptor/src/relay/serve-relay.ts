import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { AppendResult } from '@signaldb/otlp-rows';
import { type RelayedRequest, relayedRequest, relayResponse } from '@signaldb/protocol';
import type { SignalIntake } from '../intake.ts';
import { Refusal } from '../refusal.ts';

/** Stores a request with metrics in this acceptor's WAL. @throws Refusal */
export const storeRelayed = (intake: SignalIntake, request: RelayedRequest, body: Uint8Array): Promise<AppendResult> =>
  'protocol' in request
    ? intake.otlp({ ...request, signal: 'metrics', body })
    : intake.remoteWrite({ ...request, body });

/** Stores the request that another acceptor has relayed, and returns the response. */
export async function serveRelay(intake: SignalIntake, messages: AsyncIterable<FlightMessage>): Promise<FlightMessage> {
  let request: RelayedRequest | undefined;
  for await (const { appMetadata = new Uint8Array() } of messages) {
    if (request) {
      const outcome = await storeRelayed(intake, request, appMetadata).then((result) => ({ result }), refusalOf);
      return { appMetadata: relayResponse.encode(outcome) };
    }
    request = relayedRequest.parse(appMetadata);
  }
  throw new GrpcError(Status.INVALID_ARGUMENT, 'a relayed request has no body');
}

function refusalOf(error: unknown) {
  if (!(error instanceof Refusal)) throw error;
  return { reason: error.reason, message: error.message, retryAfterMs: error.retryAfterMs };
}
