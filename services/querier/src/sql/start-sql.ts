// A tenant's first SQL query starts DuckDB here and in the tenant's process, which takes many seconds on a busy node. A
// querier that replaces another does that before it is ready, for the tenants whose SQL the other queriers run.
import type { FlightClient } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { Catalog } from '@signaldb/iceberg';
import { callAction, listSqlTenants } from '@signaldb/protocol';
import { createBackoff } from '@signaldb/runtime/async';
import { signalNames, signals } from '@signaldb/tables';
import { Outcome } from '../query/outcome.ts';
import type { SqlService } from './sql-service.ts';

export type OtherQuerier = Pick<FlightClient, 'doAction'>;

/** A network policy may take some seconds to admit a new pod. */
const askMsMax = 5000;

/** The tenants with an SQL process in the first querier that responds, the most recently used first. */
async function sqlTenantsOf(others: readonly OtherQuerier[], stop: AbortSignal): Promise<string[]> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(askMsMax)]);
  const ask = (other: OtherQuerier) =>
    callAction(other, listSqlTenants, {}, { signal }).catch((error: unknown) => {
      if (error instanceof GrpcError && error.code === Status.UNIMPLEMENTED) return [];
      throw error;
    });
  for (const backoff = createBackoff(); !signal.aborted; await backoff.wait(signal)) {
    const found = await Promise.any(others.map(ask)).catch(() => undefined);
    if (found) return found.map(({ tenant }) => tenant);
  }
  return [];
}

/** Runs a small query for each tenant that uses SQL in another querier. */
export async function startSql(
  catalog: Pick<Catalog, 'listTables'>,
  service: Pick<SqlService, 'query'>,
  others: readonly OtherQuerier[],
  signal: AbortSignal,
): Promise<void> {
  for (const tenant of await sqlTenantsOf(others, signal)) {
    // A tenant that has never written has no namespace.
    const names = await catalog.listTables(tenant).catch((): string[] => []);
    const table = signalNames.flatMap((name) => signals[name].tables).find(({ name }) => names.includes(name));
    const sql = table ? `SELECT count(*) FROM ${table.name} WHERE ${table.timeColumn} > ago('5 seconds')` : 'SELECT 1';
    for await (const _ of service.query({ kind: 'sql', tenant, sql }, new Outcome(), signal));
  }
}
