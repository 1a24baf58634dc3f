// What a ticket of DoGet asks a querier for.
import { z } from 'zod';
import { type Content, fields, requestMessage, variants } from '../message.ts';
import { count, nanoseconds, tenantName, text } from '../values.ts';

/** Routers seal tickets and actions for queriers with the cluster's key of this purpose. A querier accepts nothing else. */
export const ticketKeyPurpose = 'querier tickets';

const times = { start: nanoseconds.optional(), end: nanoseconds.optional() };

/** An SQL statement. */
export const statement = {
  tenant: tenantName,
  sql: z.string(),
  /** Rows of bound parameters: see `rowsText`. */
  parameters: z.string().optional(),
  /** Identifies the query, so that it can be cancelled. */
  queryId: text.max(200).optional(),
};

const share = fields({
  ...statement,
  ...times,
  /** The one table that the statement reads, as it was when the statement was planned. */
  table: z.string(),
  columns: z.array(
    fields({
      name: z.string(),
      fieldId: z.number().optional(),
      type: z.string(),
      /** Iceberg's type of a column with fields in it. */
      nested: z.unknown().optional(),
      shown: z.object({ type: z.string(), expression: z.string() }).optional(),
    }),
  ),
  files: z.array(
    fields({
      source: z.discriminatedUnion('kind', [
        z.object({ kind: z.literal('object'), uri: z.string() }),
        z.object({ kind: z.literal('hot'), name: z.string(), path: z.string(), location: z.string() }),
      ]),
      rows: z.number(),
      bytes: z.number(),
    }),
  ),
});

/** One of several tickets that together answer a statement. */
export const shareTicket = variants({ share });

/** A router's settings limit what a client may ask for; a querier does what the ticket says. */
const limit = z.number().int().positive();

/** Times are in nanoseconds since 1970. */
export const ticketMessage = requestMessage(
  'ticket',
  variants({
    /** The rows of a query. */
    sql: fields(statement),
    /** The rows that a query finds in some files of its table. */
    share,
    /** The rows that a statement would write, after a message that says where: see `write-plan.ts`. It may have several rows of parameters. */
    write: fields(statement),
    trace: fields({
      tenant: tenantName,
      traceId: z.string().regex(/^[0-9a-fA-F]{1,32}$/, 'must be 1 to 32 hexadecimal digits'),
      ...times,
      /** The most memory that the rows may take, in bytes. Of a larger trace, the answer has only the first spans. */
      bytesMax: limit.optional(),
    }),
    search: fields({
      tenant: tenantName,
      /** TraceQL, or tags with texts that their values contain. */
      q: z.string().optional(),
      tags: z.record(z.string(), z.string()).optional(),
      ...times,
      /** The greatest number of traces. */
      limit,
      /** The greatest number of spans for each trace. */
      spss: limit,
      minDurationNs: nanoseconds.optional(),
      maxDurationNs: nanoseconds.optional(),
    }),
    /** The series of a TraceQL metrics query. */
    metrics: fields({
      tenant: tenantName,
      /** Tenants whose spans are measured together with those of `tenant`. */
      otherTenants: z.array(tenantName).optional(),
      q: z.string(),
      start: nanoseconds,
      end: nanoseconds,
      /** Nanoseconds between samples. Absent: one sample for all of the time. */
      step: nanoseconds.optional(),
      /** A query with more series is refused. */
      limit,
      /** The most exemplars of a series. */
      exemplars: count,
    }),
    tags: fields({
      tenant: tenantName,
      scope: z
        .enum(['resource', 'span', 'scope', 'instrumentation', 'event', 'link', 'intrinsic', '', 'none'])
        .optional(),
      q: z.string().optional(),
      ...times,
      limit,
    }),
    tag_values: fields({
      tenant: tenantName,
      tag: text,
      q: z.string().optional(),
      ...times,
      limit,
    }),
  }),
);
export type Ticket = Content<typeof ticketMessage>;
export type TicketOf<K extends Ticket['kind']> = Extract<Ticket, { kind: K }>;
