// The routes of dashboards, with the requests, responses and errors of Grafana's API: docs/explore/dashboards.md.

import type { Access } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import { type DashboardLibrary, type DashboardStore, type DocumentStore, dashboardLimits } from '@signaldb/protocol';
import { InputError } from '@signaldb/runtime';
import type { FastifyInstance, FastifyReply, FastifyRequest, HTTPMethods } from 'fastify';
import { readRawBodies } from '../http/forms.ts';
import { type HttpServerOptions, reportError } from '../http/http-server.ts';
import { httpError } from '../http/http-status.ts';
import { accountOf, queryOf, singleTenant } from '../http/request.ts';
import { permit } from '../http/route-access.ts';
import type { Call } from './call.ts';
import type * as handlers from './handlers.ts';

export interface DashboardsApiOptions extends Pick<HttpServerOptions, 'onError' | 'requests'> {
  readonly access: Access;
  readonly store: DashboardStore;
  readonly library: DashboardLibrary;
  readonly documents: DocumentStore;
}

const routes: readonly (readonly [HTTPMethods, string, keyof typeof handlers])[] = [
  ['GET', '/api/dashboards', 'list'],
  ['POST', '/api/dashboards', 'load'],
  ['POST', '/api/dashboards/db', 'save'],
  ['POST', '/api/dashboards/import', 'importShared'],
  ['GET', '/api/dashboards/search', 'search'],
  ['GET', '/api/dashboards/tags', 'listTags'],
  ['GET', '/api/dashboards/uid/:uid', 'get'],
  ['DELETE', '/api/dashboards/uid/:uid', 'remove'],
  ['GET', '/api/dashboards/uid/:uid/versions', 'listVersions'],
  ['GET', '/api/dashboards/uid/:uid/versions/:version', 'getVersion'],
  ['POST', '/api/dashboards/uid/:uid/restore', 'restoreVersion'],
  ['PATCH', '/api/dashboards/uid/:uid/trash', 'restoreDeleted'],
  ['DELETE', '/api/dashboards/uid/:uid/trash', 'purge'],
  ['GET', '/api/folders', 'listFolders'],
  ['POST', '/api/folders', 'createFolder'],
  ['GET', '/api/folders/id/:id', 'getFolder'],
  ['GET', '/api/folders/:uid', 'getFolder'],
  ['PUT', '/api/folders/:uid', 'renameFolder'],
  ['DELETE', '/api/folders/:uid', 'removeFolder'],
  ['POST', '/api/folders/:uid/move', 'moveFolder'],
  ['GET', '/api/annotations', 'findAnnotations'],
  ['POST', '/api/annotations', 'addAnnotation'],
  ['POST', '/api/annotations/graphite', 'addGraphiteAnnotation'],
  ['GET', '/api/annotations/:id', 'getAnnotation'],
  ['PUT', '/api/annotations/:id', 'changeAnnotation'],
  ['PATCH', '/api/annotations/:id', 'changeAnnotation'],
  ['DELETE', '/api/annotations/:id', 'removeAnnotation'],
  ['GET', '/api/owners', 'listOwners'],
  ['GET', '/api/searches', 'listSearches'],
  ['PUT', '/api/searches/:uid', 'saveSearch'],
  ['DELETE', '/api/searches/:uid', 'removeSearch'],
  ['GET', '/api/health', 'health'],
  ['GET', '/api/frontend/settings', 'settings'],
];

/** Grafana's names of errors, by their HTTP status. */
const errorNames: Readonly<Record<number, string>> = { 404: 'not-found', 412: 'version-mismatch' };

const callOf = (
  request: FastifyRequest,
  reply: FastifyReply,
  { store, library, documents, access }: DashboardsApiOptions,
): Call => ({
  ...{ reply, store, library, documents, tenant: singleTenant(request), query: queryOf(request) },
  account: accountOf(request),
  teams: access.teams(),
  author: accountOf(request).name.slice(0, 255),
  params: request.params as Call['params'],
  body: (request.body as Buffer | undefined) ?? Buffer.alloc(0),
});

function failureOf(error: unknown): { status: number; message: string } {
  if (error instanceof InputError)
    return { status: 400, message: `${error.line ? `line ${error.line}:` : 'the dashboard'} ${error.message}` };
  if ((error as { statusCode?: number }).statusCode === 413)
    return { status: 413, message: `the dashboard has more than ${dashboardLimits.jsonBytes} bytes; split it` };
  if (error instanceof GrpcError && error.code === Status.FAILED_PRECONDITION)
    return { status: 400, message: error.details };
  if (error instanceof GrpcError && error.code === Status.NOT_FOUND) return { status: 404, message: error.details };
  if (error instanceof GrpcError && error.code === Status.ABORTED) return { status: 412, message: error.details };
  if (error instanceof GrpcError && error.code === Status.UNIMPLEMENTED)
    return {
      status: 503,
      message: 'the control plane has an earlier version without this feature; finish the upgrade',
    };
  return httpError(error);
}

export async function addDashboardsApi(app: FastifyInstance, options: DashboardsApiOptions): Promise<void> {
  await app.register(async (api) => {
    readRawBodies(api, 'buffer', dashboardLimits.jsonBytes);
    api.setErrorHandler((error, _, reply) => {
      const { status, message } = failureOf(error);
      reportError(options, reply, error, { status, message });
      return reply.code(status).send({ message, status: errorNames[status] });
    });
    for (const [method, url, name] of routes)
      api.route({
        method,
        url,
        ...permit(method === 'GET' ? 'reader' : 'editor', 'shared'),
        handler: async (request: FastifyRequest, reply: FastifyReply) =>
          (await import('./handlers.ts'))[name](callOf(request, reply.header('cache-control', 'no-store'), options)),
      });
  });
}
