import { GrpcError, Status } from '@signaldb/grpc';

const statuses: Readonly<Record<number, number>> = {
  [Status.INVALID_ARGUMENT]: 400,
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
export function httpError(error: unknown): { readonly status: number; readonly message: string } {
  if (error instanceof GrpcError) return { status: statuses[error.code] ?? 500, message: error.details };
  const { statusCode, message } = error as { statusCode?: number; message?: string };
  // Errors of the HTTP framework, such as a malformed URL or an unknown content type.
  if (statusCode && statusCode < 500) return { status: statusCode, message: message ?? 'bad request' };
  return { status: 500, message: 'internal error; the log has more' };
}
