import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

type StringMap = Record<string, string>;

export interface SeenAlert {
  readonly labels: StringMap;
  readonly annotations: StringMap;
  readonly state: string;
  readonly activeAt: string;
  readonly value: string;
}

export interface SeenRule {
  readonly name: string;
  readonly language: string;
  readonly health: string;
  readonly lastError?: string;
  readonly lastEvaluation: string;
  readonly state?: string;
  readonly alerts?: SeenAlert[];
}

/** A user of the APIs of rules, at a router's URL. */
export function ruleClient(url: string, headers: StringMap = {}) {
  async function call(method: string, path: string, body?: string | object) {
    const sent = typeof body === 'string' || body instanceof Uint8Array ? body : body && JSON.stringify(body);
    const response = await fetch(url + path, { method, headers, ...(sent !== undefined && { body: sent as string }) });
    return { status: response.status, type: response.headers.get('content-type'), text: await response.text() };
  }
  async function json(method: string, path: string, body?: string | object) {
    const { status, text } = await call(method, path, body);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`);
    return JSON.parse(text);
  }
  const groups = async (query = ''): Promise<{ name: string; file: string; rules: SeenRule[] }[]> =>
    (await json('GET', `/prometheus/api/v1/rules${query}`)).data.groups;
  return {
    call,
    json,
    groups,
    rule: async (name: string) => (await groups()).flatMap(({ rules }) => rules).find((rule) => rule.name === name),
    alerts: async (): Promise<SeenAlert[]> => (await json('GET', '/prometheus/api/v1/alerts')).data.alerts,
    query: async (query: string): Promise<{ metric: StringMap; value?: [number, string]; histogram?: unknown[] }[]> =>
      (await json('GET', `/prometheus/api/v1/query?${new URLSearchParams({ query })}`)).data.result,
  };
}

/** An alert as Alertmanager or a webhook gets it. */
export interface PostedAlert extends Pick<SeenAlert, 'labels' | 'annotations'> {
  readonly status?: string;
  readonly startsAt: string;
  readonly endsAt: string;
  readonly generatorURL: string;
}

export type Receiver = Awaited<ReturnType<typeof startReceiver>>;

/** A server that accepts all notifications and keeps them. */
export async function startReceiver(host = '127.0.0.1') {
  // biome-ignore lint/suspicious/noExplicitAny: JSON of many shapes, looked at by tests
  const requests: { path: string; headers: IncomingHttpHeaders; atMs: number; body: any }[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request).catch(() => ''); // The sender may be killed.
    if (body) requests.push({ path: request.url!, headers: request.headers, atMs: Date.now(), body: JSON.parse(body) });
    response.end();
  });
  await once(server.listen(0, host), 'listening');
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}`,
    requests,
    /** The alerts with this name that were posted to a path, in Alertmanager's API or in its webhook format. */
    alertsAt: (path: string, name: string): PostedAlert[] =>
      requests
        .filter((request) => request.path === path)
        .flatMap(({ body }): PostedAlert[] => body.alerts ?? body)
        .filter(({ labels }) => labels.alertname === name),
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
