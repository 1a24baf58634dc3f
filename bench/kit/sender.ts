// The HTTP client of all load. `fetch` would take more CPU time than the servers.
import http, { type IncomingHttpHeaders, type RequestOptions } from 'node:http';
import https from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';

export const protobufHeaders = { 'content-type': 'application/x-protobuf' };
export const gzipHeaders = { ...protobufHeaders, 'content-encoding': 'gzip' };
/** The headers of a query. Each system compresses at another level, or not at all, which would distort its times. */
export const uncompressed = { 'accept-encoding': 'identity' } as const;

export interface Reply {
  /** 0 if there was no response. */
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

interface Delivery extends RequestOptions {
  /** Returns the pause in milliseconds after a failure, or undefined to give up. Default: repeats 429 and 503. */
  readonly retry?: (reply: Reply) => number | undefined;
}

export const isAccepted = ({ status }: Reply): boolean => status >= 200 && status < 300;
export const isTransient = ({ status }: Reply): boolean => status === 0 || status === 429 || status >= 500;
export const retryAfterMs = ({ headers }: Reply): number => 1000 * (Number(headers['retry-after']) || 0);
const whileBusy = ({ status }: Reply): number | undefined => (status === 429 || status === 503 ? 200 : undefined);

/** One GET, or a POST if there is a body. It never rejects. */
export function exchange(url: string, options: RequestOptions, body?: Uint8Array): Promise<Reply> {
  return new Promise((resolve) => {
    const fail = (error: Error) => resolve({ status: 0, headers: {}, text: error.message });
    const method = body ? 'POST' : 'GET';
    const call = (url.startsWith('https:') ? https : http).request(url, { method, timeout: 300_000, ...options });
    call.on('response', (response) => {
      let text = '';
      response.on('data', (chunk) => (text += chunk)).on('error', fail);
      response.on('end', () => resolve({ status: response.statusCode!, headers: response.headers, text }));
    });
    call.on('timeout', () => call.destroy(new Error('no response')));
    call.on('error', (error: NodeJS.ErrnoException) => {
      // The server may close an idle connection just when it is used again.
      const wasClosed = call.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
      return wasClosed ? resolve(exchange(url, options, body)) : fail(error);
    });
    call.end(body);
  });
}

/** Repeats a POST until it is accepted or given up, and returns the last reply. */
export async function deliver(
  url: string,
  body: Uint8Array,
  { retry = whileBusy, ...options }: Delivery,
): Promise<Reply> {
  for (;;) {
    const reply = await exchange(url, options, body);
    const pauseMs = isAccepted(reply) ? undefined : retry(reply);
    if (pauseMs === undefined) return reply;
    await sleep(pauseMs);
  }
}

/** @throws if the request is given up */
export async function postUntilAccepted(
  url: string,
  headers: Record<string, string>,
  body: Uint8Array,
  options?: Delivery,
): Promise<void> {
  const reply = await deliver(url, body, { headers, ...options });
  if (!isAccepted(reply)) throw new Error(`${url} answered ${reply.status}: ${reply.text}`);
}
