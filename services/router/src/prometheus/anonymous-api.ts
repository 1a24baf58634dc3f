// The API for tools that can't send credentials. It is a server of its own, which has only the routes that read metrics,
// so a route that is added to the router can't appear here by mistake.
import type { Access, Account } from '@signaldb/access';
import type { FastifyInstance } from 'fastify';
import { createHttpServer } from '../http/http-server.ts';
import { addMetricReads, type PrometheusApiOptions } from './http-api.ts';

/** Treats every caller as a reader of `router.anonymousMetricsTenant`, whatever credentials it sends. */
export async function createAnonymousApi(access: Access, options: PrometheusApiOptions): Promise<FastifyInstance> {
  const account: Account = {
    name: 'anonymous-metrics',
    tenants: [options.config.anonymousMetricsTenant],
    write: false,
  };
  const app = createHttpServer({
    ...options,
    access: { ...access, admit: async () => account },
    notFoundAdvice: 'this port only serves queries of metrics, below /api/v1',
  });
  addMetricReads(app, '', options);
  await app.ready();
  return app;
}
