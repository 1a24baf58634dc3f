// Tempo's HTTP API, for Grafana and for people who use curl.
import { type Access, challenge } from '@signaldb/access';
import type { RequestMetrics } from '@signaldb/component';
import { GrpcError } from '@signaldb/grpc';
import fastify, { type FastifyInstance, type FastifyRequest } from 'fastify';
import { httpError } from './http-status.ts';
import { addMetrics } from '../tempo/metrics-routes.ts';
import { admitAccounts, type QueryRouteOptions } from './request.ts';
import { addSearch } from '../tempo/search-routes.ts';
import { addOperations, addStatus, type StatusRouteOptions } from './status-routes.ts';
import { addTags } from '../tempo/tag-routes.ts';
import { addTraces } from '../tempo/trace-routes.ts';

export interface HttpApiOptions extends QueryRouteOptions, StatusRouteOptions {
  readonly access: Access;
  /** Called with each request after it was answered. */
  readonly requests: Pick<RequestMetrics, 'answered' | 'failed'>;
  /** Called with internal errors, whose messages clients don't get. */
  readonly onError: (error: unknown, url: string) => void;
}

export function createHttpApi(options: HttpApiOptions): FastifyInstance {
  const app = fastify({ exposeHeadRoutes: true, routerOptions: { maxParamLength: 4096 } });
  app.setErrorHandler((error, request, reply) => {
    const { status, message } = httpError(error);
    if (!(error instanceof GrpcError) && status >= 500) options.onError(error, request.url);
    else if (status >= 500 && status !== 501)
      options.requests.failed({ route: routeOf(request), status: String(status), reason: message });
    if (status === 401) reply.header('www-authenticate', challenge);
    return reply.code(status).type('text/plain; charset=utf-8').send(message);
  });
  app.setNotFoundHandler((request, reply) =>
    reply
      .code(404)
      .type('text/plain; charset=utf-8')
      .send(`there is no ${request.method} ${request.url.split('?')[0]}; docs/traceql.md lists the addresses`),
  );
  app.addHook('onResponse', async (request, reply) =>
    options.requests.answered({
      protocol: 'http',
      route: routeOf(request),
      status: String(reply.statusCode),
      seconds: reply.elapsedTime / 1000,
    }),
  );
  const routes: string[] = [];
  app.addHook('onRoute', ({ method, url }) => void routes.push(`${method} ${url}`));
  admitAccounts(app, options.access);
  addOperations(app, options);
  addTraces(app, options);
  addSearch(app, options);
  addTags(app, options);
  addMetrics(app, options);
  addUnanswered(app);
  addStatus(app, options, routes);
  return app;
}

/** The pattern of the URL. There are only a few of them. */
const routeOf = (request: FastifyRequest) => request.routeOptions.url ?? 'unknown';

// Tempo has this address, so the answer says that it isn't supported, and not that it doesn't exist.
function addUnanswered(app: FastifyInstance): void {
  app.all('/api/overrides', (_, reply) =>
    reply.code(400).type('text/plain; charset=utf-8').send('/api/overrides is not supported yet'),
  );
}
