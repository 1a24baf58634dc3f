// The audit records of HTTP requests. Every route that isn't for readers counts as a change, so a new one needs no code.
import {
  type Account,
  type AuditDetails,
  type AuditLog,
  clientOf,
  deniedAccountOf,
  outcomeOfResponse,
  sourceOfRequest,
  tenantHeader,
  tenantsOf,
} from '@signaldb/access';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { beginQuery, dashboardHeader, originOf } from '../audit/record-query.ts';
import { paramsOf } from './forms.ts';
import { one } from './params.ts';
import { accountOf, recordedFailures } from './request.ts';
import { accessOf } from './route-access.ts';

const noted = new WeakMap<FastifyRequest, AuditDetails>();
/** The members of responses that name what was changed. */
const namingMembers = ['uid', 'id', 'name', 'namespaces'];

/** Adds to the record of a change what neither its URL nor its response names. */
export const noteChange = (request: FastifyRequest, details: AuditDetails): void => void noted.set(request, details);

/** Call it before routes are added. */
export function recordRequests(app: FastifyInstance, audit: AuditLog): void {
  app.addHook('preSerialization', (request, _reply, payload: Record<string, unknown>, done) => {
    if (isChange(request)) {
      const target = targetOf(request) ?? namingMembers.map((member) => payload[member]?.toString()).find(Boolean);
      const version = typeof payload.version === 'number' ? payload.version : undefined;
      noteChange(request, { target, version, ...noted.get(request) });
    }
    done(null, payload);
  });
  // Unlike `onResponse`, this also runs if the client has left.
  app.addHook('onSend', (request, reply, payload, done) => {
    const account = accountOf(request)?.name ?? noted.get(request)?.account;
    if (account && isChange(request))
      audit.record({
        event: 'change',
        account,
        ...(accountOf(request)?.client ?? clientOf(sourceOfRequest(request.raw))),
        action: `${request.method} ${request.routeOptions.url}`,
        ...outcomeOfResponse(reply.statusCode),
        tenant: tenantIn(request),
        target: targetOf(request),
        ...noted.get(request),
      });
    done(null, payload);
  });
  // For queries that the router itself rejects.
  app.addHook('onError', (request, _reply, error, done) => {
    const account: Account | undefined = accountOf(request);
    if (!account && isChange(request)) noteChange(request, { account: deniedAccountOf(error) });
    const { query, q = query } = paramsOf(request);
    const kind = kindsByPath.find(([path]) => path.test(request.routeOptions.url ?? ''))?.[1];
    if (account && q && kind && !recordedFailures.has(request)) {
      const origin = originOf(account, one(request.headers, dashboardHeader));
      beginQuery(
        { recorder: { audit, slowQueryMs: 0 }, origin, account },
        { kind, tenant: tenantIn(request), q: q[0] },
      )(error);
    }
    done();
  });
}

const kindsByPath = [
  [/^\/loki\//, 'log_search'],
  [/^(\/prometheus)?\/api\/v1\//, 'promql'],
  [/^\/api\/metrics\//, 'metrics'],
  [/^\/api\/(v2\/)?search/, 'search'],
] as const;

const isChange = (request: FastifyRequest): boolean =>
  request.method !== 'GET' && request.method !== 'HEAD' && (accessOf(request).role !== 'reader' || noted.has(request));

const targetOf = ({ params }: FastifyRequest): string | undefined => Object.values(params ?? {}).join('/') || undefined;

/** A rejected header isn't recorded: it may be a token in the wrong field. */
function tenantIn(request: FastifyRequest): string {
  const header = one(request.headers, tenantHeader);
  try {
    return accountOf(request) ? tenantsOf(accountOf(request), header).join('|') : '';
  } catch {
    return '';
  }
}
