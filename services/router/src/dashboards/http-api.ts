// The routes of dashboards, with the requests, responses and errors of Grafana's API: docs/explore/dashboards.md.

import { GrpcError, Status } from '@signaldb/grpc';
import { type DashboardStore, dashboardLimits } from '@signaldb/protocol';
import { InputError } from '@signaldb/runtime';
import type { FastifyInstance, FastifyReply, FastifyRequest, HTTPMethods } from 'fastify';
import { readRawBodies } from '../http/forms.ts';
import { type HttpServerOptions, reportError } from '../http/http-server.ts';
import { httpError } from '../http/http-status.ts';
import { permit } from '../http/route-access.ts';

export interface DashboardsApiOptions extends Pick<HttpServerOptions, 'onError' | 'requests'> {
  readonly store: DashboardStore;
}

function failureOf(error: unknown): { status: number; message: string } {
  if (error instanceof InputError)
    return { status: 400, message: `${error.line ? `line ${error.line}:` : 'the dashboard'} ${error.message}` };
  if ((error as { statusCode?: number }).statusCode === 413)
    return { status: 413, message: `the dashboard has more than ${dashboardLimits.jsonBytes} bytes; split it` };
  if (error instanceof GrpcError && error.code === Status.FAILED_PRECONDITION)
    return { status: 400, message: error.details };
  if (error instanceof GrpcError && error.code === Status.UNIMPLEMENTED)
    return { status: 503, message: 'the control plane has an earlier version without dashboards; finish the upgrade' };
  return httpError(error);
}

export async function addDashboardsApi(app: FastifyInstance, options: DashboardsApiOptions): Promise<void> {
  await app.register(async (api) => {
    readRawBodies(api, 'buffer', dashboardLimits.jsonBytes);
    api.setErrorHandler((error, _, reply) => {
      const { status, message } = failureOf(error);
      reportError(options, reply, error, { status, message });
      return reply.code(status).send({ message });
    });
    const route = (method: HTTPMethods, url: string, name: 'list' | 'get' | 'save' | 'load' | 'remove') =>
      api.route({
        method,
        url,
        ...permit(method === 'GET' ? 'reader' : 'dashboard-editor', 'shared'),
        handler: async (request: FastifyRequest, reply: FastifyReply) =>
          (await import('./handlers.ts'))[name](request, reply.header('cache-control', 'no-store'), options.store),
      });
    route('GET', '/api/dashboards', 'list');
    route('POST', '/api/dashboards', 'load');
    route('POST', '/api/dashboards/db', 'save');
    route('GET', '/api/dashboards/uid/:uid', 'get');
    route('DELETE', '/api/dashboards/uid/:uid', 'remove');
  });
}
