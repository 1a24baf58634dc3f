// The Alertmanagers and webhooks of the settings. Their URLs may contain secrets, so only their hosts are logged.
import { hash } from 'node:crypto';
import { unescape as decodePercents } from 'node:querystring';
import { tenantHeader } from '@signaldb/protocol';
import type { ReceiverKind } from '@signaldb/rules';
import type { RulesConfig } from './config.ts';
import { headersOf } from './credentials.ts';

export interface ReceiverRequest {
  readonly method: string;
  /** Relative to the URL that gets the notifications. Default: that URL. */
  readonly path?: string;
  readonly body?: unknown;
  readonly tenant: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface Receiver {
  readonly kind: ReceiverKind;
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

const sendMsMax = 10_000;
const rejections = [400, 413, 422, 500];

/** Creates a receiver whose id isn't among `ids`, and adds the id to them. */
export function createReceiver(kind: ReceiverKind, address: string, ids: Set<string> = new Set()): Receiver {
  const url = new URL(address);
  const credentials = url.username || url.password ? decodePercents(`${url.username}:${url.password}`) : undefined;
  url.username = url.password = url.hash = '';
  if (kind === 'alertmanager') url.pathname = `${url.pathname.replace(/\/(api\/v2\/alerts\/?)?$/, '')}/api/v2/alerts`;
  // The id doesn't depend on credentials, which change. Receivers that differ only in them are numbered.
  let id = hash('sha256', kind + url.href).slice(0, 8);
  while (ids.has(id)) id = hash('sha256', id).slice(0, 8);
  ids.add(id);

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
      // A redirect would turn the POST into a GET, which looks like a success.
      const init = { method, headers, body: JSON.stringify(body) ?? null, redirect: 'manual' } as const;
      return await read(await fetch(target, { ...init, signal: AbortSignal.any([signal, limit]) }));
    } catch (error) {
      if (error instanceof RangeError) throw error;
      const { code = 'unknown cause' } = ((error as Error).cause ?? {}) as { code?: string };
      throw new Error(limit.aborted ? `no response within ${timeoutMs} ms` : `the connection failed (${code})`);
    }
  }

  const post = (body: unknown, tenant: string, signal: AbortSignal): Promise<number> =>
    request({ method: 'POST', body, tenant, timeoutMs: sendMsMax, signal }, async (response) => {
      await response.body?.cancel();
      return response.status;
    });

  return {
    kind,
    id,
    host: url.host,
    request,
    async send(body, tenant, signal) {
      let status = await post(body, tenant, signal);
      // Before 0.27, Alertmanager rejects the alerts with names such as `service.name`, and stores the others.
      const renamed =
        status === 400 && kind === 'alertmanager' ? (await import('@signaldb/rules')).withClassicNames(body) : [];
      if (renamed.length > 0) status = await post(renamed, tenant, signal);
      if (status >= 300) throw new (rejections.includes(status) ? RejectedError : Error)(`HTTP status ${status}`);
    },
  };
}

export function receiversOf({ alertmanagers, webhooks }: Pick<RulesConfig, 'alertmanagers' | 'webhooks'>): Receiver[] {
  const ids = new Set<string>();
  const hooks = [...new Set(webhooks)].map((text) => {
    const address = text.replace(/^slack\+/i, '');
    const isSlack = address !== text || /^hooks\.slack(-gov)?\.com$/.test(new URL(address).hostname);
    return createReceiver(isSlack ? 'slack' : 'webhook', address, ids);
  });
  return [...[...new Set(alertmanagers)].map((url) => createReceiver('alertmanager', url, ids)), ...hooks];
}
