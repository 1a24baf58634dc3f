// Tempo's HTTP API, for Grafana and for people who use curl.

import type { FastifyInstance } from 'fastify';
import { sendText } from '../http/responses.ts';
import { permit } from '../http/route-access.ts';
import type { QueryRouteOptions } from '../query-call.ts';
import { addQueries } from './query-routes.ts';
import { addOperations, addStatus, type StatusRouteOptions } from './status-routes.ts';
import { addTraces } from './trace-routes.ts';

export function addTempoApi(app: FastifyInstance, options: QueryRouteOptions & StatusRouteOptions): void {
  addOperations(app, options);
  addTraces(app, options);
  addQueries(app, options);
  // Tempo has this endpoint, so the response says that it isn't supported, and not that it doesn't exist.
  app.all('/api/overrides', permit('reader', 'shared'), (_, reply) =>
    sendText(reply, 400, '/api/overrides is not supported yet'),
  );
  addStatus(app, options);
}
