import { GrpcError, Status } from '@signaldb/grpc';
import { busyHeader } from '@signaldb/protocol';
import { type QueryApi, queryHttpStatus, toGrpcError } from '@signaldb/query-kit/statuses';

const statuses: Readonly<Record<number, number>> = {
  [Status.OUT_OF_RANGE]: 400,
  [Status.UNAUTHENTICATED]: 401,
  [Status.PERMISSION_DENIED]: 403,
  // Something that a query needs wasn't found. The status 404 would mean that the trace doesn't exist.
  [Status.NOT_FOUND]: 503,
  [Status.RESOURCE_EXHAUSTED]: 429,
  [Status.CANCELLED]: 499,
  [Status.UNIMPLEMENTED]: 501,
  [Status.UNAVAILABLE]: 503,
  [Status.DEADLINE_EXCEEDED]: 504,
};

/**
 * Converts an error to an HTTP response. An error that isn't a GrpcError is a fault in the program, and clients don't
 * see its message.
 */
export function httpError(thrown: unknown, api: QueryApi = 'tempo'): { status: number; message: string } {
  const error = toGrpcError(thrown);
  if (error instanceof GrpcError) {
    // A busy server is no fault of the query.
    const ofQuery = error.metadata?.has(busyHeader) ? undefined : queryHttpStatus(api, error.code);
    return { status: ofQuery ?? statuses[error.code] ?? 500, message: error.details };
  }
  const { statusCode, message } = error as { statusCode?: number; message?: string };
  // Errors of the HTTP framework, such as a malformed URL or an unknown content type.
  if (statusCode && statusCode < 500) return { status: statusCode, message: message ?? 'bad request' };
  return { status: 500, message: 'internal error; the log has more' };
}
