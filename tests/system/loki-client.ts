// Loki's API as its clients use it.
import { jsonPush, type Stream } from '@signaldb/loki-streams/testing/push-request';
import { WebSocket } from 'ws';
import type { ClusterPorts } from './ports.ts';

type Texts = Readonly<Record<string, string>>;

/** A stream of an answer. */
export interface AnsweredStream {
  readonly stream: Texts;
  readonly values: readonly (readonly [time: string, line: string, labels?: object])[];
}

/** An open tail. */
export interface Tail {
  readonly socket: WebSocket;
  readonly messages: readonly string[];
  readonly lines: readonly string[];
  /** Resolves with the code of the connection's end. */
  readonly closed: Promise<number>;
}

/** @param common headers of all requests */
export function lokiClient(
  { otlpHttp, routerHttp }: Pick<ClusterPorts, 'otlpHttp' | 'routerHttp'>,
  common: Texts = {},
) {
  const api = `127.0.0.1:${routerHttp}/loki/api/v1`;
  return {
    async push(streams: readonly Stream[]): Promise<void> {
      const headers = { ...common, 'content-type': 'application/json' };
      const answer = await fetch(`http://127.0.0.1:${otlpHttp}/loki/api/v1/push`, {
        method: 'POST',
        headers,
        body: jsonPush(streams).toString(),
      });
      if (answer.status !== 204) throw new Error(`${answer.status} ${await answer.text()}`);
    },

    async ask(path: string, params: Texts = {}, headers: Texts = {}, method: 'GET' | 'POST' = 'GET') {
      const form = new URLSearchParams(params);
      const options = { method, headers: { ...common, ...headers }, ...(method === 'POST' && { body: form }) };
      const answer = await fetch(`http://${api}/${path}${method === 'GET' ? `?${form}` : ''}`, options);
      const text = await answer.text();
      return {
        status: answer.status,
        text,
        json: answer.headers.get('content-type')?.includes('json') ? JSON.parse(text) : undefined,
      };
    },

    /** Rejects with the status and text of a refusal. */
    tail(params: Texts, headers: Texts = {}): Promise<Tail> {
      const socket = new WebSocket(`ws://${api}/tail?${new URLSearchParams(params)}`, {
        headers: { ...common, ...headers },
      });
      const [messages, lines] = [[] as string[], [] as string[]];
      socket.on('message', (data) => {
        messages.push(String(data));
        for (const { values } of JSON.parse(String(data)).streams as AnsweredStream[])
          for (const [, line] of values) lines.push(line);
      });
      const closed = new Promise<number>((resolve) => socket.on('close', resolve));
      return new Promise((resolve, reject) => {
        socket.on('open', () => resolve({ socket, messages, lines, closed })).on('error', reject);
        socket.on('unexpected-response', (_, answer) => {
          answer.toArray().then((parts) => reject(new Error(`${answer.statusCode} ${parts.join('')}`)), reject);
        });
      });
    },
  };
}
