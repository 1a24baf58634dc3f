import { GrpcError } from '@signaldb/grpc';

/** How errors of gRPC's client begin. */
const transportWords = /^(No connection established|Connection dropped|Name resolution failed)/;
/** How errors of the Flight client begin. */
const flightWords = /^(The server can't be reached|The connection to the server is lost)/;

/** Describes why a call didn't reach a service. Undefined for errors that the service itself sent. */
export function connectionFailure(error: unknown): string | undefined {
  if (!(error instanceof GrpcError)) return undefined;
  // A service may pass on such an error of its own client. An error that has come over the network has no cause.
  const isOfFlight = 'cause' in error && flightWords.test(error.details);
  if (!isOfFlight && !transportWords.test(error.details)) return undefined;
  return error.details.includes('ECONNREFUSED') ? 'connection refused' : 'no connection';
}
