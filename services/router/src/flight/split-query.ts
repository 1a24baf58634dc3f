import { accountOf, selectorsOf } from '@signaldb/access';
import { type CallContext, REUSE_CONNECTION_LOCATION } from '@signaldb/flight';
import type { QueryPlan, SqlStatement } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import { planStatement, schemaOfText } from '@signaldb/protocol';
import { runAction } from '../querier-pool.ts';
import { sealedEndpoint, type TenantFlights } from './client-tickets.ts';

const unplanned: ReadonlySet<number> = new Set([Status.INVALID_ARGUMENT, Status.NOT_FOUND, Status.UNIMPLEMENTED]);

/**
 * Divides a large result among the queriers. Each part is an endpoint with two locations: a querier, and the connection
 * that the client already has, for clients that can't reach the querier. Any other querier can serve the part too.
 * Undefined if the result is small or can't be divided.
 */
export async function splitQuery(
  flights: TenantFlights,
  { sql, parameters, id }: SqlStatement,
  context: CallContext,
): Promise<QueryPlan | undefined> {
  const { tenant, source, directEndpoints } = flights;
  const { signal } = context;
  const queriers = source.queriers();
  // A part names whole files, so it can't be filtered.
  if (queriers.length < 2 || parameters || selectorsOf(accountOf(context), tenant)) return undefined;
  const request = { tenant, sql, sharesMax: queriers.length };
  const [found] = await runAction(source, planStatement, request, { signal }).catch((error) => {
    // If planning fails, the statement is described next, which reports the error. During an upgrade, a querier of the
    // previous version doesn't know this action.
    if (error instanceof GrpcError && unplanned.has(error.code)) return [];
    throw error;
  });
  if (!found?.schema || found.shares.length === 0) return undefined;
  const { shares, schema, ...totals } = found;
  const endpoints = shares.map((share, i) => {
    const location = clientLocation(queriers[i % queriers.length]!.location);
    const locations = directEndpoints && location ? [location, REUSE_CONNECTION_LOCATION] : [];
    return sealedEndpoint({ ...share, queryId: id }, flights, context, locations);
  });
  return { ...totals, schema: schemaOfText(schema), endpoints, ordered: false };
}

/** The location as all clients understand it. Undefined for a querier in this process. */
function clientLocation(location: string): string | undefined {
  if (location.startsWith('grpc://')) return `grpc+tcp://${location.slice('grpc://'.length)}`;
  return location.startsWith('grpc') ? location : undefined;
}
