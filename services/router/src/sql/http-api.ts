// SQL over HTTP, with the rights and limits of Flight SQL. docs/query/sql.md describes it.

import { Readable } from 'node:stream';
import { selectorsOf } from '@signaldb/access';
import { recordBatchOf } from '@signaldb/flight';
import type { QueryResult } from '@signaldb/flight-sql';
import { GrpcError, Metadata } from '@signaldb/grpc';
import { hasMoreValues } from '@signaldb/protocol';
import { Field, Int64, makeData, Schema } from 'apache-arrow';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { dashboardHeader } from '../audit/record-query.ts';
import { describe, rowsOf, sqlTicket } from '../flight/querier-sql.ts';
import { update } from '../flight/updates.ts';
import type { TenantBackend } from '../flight/writes.ts';
import { readMultipart, readRawBodies } from '../http/forms.ts';
import { httpError } from '../http/http-status.ts';
import { flag, one, reject, shown } from '../http/params.ts';
import { accountOf, clientGone, queryOf, singleTenant, workOf } from '../http/request.ts';
import { permit } from '../http/route-access.ts';
import { type QuerierSource, sourceFor } from '../querier-pool.ts';
import { allowsPartial, partialHeader } from '../query-call.ts';
import type { Chunks, formats } from './result-formats.ts';

type SqlApiOptions = Omit<TenantBackend, 'tenant'>;

/** The size limit of a request. */
const bodyBytesMax = 4 << 20;
const jsonValuesMax = 10_000;
/** A response of up to this size is sent only when it is whole, so that an error gets its own status. */
const heldBytesMax = 1 << 20;

/** Adds `POST /api/sql` and `POST /api/sql/describe`. */
export function addSqlApi(app: FastifyInstance, options: SqlApiOptions): void {
  void app.register(async (api) => {
    readRawBodies(api, 'string', bodyBytesMax);
    readMultipart(api);
    api.post('/api/sql', permit('reader', 'filtered'), (request, reply) => respond(options, request, reply));
    api.post('/api/sql/describe', permit('reader', 'filtered'), async (request, reply) => {
      const tenant = singleTenant(request);
      const isQuery = await reads(
        sourceFor(options.source, accountOf(request)),
        tenant,
        statementOf(request),
        clientGone(reply),
      );
      return { writes: !isQuery };
    });
  });
}

/** Statements that begin like this aren't described before they run, because running them reports the same errors. */
const queryStart = /^from\s/i;
const writeStart = /^(insert|update|delete|merge|truncate|create|alter|drop)\s/i;

/** Whether a statement is a query. A querier's parser decides, unless it begins with SELECT. */
const reads = async (source: QuerierSource, tenant: string, sql: string, signal: AbortSignal): Promise<boolean> =>
  /^select\s/i.test(sql) || Boolean((await describe(source, tenant, sql, signal)).schema);

async function respond(options: SqlApiOptions, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const { mediaType, write } = formatOf(request, (await import('./result-formats.ts')).formats);
  const isRaw = flag(queryOf(request), 'raw');
  const marker = one(queryOf(request), 'errorMarker');
  const lateError = marker ? (error: unknown) => marker + httpError(error, '/api/sql').message : undefined;
  const chunks = write(await run(options, request, reply), { isRaw });
  const held: Uint8Array[] = [];
  let isWhole = false;
  for (let bytes = 0; bytes < heldBytesMax && !isWhole;) {
    const { value = '', done = false } = await chunks.next();
    held.push(typeof value === 'string' ? Buffer.from(value) : value);
    bytes += held.at(-1)!.length;
    isWhole = done;
  }
  reply.type(mediaType.includes('/vnd.') ? mediaType : `${mediaType}; charset=utf-8`);
  reply.header('x-content-type-options', 'nosniff');
  const first = Buffer.concat(held);
  return reply.send(isWhole ? first : workOf(reply).stream(following(first, chunks, lateError)));
}

/** If the rest fails and the client expects no error there, the connection is cut, so it can't take a part for the whole. */
async function* following(first: Uint8Array, rest: Chunks, lateError?: (error: unknown) => string): Chunks {
  try {
    yield first;
    yield* rest;
  } catch (error) {
    if (!lateError || !(error instanceof GrpcError)) throw error;
    yield lateError(error);
  } finally {
    await rest.return(undefined);
  }
}

function formatOf(request: FastifyRequest, known: typeof formats): (typeof formats)[keyof typeof formats] {
  const name = one(queryOf(request), 'format');
  if (name === undefined)
    return Object.values(known).find(({ mediaType }) => request.headers.accept?.includes(mediaType)) ?? known.json;
  if (!Object.hasOwn(known, name)) reject(`invalid format ${shown(name)}: one of ${Object.keys(known).join(', ')}`);
  return known[name as keyof typeof formats];
}

/** The body is the statement, or JSON or a form with `sql` or `query`. curl calls every body a form by default. */
function statementOf({ body }: FastifyRequest): string {
  const text = typeof body === 'string' ? body.trim() : '';
  let fields: { readonly sql?: unknown; readonly query?: unknown } = { sql: text };
  if (body instanceof URLSearchParams) fields = Object.fromEntries(body);
  else if (/^(sql|query)=/.test(text)) fields = Object.fromEntries(new URLSearchParams(text));
  else if (text.startsWith('{')) {
    if (hasMoreValues(Buffer.from(text), jsonValuesMax))
      reject(`the JSON in the body has more than ${jsonValuesMax} values; expected {"sql": "SELECT 1"}`);
    try {
      fields = JSON.parse(text);
    } catch (error) {
      reject(`invalid JSON in the body: ${(error as Error).message}`);
    }
  }
  const sql = fields.sql ?? fields.query;
  if (typeof sql === 'string' && sql !== '') return sql;
  return reject('the request has no statement: send it as the body, or as JSON such as {"sql": "SELECT 1"}');
}

async function run(options: SqlApiOptions, request: FastifyRequest, reply: FastifyReply): Promise<QueryResult> {
  const signal = clientGone(reply);
  const onPartial = (reasons: readonly string[]) => void reply.header(...partialHeader(reasons));
  const source = sourceFor(options.source, accountOf(request), one(request.headers, dashboardHeader));
  const header = (name: string) => one(request.headers, name);
  const tenant = singleTenant(request);
  const sql = statementOf(request);
  // The description tells an account with selectors why it can't write.
  const isWrite = writeStart.test(sql) && !selectorsOf(accountOf(request), tenant);
  if (queryStart.test(sql) || (!isWrite && (await reads(source, tenant, sql, signal))))
    return rowsOf(source, sqlTicket(tenant, { sql }), { signal, allowPartial: allowsPartial(header), onPartial });
  const metadata = new Metadata();
  for (const name in request.headers) if (name.startsWith('x-signaldb-')) metadata.set(name, header(name) ?? '');
  return countOf(await update({ ...options, source, tenant }, accountOf(request), { sql }, { metadata, signal }));
}

/** The result of a statement that writes. */
function countOf(rows: number): QueryResult {
  const type = new Int64();
  const schema = new Schema([new Field('count', type)]);
  const column = makeData({ type, length: 1, data: BigInt64Array.of(BigInt(rows)) });
  return { schema, batches: Readable.from([recordBatchOf(schema, [column], 1)]) };
}
