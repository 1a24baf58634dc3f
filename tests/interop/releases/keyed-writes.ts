// A table of a user, whose writes have idempotency keys that have to survive an upgrade.
import { connectFlight, type FlightMessage, withCallHeaders } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';
import type { Ports } from './server.ts';

async function* write(round: string): AsyncGenerator<FlightMessage> {
  const request = { requested_durability: 'disk', idempotency_key: `key-${round}` };
  yield { descriptor: { path: ['orders'] }, appMetadata: Buffer.from(JSON.stringify(request)) };
  yield { batch: new Table({ round: vectorFromArray([round], new Utf8()) }).batches[0]! };
}

/**
 * Writes one row under a key for each round. The round `recreate` drops the table and creates it again instead.
 * Returns the rounds that the tenant has in that table and in each signal.
 */
export async function writeOrders(
  ports: Ports,
  tenant: string,
  ...rounds: string[]
): Promise<Record<string, string[]>> {
  const flight = withCallHeaders(connectFlight(`grpc://127.0.0.1:${ports.flight}`), { 'x-scope-orgid': tenant });
  const sql = createFlightSqlClient(flight);
  async function column(query: string): Promise<string[]> {
    const values: string[] = [];
    for await (const batch of await sql.query(`${query} ORDER BY 1`)) values.push(...batch.getChildAt(0)!);
    return values;
  }
  try {
    await sql.update('CREATE TABLE IF NOT EXISTS orders (round VARCHAR)');
    for (const round of rounds) {
      if (round === 'recreate') {
        await sql.update('DROP TABLE orders');
        await sql.update('CREATE TABLE orders (round VARCHAR)');
      } else await Array.fromAsync(flight.doExchange(write(round)));
    }
    return {
      orders: await column('SELECT round FROM orders'),
      traces: await column('SELECT "span.http.route" FROM traces'),
      logs: await column('SELECT body FROM logs'),
      metrics: await column('SELECT name FROM metrics_gauge'),
    };
  } finally {
    await flight.close();
  }
}
