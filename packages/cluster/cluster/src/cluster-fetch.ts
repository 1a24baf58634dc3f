// HTTP requests with the cluster's credentials. The global `fetch` can't present a certificate, and loading it takes as
// long as the start of Node.js.
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { addAbortSignal, PassThrough, pipeline } from 'node:stream';
import { arrayBuffer, text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { retry } from '@signaldb/runtime/async';
import type { ClusterKey } from './cluster-key.ts';
import { dialTimeoutCode, limitDial } from './dial.ts';
import type { OwnCertificate } from './own-certificate.ts';

export interface HttpRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  readonly signal?: AbortSignal;
}

/** The supported part of `Response`. */
export interface HttpResponse extends Pick<Response, 'ok' | 'status' | 'text' | 'arrayBuffer'> {
  readonly headers: Pick<Headers, 'get'>;
  readonly body: AsyncIterable<Uint8Array> | null;
}

/** The supported part of `fetch`. It follows no redirects. */
export type Fetch = (url: string, request?: HttpRequest) => Promise<HttpResponse>;

/** A `fetch` for commands. It sends the cluster's credentials, and over `https:` the certificate. */
export function clusterFetch(clusterKey: ClusterKey, certificate: Partial<OwnCertificate> = {}): Fetch {
  return (url, request = {}) =>
    send(url, { ...request, headers: { 'accept-encoding': 'gzip', ...request.headers } }, clusterKey, certificate);
}

const dialsMax = 3;

/**
 * The same for the services' own requests to the catalog. If an address drops packets, it connects again: a Service of
 * Kubernetes may lead to a stopped pod for a moment.
 */
export function catalogFetch(clusterKey: ClusterKey, certificate: Partial<OwnCertificate> = {}): Fetch {
  const when = (error: unknown) => (error as NodeJS.ErrnoException).code === dialTimeoutCode;
  return (url, request = {}) =>
    retry(() => send(url, request, clusterKey, certificate, limitDial), { when, attemptsMax: dialsMax });
}

async function send(
  url: string,
  { method = 'GET', headers, body, signal }: HttpRequest,
  clusterKey: ClusterKey,
  certificate: Partial<OwnCertificate>,
  onSocket?: typeof limitDial,
): Promise<HttpResponse> {
  const { promise, resolve, reject } = Promise.withResolvers<HttpResponse>();
  const authorization = clusterKey.authorization();
  const sent = (/^https:/i.test(url) ? https : http).request(url, {
    method,
    headers: { ...headers, ...(authorization && { authorization }) },
    ...certificate,
    ...(signal && { signal }),
  });
  sent.on('socket', (socket) => onSocket?.(socket, sent.host));
  sent.on('response', (response) => resolve(responseOf(response, signal))).on('error', reject);
  sent.end(body);
  return promise;
}

function responseOf(response: IncomingMessage, signal: AbortSignal | undefined): HttpResponse {
  const { statusCode: status = 0, headers } = response;
  // A short body that nobody reads waits in this stream, so that it doesn't hold the connection. Readers get the errors.
  const body = headers['content-encoding'] === 'gzip' ? createGunzip() : new PassThrough();
  pipeline(response, signal ? addAbortSignal(signal, body) : body, () => {});
  return {
    ok: status >= 200 && status < 300,
    status,
    headers: { get: (name) => headers[name.toLowerCase()]?.toString() ?? null },
    body,
    text: () => text(body),
    arrayBuffer: () => arrayBuffer(body),
  };
}
