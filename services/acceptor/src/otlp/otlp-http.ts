import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Access, certificateOf, challenge, credentialHeaders, openRequest } from '@signaldb/access';
import type { AnsweredRequest } from '@signaldb/cluster';
import { Status, trustClient } from '@signaldb/grpc';
import { encodeExportResponse, encodeStatus, type RpcStatus } from '@signaldb/otlp';
import { type SignalName, signalNames, signals } from '@signaldb/tables';
import type { Intake } from '../intake.ts';
import { Refusal, type RefusalReason, toRefusal } from '../refusal.ts';
import { senderTenant, tenantHeader } from '../tenant.ts';
import type { OtlpEncoding } from '../wal/log-record.ts';
import { corsHeaders } from './cors.ts';
import { type BodyLimits, bodyEncodingOf, createBodyReader, mediaType } from './http-body.ts';
import { HttpError } from './http-error.ts';
import type { PushRoute } from './push-route.ts';

export interface OtlpHttpOptions extends BodyLimits {
  readonly intake: Intake;
  /** The protocols other than OTLP. */
  readonly pushRoutes: readonly PushRoute[];
  readonly access: Access;
  readonly isReady: () => Promise<boolean>;
  readonly retryAfterMs: number;
  readonly corsOrigins: readonly string[];
  readonly onRefused: (reason: RefusalReason) => void;
  /** Called with each request after it was answered. */
  readonly onAnswered?: (request: AnsweredRequest) => void;
  /** Called with internal errors of the acceptor. */
  readonly onError: (error: unknown) => void;
}

/** For load balancers, which check the port to which they send requests. They have no credentials. */
const readyPath = '/ready';
const signalsByPath = new Map(signalNames.map((name) => [signals[name].service.httpPath, name]));
// Senders that were set up for Loki have its path.
signalsByPath.set('/otlp/v1/logs', 'logs');
const contentTypes: ReadonlyMap<string, OtlpEncoding> = new Map([
  ['application/x-protobuf', 'protobuf'],
  ['application/protobuf', 'protobuf'],
  ['application/json', 'json'],
  ['application/x-ndjson', 'json'],
  ['application/ndjson', 'json'],
  ['application/jsonl', 'json'],
  ['application/jsonlines', 'json'],
]);
const plainText = 'text/plain; charset=utf-8';

/** OTLP over HTTP/1.1 and HTTP/2: https://opentelemetry.io/docs/specs/otlp/#otlphttp */
export function createOtlpHttpHandler(options: OtlpHttpOptions): (req: IncomingMessage, res: ServerResponse) => void {
  const { intake, access, isReady, retryAfterMs, corsOrigins, onError, onRefused, onAnswered } = options;
  const bodies = createBodyReader(options);
  const pushRoutes = new Map(options.pushRoutes.flatMap((route) => route.paths.map((path) => [path, route])));
  const paths = [...signalsByPath.keys(), ...pushRoutes.keys()];

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const cors = corsHeaders(request.headers.origin, corsOrigins);
    if (cors && request.method === 'OPTIONS') {
      send(response, 204, cors, undefined);
      return;
    }
    if (request.method === 'GET' && pathOf(request) === readyPath) {
      const [status, text] = (await isReady()) ? [200, 'ready\n'] : [503, 'not ready\n'];
      send(response, status, { 'content-type': plainText }, Buffer.from(text));
      return;
    }
    const route = pushRoutes.get(pathOf(request));
    if (route) return handlePush(route, request, response, cors);
    const encoding = contentTypes.get(mediaType(request.headers['content-type']));
    try {
      const signal = signalOf(request, paths);
      if (encoding === undefined) throw unsupportedType(request.headers['content-type']);
      const tenant = await tenantOfRequest(access, response);
      const answer = await bodies.read(request, { tenant, encoding: bodyEncodingOf(request.headers) }, async (body) => {
        const { rejected } = await intake.otlp({ tenant, protocol: 'http', signal, encoding, body });
        return encodeExportResponse(signals[signal].service, encoding, rejected);
      });
      send(response, 200, { ...cors, 'content-type': contentTypeOf(encoding) }, answer);
    } catch (error) {
      if (response.destroyed || request.errored) return; // the client has gone
      const { httpStatus, headers, status } = describe(error);
      const all = { ...cors, ...headers, 'content-type': contentTypeOf(encoding ?? 'json') };
      sendError(request, response, httpStatus, all, encodeStatus(status, encoding ?? 'json'));
    }
  }

  async function handlePush(
    route: PushRoute,
    request: IncomingMessage,
    response: ServerResponse,
    cors: Record<string, string> | undefined,
  ): Promise<void> {
    try {
      requirePost(request);
      const tenant = await tenantOfRequest(access, response);
      const { encoding, write } = route.open(request.headers);
      const headers = await bodies.read(request, { tenant, encoding }, (body) => write(tenant, body));
      send(response, 204, { ...cors, ...headers }, undefined);
    } catch (error) {
      if (response.destroyed || request.errored) return; // the client has gone
      const { httpStatus, headers, status } = describe(toRefusal(error));
      const all = { ...cors, ...headers, 'content-type': plainText, 'x-content-type-options': 'nosniff' };
      // By default, Prometheus drops the samples of a request that gets 429.
      sendError(request, response, httpStatus === 429 ? 503 : httpStatus, all, Buffer.from(`${status.message}\n`));
    }
  }

  function sendError(
    request: IncomingMessage,
    response: ServerResponse,
    httpStatus: number,
    all: Record<string, string>,
    body: Uint8Array,
  ): void {
    if (request.complete) {
      send(response, httpStatus, all, body);
      return;
    }
    request.resume();
    if (request.httpVersionMajor > 1) {
      send(response, httpStatus, all, body);
      setTimeout(() => request.destroy(), lingerMs).unref();
      return;
    }
    // With HTTP/1.1, a server can only refuse the rest of a body by closing the connection. If a client is still
    // sending at that moment, it may lose the answer. So the connection is closed later.
    if (response.destroyed || response.headersSent) return;
    response.writeHead(httpStatus, { ...all, connection: 'close', 'content-length': String(body.length) });
    response.write(body);
    const end = () => response.end();
    const timer = setTimeout(end, lingerMs).unref();
    request.once('close', () => clearTimeout(timer)).once('end', end);
  }

  function describe(error: unknown): { httpStatus: number; headers: Record<string, string>; status: RpcStatus } {
    if (error instanceof HttpError) {
      const status = { code: error.grpcStatus, message: error.message };
      return { httpStatus: error.httpStatus, headers: { ...error.headers }, status };
    }
    if (error instanceof Refusal) {
      onRefused(error.reason);
      const status = { code: error.grpcStatus, message: error.message };
      if (!error.again) {
        const headers: Record<string, string> = error.httpStatus === 401 ? { 'www-authenticate': challenge } : {};
        return { httpStatus: error.httpStatus, headers, status };
      }
      const seconds = String(Math.max(1, Math.ceil(retryAfterMs / 1000)));
      return {
        httpStatus: error.httpStatus,
        headers: { 'retry-after': seconds },
        status: { ...status, retryDelayMs: retryAfterMs },
      };
    }
    onError(error);
    return { httpStatus: 500, headers: {}, status: { code: Status.INTERNAL, message: 'the acceptor failed' } };
  }

  return (request, response) => {
    const startedAt = performance.now();
    response.on('error', () => {}); // the client has gone
    response.on('close', () => {
      const path = pathOf(request);
      onAnswered?.({
        protocol: 'http',
        route: paths.includes(path) || path === readyPath ? path : 'unknown',
        status: response.headersSent ? String(response.statusCode) : 'CANCELLED',
        seconds: (performance.now() - startedAt) / 1000,
      });
    });
    handle(request, response).catch((error) => {
      onError(error);
      response.destroy();
    });
  };
}

/** How long a client may continue to send a body that was already refused. */
const lingerMs = 1000;

const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?', 1)[0]!;

function signalOf(request: IncomingMessage, paths: readonly string[]): SignalName {
  const path = pathOf(request);
  const signal = signalsByPath.get(path);
  if (signal === undefined) {
    const known = paths.join(', ');
    throw new HttpError(404, Status.NOT_FOUND, `nothing is served at ${path.slice(0, 200)}; there is ${known}`);
  }
  requirePost(request);
  return signal;
}

function requirePost(request: IncomingMessage): void {
  if (request.method !== 'POST')
    throw new HttpError(405, Status.UNIMPLEMENTED, `${pathOf(request)} takes POST requests`, { allow: 'POST' });
}

async function tenantOfRequest(access: Access, response: ServerResponse): Promise<string> {
  const { req: request } = response;
  const header = request.headers[tenantHeader];
  const text = Array.isArray(header) ? header.join(',') : header;
  const tenant = await senderTenant(
    access,
    credentialHeaders(request.headers),
    text,
    certificateOf(request.socket),
    openRequest(response),
  );
  trustClient(request);
  return tenant;
}

function unsupportedType(contentType: string | undefined): HttpError {
  const got = contentType === undefined ? 'there is none' : `not ${JSON.stringify(contentType.slice(0, 100))}`;
  return new HttpError(
    415,
    Status.INVALID_ARGUMENT,
    `the content type has to be application/x-protobuf or application/json, ${got}`,
  );
}

function contentTypeOf(encoding: OtlpEncoding): string {
  return encoding === 'json' ? 'application/json' : 'application/x-protobuf';
}

function send(
  response: ServerResponse,
  status: number,
  headers: Record<string, string>,
  body: Uint8Array | undefined,
): void {
  if (response.destroyed || response.headersSent) return;
  response.writeHead(status, { ...headers, 'content-length': String(body?.length ?? 0) });
  response.end(body);
}
