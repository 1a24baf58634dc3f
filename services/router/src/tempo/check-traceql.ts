import { ParseError } from '@signaldb/query-kit/errors';
import { reject } from '../http/params.ts';

/**
 * Parses a query, so that an invalid one is refused before a querier is asked.
 * @throws GrpcError INVALID_ARGUMENT with the position
 */
export function checkTraceQL<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof ParseError) reject(`invalid TraceQL query: ${error.message}`);
    throw error;
  }
}
