import { GrpcError, Status } from '@signaldb/grpc';

/**
 * Whether a call failed because nothing listens at the address. A running process that can't be reached, for example in
 * a network partition, causes a timeout instead. gRPC clients mention the system's error only in the message text.
 */
export function refusesConnections(error: unknown): boolean {
  return error instanceof GrpcError && error.code === Status.UNAVAILABLE && error.details.includes('ECONNREFUSED');
}
