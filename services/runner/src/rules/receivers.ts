// The Alertmanagers and webhooks of the settings. Their URLs may contain secrets, so only their hosts are logged.
import { hash } from 'node:crypto';
import { unescape as decodePercents } from 'node:querystring';
import { tenantHeader } from '@signaldb/protocol';
import type { MessageFormat, ReceiverKind } from '@signaldb/rules';
import type { RulesConfig } from './config.ts';
import { alertsPerMessageOf, headersOf } from './credentials.ts';
import { fetchFor, type ProxySettings } from './delivery/proxy.ts';

export interface ReceiverRequest {
  readonly method: string;
  /** Relative to the URL that gets the notifications. Default: that URL. */
  readonly path?: string;
  readonly body?: unknown;
  readonly tenant: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface Receiver extends MessageFormat {
  /** The id is the same on all runners. */
  readonly id: string;
  readonly host: string;
  /** Set if a user has saved it. `matches` tests an alert's labels with its matchers. */
  readonly saved?: {
    readonly name: string;
    readonly owner: string | undefined;
    matches(labels: Readonly<Record<string, string>>): boolean;
  };
  /** Resolves when the receiver has accepted the message. @throws Error, whose message has no secret */
  send(body: unknown, tenant: string, signal: AbortSignal): Promise<void>;
  /** Sends a request with the receiver's credentials, and reads its response. @throws Error, whose message has no secret */
  request<T>(request: ReceiverRequest, read: (response: Response) => Promise<T>): Promise<T>;
}

/** The receiver has rejected this message, and may accept others. */
export class RejectedError extends Error {}

/** The receiver wants no requests for a while. */
export class RateLimitError extends Error {
  readonly retryAfterMs: number | undefined;

  constructor(message: string, retryAfterMs: number | undefined) {
    super(message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** One wrong header mustn't stop all pages for hours. */
const retryAfterMsMax = 600_000;
const sendMsMax = 10_000;
const rejections = [400, 413, 422, 500];

const isSlack = ({ hostname }: URL): boolean => /^hooks\.slack(-gov)?\.com$/.test(hostname);

/** The header has seconds or a date: https://www.rfc-editor.org/rfc/rfc9110#name-retry-after */
function retryAfterMsOf({ headers }: Response): number | undefined {
  const text = headers.get('retry-after') ?? '';
  const ms = /^[\d.]+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return ms > 0 ? Math.min(ms, retryAfterMsMax) : undefined;
}

/** Of the body, only a code such as Slack's `channel_is_archived` is passed on: other text may repeat credentials. */
async function errorOf(response: Response, kind: ReceiverKind, address: string): Promise<Error | undefined> {
  const { status, ok, body } = response;
  const reader = body?.getReader();
  const start = !ok && kind === 'slack' ? await reader?.read() : undefined;
  await reader?.cancel();
  if (ok) return undefined;
  const text = new TextDecoder().decode(start?.value?.subarray(0, 200)).trim();
  const code = /(?:^|"(?:error|id)": ?")([a-z]+(?:[._][a-z]+)+)(?:"|$)/.exec(text)?.[1];
  const message = `HTTP status ${status}${code && !address.includes(code) ? ` (${code})` : ''}`;
  const retryAfterMs = retryAfterMsOf(response);
  if (status === 429 || (status === 503 && retryAfterMs)) return new RateLimitError(message, retryAfterMs);
  return new (rejections.includes(status) ? RejectedError : Error)(message);
}

/** A receiver's name for users. Even the host of a webhook can be a secret, so those of the settings are numbered. */
export function nameOf(receiver: Receiver, configured: readonly Receiver[]): string {
  const place = configured.filter(({ kind }) => kind !== 'alertmanager').indexOf(receiver);
  return receiver.saved?.name ?? (place < 0 ? `Alertmanager ${receiver.host}` : `webhook ${place + 1}`);
}

/** Creates a receiver whose id isn't among `ids`, and adds the id to them. */
export function createReceiver(
  kind: ReceiverKind,
  address: string,
  proxy: ProxySettings = {},
  ids: Set<string> = new Set(),
): Receiver {
  const url = new URL(address);
  const credentials = url.username || url.password ? decodePercents(`${url.username}:${url.password}`) : undefined;
  url.username = url.password = url.hash = '';
  if (kind === 'alertmanager') url.pathname = `${url.pathname.replace(/\/(api\/v2\/alerts\/?)?$/, '')}/api/v2/alerts`;
  // The id doesn't depend on credentials, which change. Receivers that differ only in them are numbered.
  let id = hash('sha256', kind + url.href).slice(0, 8);
  while (ids.has(id)) id = hash('sha256', id).slice(0, 8);
  ids.add(id);
  const fetch = fetchFor(url, proxy);

  async function request<T>(asked: ReceiverRequest, read: (response: Response) => Promise<T>): Promise<T> {
    const { method, path = '', body, tenant, timeoutMs, signal } = asked;
    const target = new URL(path, url);
    // A proxy may need the parameters of the configured URL.
    if (path) target.search = [url.search.slice(1), target.search.slice(1)].filter(Boolean).join('&');
    const headers = {
      'content-type': 'application/json',
      'user-agent': 'SignalDB',
      ...(kind === 'alertmanager' && { [tenantHeader]: tenant }),
      ...(credentials && { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` }),
      ...(await headersOf(address)),
    };
    const limit = AbortSignal.timeout(timeoutMs);
    try {
      const init = { method, headers, body: JSON.stringify(body) ?? null };
      return await read(await fetch(target, { ...init, signal: AbortSignal.any([signal, limit]) }));
    } catch (error) {
      if (error instanceof RangeError) throw error;
      const { code = 'unknown cause' } = ((error as Error).cause ?? {}) as { code?: string };
      throw new Error(limit.aborted ? `no response within ${timeoutMs} ms` : `the connection failed (${code})`);
    }
  }

  const post = (body: unknown, tenant: string, signal: AbortSignal) =>
    request({ method: 'POST', body, tenant, timeoutMs: sendMsMax, signal }, async (response) => ({
      status: response.status,
      error: await errorOf(response, kind, address),
    }));

  return {
    kind,
    id,
    host: url.host,
    alertsPerMessage: alertsPerMessageOf(address),
    readsMarkdown: !isSlack(url),
    request,
    async send(body, tenant, signal) {
      const first = await post(body, tenant, signal);
      // Before 0.27, Alertmanager rejects the alerts with names such as `service.name`, and stores the others.
      const renamed =
        first.status === 400 && kind === 'alertmanager' ? (await import('@signaldb/rules')).withClassicNames(body) : [];
      const { error } = renamed.length > 0 ? await post(renamed, tenant, signal) : first;
      if (error) throw error;
    },
  };
}

export function receiversOf(config: Pick<RulesConfig, 'alertmanagers' | 'webhooks'> & ProxySettings): Receiver[] {
  const { alertmanagers, webhooks } = config;
  const ids = new Set<string>();
  const hooks = [...new Set(webhooks)].map((text) => {
    const address = text.replace(/^slack\+/i, '');
    return createReceiver(address !== text || isSlack(new URL(address)) ? 'slack' : 'webhook', address, config, ids);
  });
  return [...[...new Set(alertmanagers)].map((url) => createReceiver('alertmanager', url, config, ids)), ...hooks];
}
