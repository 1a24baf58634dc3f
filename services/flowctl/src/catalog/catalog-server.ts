import { finished } from 'node:stream';
import {
  type Access,
  type Account,
  admitRequest,
  challenge,
  clientOf,
  deniedAccountOf,
  mayWrite,
  sourceOfRequest,
  theCluster,
} from '@signaldb/access';
import type { RequestMetrics } from '@signaldb/cluster';
import { createGrpcServer, GrpcError, RequestMemory, readBody, Status, youngGarbageCollector } from '@signaldb/grpc';
import { type Catalog, createScanPlanner } from '@signaldb/iceberg';
import { createRestCatalogRoutes, guardFiles, type PointerStore } from '@signaldb/iceberg-catalog';
import { localFolders, type ObjectStore } from '@signaldb/object-store';
import { hasMoreValues } from '@signaldb/protocol';
import { compressResponse, hideFolders, type Logger, type TlsMaterial } from '@signaldb/runtime';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import type { FlowctlConfig } from '../config.ts';
import { catalogOf } from './account-catalog.ts';
import { guardSignals } from './guard-signals.ts';
import { recordChange } from './record-change.ts';
import { addTokenEndpoint, tokenPath } from './token-endpoint.ts';

export interface CatalogServerOptions {
  readonly catalog: Catalog;
  /** The object store with the tables' files. */
  readonly store: ObjectStore;
  /** The pointers that the catalog itself uses. */
  readonly pointers: PointerStore;
  readonly access: Access;
  readonly tls?: TlsMaterial | undefined;
  readonly config: Pick<FlowctlConfig, 'host' | 'httpPort' | 'catalogRequestBytesMax'>;
  readonly logger: Logger;
  /** Called with each request after it was answered. */
  readonly requests: Pick<RequestMetrics, 'answered'>;
}

export interface CatalogServer {
  readonly port: number;
  close(): Promise<void>;
}

/** The Iceberg REST catalog over HTTP. */
export async function createCatalogServer(options: CatalogServerOptions): Promise<CatalogServer> {
  const { catalog, store, pointers, access, tls, logger, requests } = options;
  const { host, httpPort: port, catalogRequestBytesMax: requestBytesMax } = options.config;
  // The cluster's writers name only their own files, so they don't need the rules for signal tables. All other clients
  // are checked.
  const guarded = guardSignals(guardFiles(catalog, { store, pointers }), store);
  const ofCluster = createRestCatalogRoutes(catalog);
  const services = { planner: createScanPlanner(store), signer: store.signer };
  const everything = createRestCatalogRoutes(guarded, { ...services, canWrite: true });
  const routesOf = (account: Account) => {
    if (account === theCluster) return ofCluster;
    // The routes for the whole catalog are created once. Those for a single account are cheap to create.
    return account.tenants === '*' && account.write
      ? everything
      : createRestCatalogRoutes(catalogOf(guarded, account), {
          ...services,
          canWrite: (namespace) => mayWrite(account, namespace),
        });
  };
  const forClients = hideFolders(localFolders(store), (answer) => logger.warn({ answer }, 'a catalog request failed'));
  const answerError = (error: { statusCode?: number; message: string }, _request: unknown, reply: FastifyReply) => {
    const code = error.statusCode ?? 500;
    if (code >= 500) logger.error({ err: error }, 'catalog request failed');
    const type = code < 500 ? 'BadRequestException' : 'InternalServerError';
    const body = { error: { message: forClients(error.message), type, code } };
    return code === 413 ? answerEarly(reply, code, body) : reply.code(code).send(body);
  };
  const server: FastifyInstance = fastify({ exposeHeadRoutes: false, frameworkErrors: answerError });
  const accounts = new WeakMap<FastifyRequest, Account>();
  server.addHook('onRequest', async (request, reply) => {
    if (request.routeOptions.url === tokenPath) return;
    const account = await admitted(access, reply);
    if (!account) return reply;
    accounts.set(request, account);
  });
  // The routes parse the bodies themselves, as text, whatever the content type says.
  const memory = new RequestMemory({ bytesMax: requestBytesMax * 4, limitName: `4 * ${limitName}` });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser('*', async (request: FastifyRequest) => {
    const limit =
      request.routeOptions.url === tokenPath
        ? { bytesMax: credentialBytesMax }
        : { bytesMax: requestBytesMax, limitName };
    return readBody(request.raw, { memory, ...limit }, async (body) => textOf(body)).catch(rejectBody);
  });
  server.setErrorHandler(answerError);
  const endpoints = new WeakMap<FastifyRequest, string>();
  server.addHook('onResponse', async (request, reply) =>
    requests.answered({
      protocol: 'http',
      route: endpoints.get(request) ?? (request.routeOptions.url === tokenPath ? tokenPath : 'unknown'),
      status: String(reply.statusCode),
      seconds: reply.elapsedTime / 1000,
    }),
  );
  server.addHook('onSend', compressResponse);
  addTokenEndpoint(server, access);
  server.all('/*', async (request, reply) => {
    const account = accounts.get(request)!;
    const [path = '/', query = ''] = request.url.split(/\?(.*)/s, 2);
    const body = typeof request.body === 'string' ? request.body : '';
    const { method, headers } = request;
    const response = await routesOf(account)({ method, path, query: new URLSearchParams(query), headers, body });
    if (response.endpoint !== undefined) endpoints.set(request, response.endpoint);
    recordChange(access, account, { ...response, method, path, query, body });
    const text = response.status < 500 ? response.body : forClients(response.body);
    return reply.code(response.status).headers(response.headers).send(text);
  });
  await server.ready();
  // Like all listeners, this one limits the number of connections and ends those that stall.
  const listener = createGrpcServer({
    logger,
    browserGuard: access.browserGuard,
    http1: (request, response) => server.routing(request, response),
    collectGarbage: youngGarbageCollector(),
    ...(tls && { tls }),
  });
  const bound = await listener.listen({ host, port });
  const close = async () => {
    await listener.close({ graceMs: closeGraceMs });
    await server.close();
  };
  return { port: bound.port, close };
}

/** How long running requests may continue when the server stops. */
const closeGraceMs = 1000;

/** A request for a token contains a name and a password. */
const credentialBytesMax = 16 << 10;
const limitName = 'flowctl.catalogRequestBytesMax';

const jsonValuesMax = 1_000_000;

function textOf(body: Buffer): string {
  if (!hasMoreValues(body, jsonValuesMax)) return body.toString();
  throw new GrpcError(Status.OUT_OF_RANGE, `The request has more than ${jsonValuesMax} JSON values`);
}

const bodyStatus: Readonly<Record<number, number>> = {
  [Status.OUT_OF_RANGE]: 413,
  [Status.DEADLINE_EXCEEDED]: 408,
  [Status.RESOURCE_EXHAUSTED]: 503,
};

/** How long a client may continue to send a request that was refused. */
const lingerMs = 5000;

/**
 * Answers a request whose body is still arriving. If the connection were closed at once, it would be reset, and a client
 * that is still sending would lose the answer.
 */
function answerEarly(reply: FastifyReply, code: number, json: object): void {
  const { raw: request } = reply.request;
  const { raw: response } = reply.hijack();
  const body = Buffer.from(JSON.stringify(json));
  response.writeHead(code, { 'content-type': 'application/json', 'content-length': body.length, connection: 'close' });
  response.write(body);
  const timer = setTimeout(() => response.end(), lingerMs).unref();
  finished(request.resume(), () => {
    clearTimeout(timer);
    response.end();
  });
}

function rejectBody(error: unknown): never {
  if (!(error instanceof GrpcError)) throw error;
  throw Object.assign(new Error(error.details, { cause: error }), { statusCode: bodyStatus[error.code] ?? 400 });
}

const rejections: Readonly<Record<number, readonly [number, string]>> = {
  [Status.UNAUTHENTICATED]: [401, 'NotAuthorizedException'],
  [Status.PERMISSION_DENIED]: [403, 'ForbiddenException'],
};

/** Returns the account of a request. Undefined if the request was refused, which is then already answered. */
async function admitted(access: Access, reply: FastifyReply): Promise<Account | undefined> {
  try {
    return await admitRequest(access, reply.raw);
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
    const [code, type] = rejections[error.code] ?? [503, 'ServiceUnavailableException'];
    const [account, { method, url }] = [deniedAccountOf(error), reply.request];
    if (account && method !== 'GET' && method !== 'HEAD')
      access.audit.record({
        event: 'change',
        account,
        ...clientOf(sourceOfRequest(reply.request.raw)),
        action: method,
        outcome: 'denied',
        target: url.split('?')[0],
      });
    if (code === 401) reply.header('www-authenticate', challenge);
    reply.code(code).send({ error: { message: error.details, type, code } });
    return undefined;
  }
}
