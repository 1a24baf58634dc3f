import { GrpcError, Status } from '@signaldb/grpc';
import { ParseError } from '@signaldb/query-kit/errors';
import { fieldsOfPipeline, type Pipeline } from '@signaldb/traceql';

/** The greatest number of fields in a query. Each is looked up in every row group, while other queries wait. */
const fieldsMax = 500;

/** Parses a query. @throws GrpcError INVALID_ARGUMENT with the position */
export function readQuery<T>(parse: () => T, pipelinesOf: (query: T) => readonly Pipeline[]): T {
  let query: T;
  try {
    query = parse();
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    throw new GrpcError(Status.INVALID_ARGUMENT, `invalid TraceQL query: ${error.message}`);
  }
  // The comparisons of a long list of values share one field object.
  const fields = new Set(pipelinesOf(query).flatMap(fieldsOfPipeline)).size;
  if (fields > fieldsMax)
    throw new GrpcError(
      Status.INVALID_ARGUMENT,
      `the query names ${fields} fields, more than the limit of ${fieldsMax}; use a regular expression instead of many conditions`,
    );
  return query;
}
