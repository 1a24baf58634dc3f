// Writes over HTTP on a router's port, in a cluster. The router authenticates the client itself, because it can't pass
// a client certificate on. It then sends the unchanged body to an acceptor, with the cluster's key and the tenant.
import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { type Access, admitRequest, challenge, checkWrite, tenantHeader, tenantOf } from '@signaldb/access';
import type { RequestMetrics } from '@signaldb/cluster';
import { GrpcError, type HttpHandler, type RequestMemory, readBody, Status } from '@signaldb/grpc';
import {
  anySender,
  corsHeaders,
  httpSourceOf,
  pushPaths,
  routedSenderHeader,
  routerWriteHeader,
  send,
  senderHeader,
  senderKey,
  sendWriteError,
  signalsByPath,
  statusLabelOf,
  type WriteError,
  watchResponse,
  writePathOf,
} from '@signaldb/http-writes';
import { Backlog, hasLeftBefore, KeyedMutex } from '@signaldb/runtime/async';
import { one } from '../http/params.ts';
import type { Acceptor, AcceptorPool } from './acceptor-pool.ts';

/** Serves the requests whose URL is that of a write. */
export interface HttpWrites {
  readonly handle: HttpHandler;
  /** The acceptors' setting `corsOrigins`. */
  corsOrigins(): readonly string[];
  /** The memory of the bodies that the router holds. */
  requestBytes?(): number;
  close?(): void;
}

export interface ForwardOptions {
  readonly access: Access;
  readonly pool: AcceptorPool;
  /** The acceptors whose settings apply. */
  readonly acceptors: () => readonly Acceptor[];
  /** Limits the bodies that the router holds until an acceptor has responded. */
  readonly memory: RequestMemory;
  readonly requests: Pick<RequestMetrics, 'answered' | 'failed'>;
  readonly onError: (error: unknown, url: string) => void;
}

const abandoned = new Error(
  'the client disconnected before this overloaded router read its write, so it is not stored',
);
const retryDelayMs = 1000;
/** The statuses that an acceptor gives to the same errors. */
const rejections: Readonly<Record<number, Omit<WriteError, 'message'>>> = {
  [Status.INVALID_ARGUMENT]: { httpStatus: 400, code: Status.INVALID_ARGUMENT },
  [Status.UNAUTHENTICATED]: {
    httpStatus: 401,
    code: Status.UNAUTHENTICATED,
    headers: { 'www-authenticate': challenge },
  },
  [Status.PERMISSION_DENIED]: { httpStatus: 403, code: Status.PERMISSION_DENIED },
  [Status.OUT_OF_RANGE]: { httpStatus: 413, code: Status.RESOURCE_EXHAUSTED },
  [Status.RESOURCE_EXHAUSTED]: { httpStatus: 429, code: Status.RESOURCE_EXHAUSTED, retryDelayMs },
  [Status.DEADLINE_EXCEEDED]: { httpStatus: 503, code: Status.DEADLINE_EXCEEDED, retryDelayMs },
  [Status.UNAVAILABLE]: { httpStatus: 503, code: Status.UNAVAILABLE, retryDelayMs },
};

const requestHeaders = /^(content-type|content-encoding|user-agent|x-prometheus-.*)$/;
const responseHeaders = /^(content-type|accept-encoding|allow|retry-after|x-.*)$/;
const pick = (headers: IncomingHttpHeaders, names: RegExp) =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => names.test(name)));

/** Whether a path takes log records or delta metrics, whose duplicates can't be recognized by their content. */
const mayHaveEvents = (path: string): boolean =>
  signalsByPath.get(path) !== 'traces' && path !== pushPaths.remoteWrite && path !== pushPaths.sampleImport;

/** An acceptor waits up to a second each for its writer and for a copy. It stores a tenant's imports one after another. */
const hedgeAfterMs = (path: string, bytes: number) => (path === pushPaths.sampleImport ? 60_000 : 3000 + bytes / 1000);

export function forwardHttpWrites({ access, pool, acceptors, memory, requests, onError }: ForwardOptions): HttpWrites {
  const corsOrigins = () => acceptors().flatMap((acceptor) => acceptor.corsOrigins);

  /** Imports can wait for a long time. Those that are still unread take no memory from other tenants. */
  const imports = new KeyedMutex();
  const backlog = new Backlog();

  async function forward(request: IncomingMessage, response: ServerResponse, path: string, signal: AbortSignal) {
    const left = backlog.isBehind && mayHaveEvents(path) ? new Promise<void>(watchResponse(response)) : undefined;
    const account = await admitRequest(access, response, 'send');
    checkWrite(account);
    const tenant = tenantOf(account, one(request.headers, tenantHeader));
    const pass = () => passOn(request, tenant, path, signal, left);
    return path === pushPaths.sampleImport ? imports.run(tenant, pass) : pass();
  }

  /** @param left resolves when the client has left, if the request may have waited long before it was read */
  async function passOn(
    request: IncomingMessage,
    tenant: string,
    path: string,
    signal: AbortSignal,
    left?: Promise<void>,
  ) {
    signal.throwIfAborted();
    const limits = acceptors().map(({ requestBytesMax }) => requestBytesMax);
    const bytesMax = limits.length > 0 ? Math.max(...limits) : 64 * 2 ** 20;
    const hasSeries =
      path === pushPaths.remoteWrite || path === pushPaths.remoteWriteOrLoki || signalsByPath.get(path) === 'metrics';
    const source = httpSourceOf(request);
    const sender = hasSeries && acceptors().some(({ hasSenders }) => hasSenders) ? source.sender : undefined;
    // Each signal has its own share of the memory.
    const reading = { memory, tenant: tenant + path, bytesMax, limitName: 'acceptor.requestBytesMax' };
    return readBody(request, reading, async (body) => {
      // The client may have sent these rows to another router since, so forwarding them could store them twice.
      if (left && (await hasLeftBefore(left))) throw abandoned;
      const authorization = access.clusterKey.authorization();
      const headers = {
        ...pick(request.headers, requestHeaders),
        ...(authorization && { authorization }),
        [tenantHeader]: tenant,
        [senderHeader]: anySender, // The acceptor is chosen here.
        ...(sender && { [routedSenderHeader]: sender }),
        [routerWriteHeader]: randomUUID(),
        'x-forwarded-for': source.origin,
      };
      const url = path + new URL(request.url!.replace(/^[^?]*/, ''), 'http://router').search;
      return pool.send({
        method: request.method!,
        url,
        headers,
        body,
        key: sender && senderKey(tenant, sender),
        signal,
        hedgeAfterMs: hedgeAfterMs(path, body.length),
      });
    });
  }

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = writePathOf(request.url)!;
    const startedMs = performance.now();
    const disconnected = new AbortController();
    response.on('error', () => {}); // the client has disconnected
    response.on('close', () => {
      if (!response.headersSent) disconnected.abort();
      const status = statusLabelOf(response);
      requests.answered({ protocol: 'http', route: path, status, seconds: (performance.now() - startedMs) / 1000 });
    });
    const { origin } = request.headers;
    const cors = origin === undefined ? undefined : corsHeaders(origin, corsOrigins());
    if (cors && request.method === 'OPTIONS') return send(response, 204, cors);
    try {
      const { status, headers, body } = await forward(request, response, path, disconnected.signal);
      // The acceptor has rejected the router, not the client. A sender would drop its data after a 401.
      if (status === 401) throw new GrpcError(Status.UNAVAILABLE, 'the acceptor rejects the router’s auth.clusterKey');
      for (const [name, value] of Object.entries(pick(headers, responseHeaders))) response.setHeader(name, value!);
      send(response, status, { ...cors }, body);
    } catch (error) {
      if (error === abandoned) {
        requests.failed({ route: path, status: '503', reason: abandoned.message });
        response.destroy();
        return;
      }
      if (response.destroyed || request.errored || disconnected.signal.aborted) return;
      const known = error instanceof GrpcError && rejections[error.code];
      if (!known) onError(error, path);
      const rejection = known
        ? { ...known, message: error.details }
        : { httpStatus: 500, code: Status.INTERNAL, message: 'the router failed' };
      if (rejection.httpStatus === 503) requests.failed({ route: path, status: '503', reason: rejection.message });
      sendWriteError(response, rejection, cors);
    }
  }

  return {
    corsOrigins,
    handle: (request, response) => void handle(request, response),
    requestBytes: () => memory.bytes,
    close() {
      backlog.close();
      pool.close();
    },
  };
}
