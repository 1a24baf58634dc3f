import type { FlightClient } from '@signaldb/flight';
import type { FlightSqlClient } from './client.ts';
import type { FetchSettings } from './fetch-query.ts';
import { SqlClient } from './sql-client.ts';

/**
 * Creates a Flight SQL client on top of a Flight client, which the caller has to close. The endpoints of a result are
 * fetched concurrently and returned in order. `connect` opens clients for other locations (see `fetchFlight`).
 */
export function createFlightSqlClient(client: FlightClient, settings: FetchSettings = {}): FlightSqlClient {
  return new SqlClient(client, settings);
}
