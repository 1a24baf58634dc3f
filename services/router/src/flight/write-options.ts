import { randomUUID } from 'node:crypto';
import type { CallContext, FlightClient } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type DurabilityLevel, durabilityLevels, idempotencyKeyBytesMax } from '@signaldb/protocol';
import type { AcceptorFor } from './writes.ts';

/** The header with the durability level that the rows have to reach before the call is answered. */
const durabilityHeader = 'x-signaldb-durability';
/**
 * The header with an idempotency key: a write that is repeated under the same key is stored once. docs/durability.md
 * has the limits.
 */
const keyHeader = 'x-signaldb-idempotency-key';
/** Leaves room for the number that is appended for each batch. */
const keyBytesMax = idempotencyKeyBytesMax - '/4294967295'.length;

/** Reads how a call wants its rows to be written. @throws GrpcError INVALID_ARGUMENT */
export function writeOptions({ metadata }: Pick<CallContext, 'metadata'>): {
  readonly durability: DurabilityLevel;
  readonly idempotencyKey: string;
} {
  const given = metadata.get(durabilityHeader) || 'disk';
  const durability = durabilityLevels.find((level) => level === given);
  if (durability === undefined)
    throw invalid(
      `invalid value ${JSON.stringify(given)} of the header ${durabilityHeader}: use one of ${durabilityLevels.join(', ')}`,
    );
  const key = metadata.get(keyHeader) || randomUUID();
  if (Buffer.byteLength(key) > keyBytesMax)
    throw invalid(`the header ${keyHeader} is longer than ${keyBytesMax} bytes`);
  return { durability, idempotencyKey: key };
}

/** The acceptor for a tenant's writes. @throws GrpcError UNAVAILABLE */
export function acceptorOf(acceptorFor: AcceptorFor, tenant: string): FlightClient {
  const acceptor = acceptorFor(tenant);
  if (!acceptor) throw new GrpcError(Status.UNAVAILABLE, 'no acceptor is registered yet; try again in a moment');
  return acceptor;
}

const invalid = (message: string): GrpcError => new GrpcError(Status.INVALID_ARGUMENT, message);
