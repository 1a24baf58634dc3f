// Tempo's HTTP API, for Grafana and for people who use curl.
import type { FastifyInstance } from 'fastify';
import type { QueryRouteOptions } from '../http/request.ts';
import { addMetrics } from './metrics-routes.ts';
import { addSearch } from './search-routes.ts';
import { addOperations, addStatus, type StatusRouteOptions } from './status-routes.ts';
import { addTags } from './tag-routes.ts';
import { addTraces } from './trace-routes.ts';

export function addTempoApi(app: FastifyInstance, options: QueryRouteOptions & StatusRouteOptions): void {
  const routes: string[] = [];
  app.addHook('onRoute', ({ method, url }) => void routes.push(`${method} ${url}`));
  addOperations(app, options);
  addTraces(app, options);
  addSearch(app, options);
  addTags(app, options);
  addMetrics(app, options);
  addUnanswered(app);
  addStatus(app, options, routes);
}

// Tempo has this address, so the answer says that it isn't supported, and not that it doesn't exist.
function addUnanswered(app: FastifyInstance): void {
  app.all('/api/overrides', (_, reply) =>
    reply.code(400).type('text/plain; charset=utf-8').send('/api/overrides is not supported yet'),
  );
}
