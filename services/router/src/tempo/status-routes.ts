import type { Access } from '@signaldb/access';
import { healthPath } from '@signaldb/http-writes';
import type { FastifyInstance } from 'fastify';
import type { RouterConfig } from '../config.ts';
import { routesOf } from '../http/http-server.ts';
import { accountOf } from '../http/request.ts';
import { buildInfo, sendText } from '../http/responses.ts';
import { permit } from '../http/route-access.ts';

export interface StatusRouteOptions {
  readonly config: RouterConfig;
  readonly access: Pick<Access, 'required'>;
  /** The checks that fail, each with its reason: `<check>: <reason>`. Empty if the router is ready. */
  readonly notReady: () => Promise<readonly string[]>;
  readonly metricsText: () => Promise<Buffer>;
  readonly version: string;
}

/** Grafana enables features by Tempo's version. This is the version whose API the router supports. */
const tempoVersion = '2.8.0';

/** Readiness, metrics and versions. */
export function addOperations(
  app: FastifyInstance,
  { access, notReady, metricsText, version }: StatusRouteOptions,
): void {
  app.get('/api/echo', permit('reader', 'shared'), (_, reply) => sendText(reply, 200, 'echo\n'));
  // vmctl checks this before an import, which needs no querier.
  for (const path of [healthPath, `/prometheus${healthPath}`])
    app.get(path, (_, reply) => sendText(reply, 200, 'OK\n'));
  app.get('/ready', async (_, reply) => {
    const failed = await notReady();
    // This address needs no credentials, and reasons can name folders and addresses of the server.
    const reasons = access.required ? failed.map((reason) => reason.split(':', 1)[0]) : failed;
    return sendText(
      reply,
      reasons.length > 0 ? 503 : 200,
      reasons.length > 0 ? `not ready: ${reasons.join('; ')}\n` : 'ready\n',
    );
  });
  app.get('/metrics', async (request, reply) => {
    // The metrics contain information about all tenants.
    if (accountOf(request).tenants !== '*') {
      const advice =
        'metrics are for accounts of all tenants; scrape the port for metrics and health (ops.port) instead';
      return sendText(reply, 403, advice);
    }
    return reply.type('text/plain; version=0.0.4; charset=utf-8').send(await metricsText());
  });
  app.get('/api/status/buildinfo', permit('reader', 'shared'), async () => buildInfo(tempoVersion, version));
  app.get('/status/version', (_, reply) =>
    sendText(reply, 200, `signaldb, version ${version} (answers the API of Tempo ${tempoVersion})\n`),
  );
}

/** Pages for people, as Tempo has them. */
export function addStatus(app: FastifyInstance, { config, notReady }: StatusRouteOptions): void {
  const services = async () => {
    const reasons = await notReady();
    return `router: ${reasons.length > 0 ? `not ready: ${reasons.join('; ')}` : 'running'}\n`;
  };
  const endpoints = () => `${routesOf(app).join('\n')}\n`;
  const settings = `${JSON.stringify(config, undefined, 2)}\n`;
  const pages = { services, endpoints, config: () => settings };
  for (const [name, page] of Object.entries(pages))
    app.get(`/status/${name}`, async (_, reply) => sendText(reply, 200, await page()));
  app.get('/status', async (_, reply) => sendText(reply, 200, [await services(), endpoints(), settings].join('\n')));
}
