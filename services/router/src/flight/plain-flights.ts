// Arrow Flight without Flight SQL: a path names a table, a text command is a query, and a ticket is one of a querier.

import { isUtf8 } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import {
  type CallContext,
  type FlightDescriptor,
  type FlightEndpoint,
  type FlightInfo,
  type FlightService,
  fittingBatches,
  recordBatchOf,
} from '@signaldb/flight';
import type { QueryPlan } from '@signaldb/flight-sql';
import { Field, Schema } from 'apache-arrow';
import { reject } from '../http/params.ts';
import { announcedSchema } from './announced-schema.ts';
import { tableInPath } from './call-tenant.ts';
import { fetchOptions, openTicket, sealedEndpoint, sourceOf, type TenantFlights } from './client-tickets.ts';
import { describe, rowsOf, sqlTicket, tables } from './querier-sql.ts';
import { splitQuery } from './split-query.ts';
import { tableFilter } from './table-filter.ts';
import { wholeTableOf } from './whole-table.ts';

const queryId = () => randomBytes(12).toString('hex');

/** The flights of one tenant. */
export function plainFlights(flights: TenantFlights): Partial<FlightService> {
  const { tenant, seal } = flights;
  const wholeTable = (name: string, announcement: string | undefined, context: CallContext): FlightEndpoint => {
    const ticket = sqlTicket(tenant, { sql: tableQuery(name), id: queryId(), ...(announcement && { announcement }) });
    return sealedEndpoint(ticket, flights, context);
  };
  /** The metadata of a table. Undefined if it doesn't exist. */
  const tableOf = async (name: string, context: CallContext) =>
    (await tables(sourceOf(flights, context), tenant, context.signal, name)).find((table) => table.name === name);

  const planned = async (descriptor: FlightDescriptor, context: CallContext): Promise<QueryPlan> => {
    const sql = statementOf(descriptor);
    const id = queryId();
    const name = descriptor.path ? tableInPath(descriptor.path) : wholeTableOf(sql);
    const whole = async (): Promise<QueryPlan> => {
      // The columns come from a description of the query, because rows that arrived a moment ago may have added some.
      const { schema, ...described } = await queryOf(sql, context);
      return { schema, endpoints: [sealedEndpoint(sqlTicket(tenant, { sql, id, ...described }), flights, context)] };
    };
    const [table, found] = await Promise.all([
      name === undefined ? undefined : tableOf(name, context),
      splitQuery(flights, { sql, id }, context).then((split) => split ?? whole()),
    ]);
    const totals = table && { totalRecords: table.rows, totalBytes: table.bytes };
    return { ...totals, ...found, ...(found.schema && { schema: announcedSchema(name, found.schema) }) };
  };
  const queryOf = async (sql: string, context: CallContext) => {
    const { schema, announcement } = await describe(sourceOf(flights, context), tenant, sql, context.signal);
    if (!schema) reject('the statement returns no rows; to change data, send it with Flight SQL');
    return { schema, ...(announcement && { announcement }) };
  };
  const getFlightInfo = async (descriptor: FlightDescriptor, context: CallContext): Promise<FlightInfo> => ({
    totalRecords: -1,
    totalBytes: -1,
    ordered: true,
    ...(await planned(descriptor, context)),
    descriptor,
  });
  return {
    getFlightInfo,
    pollFlightInfo: async (descriptor, context) => ({ info: await getFlightInfo(descriptor, context), progress: 1 }),
    async getSchema(descriptor, context) {
      const sql = statementOf(descriptor);
      return announcedSchema(wholeTableOf(sql), (await queryOf(sql, context)).schema);
    },
    async *listFlights(criteria, context) {
      const wanted = tableFilter(criteria);
      for (const { name, columns, rows, bytes, announcement } of await tables(
        sourceOf(flights, context),
        tenant,
        context.signal,
      )) {
        if (!wanted(name)) continue;
        yield {
          schema: announcedSchema(name, rowSchema(columns)),
          descriptor: { path: [name] },
          endpoints: [wholeTable(name, announcement, context)],
          totalRecords: rows,
          totalBytes: bytes,
          ordered: true,
        };
      }
    },
    async *doGet(bytes, context) {
      const ticket = openTicket(bytes, seal(context), context);
      const rows = await rowsOf(sourceOf(flights, context), ticket, fetchOptions(context));
      const schema = announcedSchema('sql' in ticket ? wholeTableOf(ticket.sql) : undefined, rows.schema);
      yield { schema };
      for await (const given of rows.batches) {
        const whole = schema === rows.schema ? given : recordBatchOf(schema, given.data.children, given.numRows);
        for (const batch of fittingBatches(whole)) yield { batch };
      }
    },
  };
}

function statementOf({ path, command }: FlightDescriptor): string {
  if (path) return tableQuery(tableInPath(path));
  if (!isUtf8(command)) reject('the command isn’t valid UTF-8: send an SQL statement');
  return Buffer.from(command).toString('utf8');
}

/** The columns of a table as they are in its rows: the schema of a result doesn't say which columns can't be null. */
function rowSchema({ fields }: Schema): Schema {
  return new Schema(fields.map(({ name, type, metadata }) => new Field(name, type, true, metadata)));
}

function tableQuery(name: string): string {
  return `SELECT * FROM "${name.replaceAll('"', '""')}"`;
}
