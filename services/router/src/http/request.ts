// What the routes of all HTTP APIs need to know about a request.
import { type Access, type Account, admitRequest, tenantHeader, tenantsOf } from '@signaldb/access';
import { type QueryOutcome, requireComplete } from '@signaldb/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { RouterConfig } from '../config.ts';
import { allowsPartial, partialHeader, partialHeaderText } from '../partial-answers.ts';
import type { QuerierSource } from '../querier-pool.ts';
import { one, type QueryString } from './params.ts';

/** The settings and queriers that the routes of queries use. */
export interface QueryRouteOptions {
  readonly config: RouterConfig;
  readonly source: QuerierSource;
}

const accounts = new WeakMap<FastifyRequest, Account>();

/** Addresses for probes, which send no credentials, and those that the console needs before its user signs in. */
const openAddresses: readonly (string | undefined)[] = [
  '/',
  '/console/:name',
  '/api/session',
  '/ready',
  '/status/version',
  '/-/healthy',
  '/-/ready',
  '/prometheus/-/healthy',
  '/prometheus/-/ready',
];

/**
 * All other addresses need an account. This includes `/api/echo`, with which Grafana tests a data source and its
 * credentials.
 */
export function admitAccounts(app: FastifyInstance, access: Access): void {
  app.addHook('onRequest', async (request) => {
    if (openAddresses.includes(request.routeOptions.url)) return;
    accounts.set(request, await admitRequest(access, request.raw));
  });
}

/** The account that made the request. Only for addresses that need one. */
export const accountOf = (request: FastifyRequest): Account => accounts.get(request)!;

/** The tenants whose data the request reads. */
export const tenants = (request: FastifyRequest): readonly string[] =>
  tenantsOf(accountOf(request), one(request.headers as QueryString, tenantHeader));

/** The parameters in the URL. */
export const queryOf = (request: FastifyRequest): QueryString => request.query as QueryString;

/** Aborts when the client goes away, so that the work behind the request stops. */
export function clientGone(reply: FastifyReply): AbortSignal {
  const controller = new AbortController();
  reply.raw.on('close', () => {
    if (!reply.raw.writableFinished) controller.abort();
  });
  return controller.signal;
}

/**
 * Refuses an answer from which rows may be missing, because clients such as Grafana would show it as complete. If the request
 * allows incomplete answers, it gets the answer with a header that says so.
 * @throws UNAVAILABLE
 */
export function checkComplete(request: FastifyRequest, reply: FastifyReply, outcome: QueryOutcome): void {
  if (outcome.status === 'COMPLETE') return;
  if (!allowsPartial((name) => one(request.headers as QueryString, name))) requireComplete(outcome);
  reply.header(partialHeader, partialHeaderText(outcome));
}
