import { type SentSeries, sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import type { ClusterPorts } from './ports.ts';

/** An answer of Prometheus' API, with its HTTP status. */
export interface ApiAnswer {
  readonly code: number;
  readonly status: 'success' | 'error';
  // biome-ignore lint/suspicious/noExplicitAny: JSON of many shapes, looked at by tests
  readonly data?: any;
  readonly errorType?: string;
  readonly error?: string;
  readonly warnings?: readonly string[];
  readonly infos?: readonly string[];
}

type Parameters = Readonly<Record<string, string | number | readonly string[]>>;

/** A user of remote write and of the HTTP API. */
export interface PrometheusClient {
  /** Rejects unless everything was stored. */
  write(series: readonly SentSeries[], version?: 1 | 2): Promise<void>;
  ask(path: string, parameters?: Parameters, method?: 'GET' | 'POST'): Promise<ApiAnswer>;
}

/** A client of a server that receives at `writeOrigin` and answers under `apiRoot`. */
export function connectPrometheus(
  writeOrigin: string,
  apiRoot: string,
  headers: Readonly<Record<string, string>> = {},
): PrometheusClient {
  return {
    async write(series, version = 1) {
      const answer = await sendRemoteWrite(writeOrigin, series, version, headers);
      const text = await answer.text();
      if (answer.status !== 204) throw new Error(`remote write to ${writeOrigin}: ${answer.status} ${text}`);
    },
    async ask(path, parameters = {}, method = 'POST') {
      const form = new URLSearchParams(
        Object.entries(parameters).flatMap(([name, values]) =>
          [values].flat().map((value): [string, string] => [name, String(value)]),
        ),
      );
      const url = `${apiRoot}/api/v1/${path}`;
      const answer = await (method === 'GET'
        ? fetch(`${url}?${form}`, { headers })
        : fetch(url, { method, headers, body: form }));
      return { code: answer.status, ...((await answer.json()) as Omit<ApiAnswer, 'code'>) };
    },
  };
}

/** A client of one tenant of SignalDB. */
export const prometheusClientOf = ({ otlpHttp, routerHttp }: ClusterPorts, tenant = 'default'): PrometheusClient =>
  connectPrometheus(`http://127.0.0.1:${otlpHttp}`, `http://127.0.0.1:${routerHttp}/prometheus`, {
    'x-scope-orgid': tenant,
  });
