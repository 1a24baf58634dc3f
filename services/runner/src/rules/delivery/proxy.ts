// Requests through `rules.proxyUrl`. Node's `fetch` takes only a proxy for the whole process, so these use `node:http`.
import http from 'node:http';
import https from 'node:https';
import { Readable } from 'node:stream';
import { orAborted } from '@signaldb/runtime/async';
import type { RulesConfig } from '../config.ts';

export type ProxySettings = Partial<Pick<RulesConfig, 'proxyUrl' | 'noProxy'>>;

type Fetch = (
  url: URL,
  init: { method: string; headers: Record<string, string>; body: string | null; signal: AbortSignal },
) => Promise<Response>;

/** Closes a tunnel that the proxy doesn't confirm. */
const idleMsMax = 10_000;

/** The function that sends requests to a server. A redirect isn't followed: its GET would look like a success. */
export function fetchFor({ hostname, protocol }: URL, { proxyUrl, noProxy = [] }: ProxySettings): Fetch {
  const isExempt = noProxy.some((name) => `.${hostname}`.endsWith(name.toLowerCase().replace(/^\*?\.?/, '.')));
  if (!proxyUrl || isExempt) return (url, init) => fetch(url, { ...init, redirect: 'manual' });
  const client = protocol === 'https:' ? https : http;
  const { href } = new URL(proxyUrl);
  const agent = new client.Agent({ proxyEnv: { HTTP_PROXY: href, HTTPS_PROXY: href }, timeout: idleMsMax });
  return async (url, { body, ...init }) => {
    const responded = new Promise<http.IncomingMessage>((resolve, reject) => {
      const request = client.request(url, { ...init, agent }, resolve);
      request.on('error', (cause) => reject(new Error('the request has failed', { cause }))).end(body);
    });
    const response = await orAborted(responded, init.signal);
    const status = response.statusCode!;
    const headers = { 'retry-after': response.headers['retry-after'] ?? '' };
    if (![204, 205, 304].includes(status))
      return new Response(Readable.toWeb(response) as ReadableStream, { status, headers });
    response.resume();
    return new Response(null, { status });
  };
}
