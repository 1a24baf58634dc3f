import { GrpcError, Status } from '@signaldb/grpc';
import { QueryError, type QueryErrorCode } from '../errors/index.ts';

/** The HTTP APIs of the query languages. */
type QueryApi = 'tempo' | 'loki' | 'prometheus';

/** A code has one gRPC status in all languages. The HTTP statuses are those that each API's clients expect. */
const statuses: Record<QueryErrorCode, Record<QueryApi | 'grpc', number>> = {
  BAD_QUERY: { grpc: Status.INVALID_ARGUMENT, tempo: 400, loki: 400, prometheus: 400 },
  EXECUTION: { grpc: Status.FAILED_PRECONDITION, tempo: 422, loki: 400, prometheus: 422 },
  LIMIT: { grpc: Status.RESOURCE_EXHAUSTED, tempo: 429, loki: 400, prometheus: 422 },
};

/**
 * Converts a `QueryError`, and returns other errors unchanged. `settings` maps the names of limits to the settings
 * that raise them.
 */
export function toGrpcError(error: unknown, settings: Readonly<Record<string, string>> = {}): unknown {
  if (!(error instanceof QueryError)) return error;
  const setting = error.limit && settings[error.limit];
  const message = setting ? `${error.message}, or raise the setting ${setting}` : error.message;
  return new GrpcError(statuses[error.code].grpc, message, undefined, { cause: error });
}

/** The HTTP status for a gRPC status. Undefined if the status isn't that of a `QueryError`. */
export const queryHttpStatus = (api: QueryApi, grpcStatus: number): number | undefined =>
  Object.values(statuses).find(({ grpc }) => grpc === grpcStatus)?.[api];
