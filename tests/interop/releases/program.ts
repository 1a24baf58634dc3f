// A user's program that works with the libraries of every release. It is copied into a release and runs there:
// `program.ts FLIGHT_PORT TENANT ROUND…` writes one row under a key for each round, and prints what the tenant has.
import { connectFlight, type FlightMessage, withCallHeaders } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';

const [port, tenant, ...rounds] = process.argv.slice(2);
const flight = withCallHeaders(connectFlight(`grpc://127.0.0.1:${port}`), { 'x-scope-orgid': tenant! });
const sql = createFlightSqlClient(flight);

async function* write(round: string): AsyncGenerator<FlightMessage> {
  const request = { requested_durability: 'disk', idempotency_key: `key-${round}` };
  yield { descriptor: { path: ['orders'] }, appMetadata: Buffer.from(JSON.stringify(request)) };
  yield { batch: new Table({ round: vectorFromArray([round], new Utf8()) }).batches[0]! };
}

async function column(query: string): Promise<string[]> {
  const values: string[] = [];
  for await (const batch of await sql.query(`${query} ORDER BY 1`)) values.push(...batch.getChildAt(0)!);
  return values;
}

await sql.update('CREATE TABLE IF NOT EXISTS orders (round VARCHAR)');
for (const round of rounds) {
  if (round === 'recreate') {
    await sql.update('DROP TABLE orders');
    await sql.update('CREATE TABLE orders (round VARCHAR)');
  } else for await (const _acknowledgement of flight.doExchange(write(round)));
}
console.log(
  JSON.stringify({
    orders: await column('SELECT round FROM orders'),
    traces: await column('SELECT "span.http.route" FROM traces'),
    logs: await column('SELECT body FROM logs'),
    metrics: await column('SELECT name FROM metrics_gauge'),
  }),
);
await flight.close();
