import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';

/**
 * HTTP/1.1 can't close an idle connection safely, because a request may be on its way. So a client that never repeats a
 * request has to drop idle connections sooner than a stopping server does. `fetch` keeps them for ten minutes.
 */
const pool = { keepAlive: true, timeout: 800 };
const plain = { request: http.request, agent: new http.Agent(pool) };
const secure = { request: https.request, agent: new https.Agent(pool) };

interface Request {
  readonly headers: Readonly<Record<string, string>>;
  /** With a body, the method is POST. */
  readonly body?: Uint8Array | string | undefined;
  readonly timeoutMs: number;
}

/** Sends a request over a lasting connection, and returns the response's body. @throws unless its status is 2xx */
export async function sendOnce(url: string, { headers, body, timeoutMs }: Request): Promise<string> {
  const { request, agent } = url.startsWith('https:') ? secure : plain;
  const method = body === undefined ? 'GET' : 'POST';
  const options = { method, agent, headers, signal: AbortSignal.timeout(timeoutMs) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end(body);
  });
  const content = await text(response);
  if (response.statusCode! >= 300) throw new Error(`status ${response.statusCode}: ${content.slice(0, 400)}`);
  return content;
}
