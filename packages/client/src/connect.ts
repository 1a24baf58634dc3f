import { basicAuthorization, connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';
import { tenantHeader } from '@signaldb/protocol/client';
import type { ConnectOptions, SignaldbClient } from './client.ts';
import { createQuery, execute } from './query.ts';
import { type Rows, rowConverter } from './rows/row-converter.ts';
import { createTables } from './tables.ts';
import { TableWriteStream } from './write/write-stream.ts';

/** How often a server is asked whether it is still there, while calls are running. */
const keepAliveMs = 10_000;

/**
 * Creates a client for the address of SignalDB's port for Arrow Flight: `grpc://localhost:8082`, or `grpc+tls://…` if it
 * has TLS. Throws a TypeError for an invalid address.
 */
export function connect(address: string, options: ConnectOptions = {}): SignaldbClient {
  const { tls } = options;
  const flight = connectFlight(address, { headers: headersOf(options), keepAliveMs, ...(tls && { tls }) });
  const sql = createFlightSqlClient(flight);
  const tables = createTables(flight);
  const streams = new Set<{ close(): Promise<void> }>();
  let closed: Promise<void> | undefined;

  async function close(): Promise<void> {
    const endings = await Promise.allSettled([...streams].map((stream) => stream.close()));
    await flight.close();
    for (const ending of endings) if (ending.status === 'rejected') throw ending.reason;
  }

  const client: SignaldbClient = {
    tables,
    query: (text, parameters = [], limits = {}) => createQuery(sql, text, parameters, limits),
    execute: (text, parameters = [], limits = {}) => execute(sql, text, parameters, limits),
    writeStream(table, settings = {}) {
      if (closed) throw new GrpcError(Status.FAILED_PRECONDITION, 'the client is closed');
      const { convert, forget: onFailed } = rowConverter(tables, table);
      const stream = new TableWriteStream<Rows<object>>(flight, {
        ...settings,
        table,
        convert,
        onFailed,
        onClose: () => streams.delete(stream),
      });
      streams.add(stream);
      return stream;
    },
    close: () => {
      closed ??= close();
      return closed;
    },
    [Symbol.asyncDispose]: () => client.close(),
  };
  return client;
}

function headersOf({ token, user, password, tenant }: ConnectOptions): Record<string, string> {
  return {
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(user !== undefined && { authorization: basicAuthorization(user, password ?? '') }),
    ...(tenant !== undefined && { [tenantHeader]: tenant }),
  };
}
