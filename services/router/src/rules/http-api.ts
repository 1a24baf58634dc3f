// The routes of rules: docs/process/rules.md. Their handlers are loaded with the first request, because they need all parsers.

import { checkWrite } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import type { FastifyInstance, FastifyReply, FastifyRequest, HTTPMethods } from 'fastify';
import { readRawBodies } from '../http/forms.ts';
import { accountOf } from '../http/request.ts';
import type { RulesApiOptions } from './call.ts';

type Handler = (request: FastifyRequest, reply: FastifyReply) => Promise<unknown>;

const bodyBytesMax = 1 << 20;

const rulerApis = [
  ['/prometheus/config/v1/rules', 'prometheus'],
  // Cortex's path, which cortextool uses by default.
  ['/api/v1/rules', 'prometheus'],
  ['/loki/api/v1/rules', 'loki'],
  ['/api/prom/rules', 'loki'],
] as const;

/** Returns the `data` of Prometheus' `/api/v1/rules`, `/alerts` or `/alertmanagers`, with warnings. */
export const stateHandler =
  (what: 'rules' | 'alerts' | 'alertmanagers', options: RulesApiOptions): Handler =>
  async (request, reply) =>
    (await import('./state-api.ts'))[what](request, reply, options);

/** Adds the ruler APIs of Mimir and Loki, and SignalDB's own. */
export async function addRulesApi(app: FastifyInstance, options: RulesApiOptions): Promise<void> {
  await app.register(async (api) => {
    readRawBodies(api, 'buffer', bodyBytesMax);
    api.setErrorHandler((error) => {
      if ((error as { statusCode?: number }).statusCode === 413)
        throw new GrpcError(Status.INVALID_ARGUMENT, `the rules have more than ${bodyBytesMax} bytes; split them`);
      if (error instanceof GrpcError && error.code === Status.FAILED_PRECONDITION)
        throw new GrpcError(Status.INVALID_ARGUMENT, error.details);
      throw error;
    });
    const route = (method: HTTPMethods, url: string, handler: Handler, isChange = method !== 'GET') =>
      api.route({
        method,
        url,
        handler,
        onRequest: async (request) => (isChange ? checkWrite(accountOf(request)) : undefined),
      });

    for (const [base, source] of rulerApis) {
      const ruler =
        (name: 'read' | 'store' | 'remove'): Handler =>
        async (request, reply) =>
          (await import('./ruler-api.ts'))[name](request, reply, { ...options, groupSource: source });
      for (const path of ['', '/', '/:namespace', '/:namespace/:group']) route('GET', base + path, ruler('read'));
      route('POST', `${base}/:namespace`, ruler('store'));
      for (const path of ['/:namespace', '/:namespace/:group']) route('DELETE', base + path, ruler('remove'));
    }

    const own =
      (name: 'list' | 'load' | 'store' | 'remove' | 'preview'): Handler =>
      async (request, reply) =>
        (await import('./own-api.ts'))[name](request, reply, options);
    route('GET', '/api/rules', own('list'));
    route('POST', '/api/rules', own('load'));
    route('POST', '/api/rules/:namespace', own('store'));
    for (const path of ['/:namespace', '/:namespace/:group']) route('DELETE', `/api/rules${path}`, own('remove'));
    route('POST', '/api/rule-preview', own('preview'), false);

    const alertmanager =
      (name: 'deliveries' | 'list' | 'create' | 'end'): Handler =>
      async (request, reply) =>
        (await import('./alertmanager-api.ts'))[name](request, reply, options);
    route('GET', '/api/alert-deliveries', alertmanager('deliveries'));
    route('GET', '/api/silences', alertmanager('list'));
    route('POST', '/api/silences', alertmanager('create'));
    route('DELETE', '/api/silences/:id', alertmanager('end'));
  });
}
