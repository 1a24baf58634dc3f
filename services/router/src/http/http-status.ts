import { GrpcError, Status } from '@signaldb/grpc';
import { busyHeader } from '@signaldb/protocol';
import { queryHttpStatus, toGrpcError } from '@signaldb/query-kit/statuses';
import { parameterBytesMax } from './forms.ts';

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

/** What the APIs below these paths blame on the client, beside the statuses above. */
const statusesByPath: Readonly<Record<string, Readonly<Record<number, number>>>> = {
  '/api/sql': {
    [Status.NOT_FOUND]: 400,
    [Status.FAILED_PRECONDITION]: 400,
    [Status.ALREADY_EXISTS]: 409,
    [Status.ABORTED]: 409,
  },
  '/api/receivers': { [Status.NOT_FOUND]: 404 },
  '/api/silences': { [Status.NOT_FOUND]: 404 },
  '/api/v2/silence': { [Status.NOT_FOUND]: 404 },
  '/api/pipeline': { [Status.NOT_FOUND]: 404, [Status.FAILED_PRECONDITION]: 409, [Status.ABORTED]: 409 },
};

/**
 * Converts an error of the endpoint at `path` to an HTTP response. An error that isn't a GrpcError or a QueryError is a
 * fault in the program, and clients don't see its message.
 */
export function httpError(thrown: unknown, path = ''): { status: number; message: string } {
  const error = toGrpcError(thrown);
  if (error instanceof GrpcError) {
    const own = Object.entries(statusesByPath).find(([prefix]) => path.startsWith(prefix))?.[1][error.code];
    const api = (['loki', 'prometheus'] as const).find((name) => path.startsWith(`/${name}`)) ?? 'tempo';
    // A busy server is no fault of the query.
    const ofQuery = error.metadata?.has(busyHeader) ? undefined : queryHttpStatus(api, error.code);
    return { status: own ?? ofQuery ?? statuses[error.code] ?? 500, message: error.details };
  }
  const { statusCode, message } = error as { statusCode?: number; message?: string };
  if (statusCode === 413 && /^\/(loki|prometheus)\/api\/v1(?!\/rules)/.test(path))
    return { status: 413, message: `the form is larger than ${parameterBytesMax} bytes; send a shorter query` };
  // Errors of the HTTP framework, such as a malformed URL or an unknown content type.
  if (statusCode && statusCode < 500) return { status: statusCode, message: message ?? 'bad request' };
  return { status: 500, message: 'internal error; the log has more' };
}
