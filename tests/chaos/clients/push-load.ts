// Senders of log lines and samples, from pods that are replaced all the time.
import { jsonPush } from '@signaldb/loki-streams/testing/push-request';
import { encodeRemoteWrite, remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import type { Ledger } from '../checks/ledger.ts';
import { postOnce } from './otlp-call.ts';
import { type RetryOptions, sendWithRetries } from './retry.ts';
import { type Load, startSteadyLoad } from './steady.ts';

/** A line or a sample. Its id is the text of the line, or the value of the sample. */
export interface Item {
  readonly id: number;
  readonly pod: string;
}

/** A request in one of the protocols. */
export interface Push {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export interface PushLoadOptions extends RetryOptions {
  /** The HTTP port of the acceptors. Each attempt has a new connection, so senders keep changing their acceptor. */
  readonly port: number;
  readonly ledger: Ledger;
  /** The senders whose requests of this load are divided by series. */
  readonly dividedSenders?: readonly string[];
  /** The time between two requests. Default: 250 ms. */
  readonly intervalMs?: number;
  readonly encode: (items: readonly Item[], timeMs: number, requestNumber: number) => Push;
}

const pods = 20;
const senders = 7;

/** Each request has one item of each pod. Every request replaces the oldest pod by a new one. */
export function startPushLoad(options: PushLoadOptions): Load {
  const { port, ledger, encode, intervalMs = 250 } = options;
  let timeMs = 0;
  return startSteadyLoad(intervalMs, async () => {
    const number = ledger.requests.length;
    // A series has at most one sample for each millisecond.
    timeMs = Math.max(Date.now(), timeMs + 1);
    const items = Array.from({ length: pods }, (_, i) => ({ id: number * pods + i, pod: `pod-${number + i}` }));
    const sender = `sender-${number % senders}`;
    const isDivided = options.dividedSenders?.includes(sender) ?? false;
    const request = ledger.send({ ids: items.map(({ id }) => String(id)), isDivided });
    const { path, headers, body } = encode(items, timeMs, number);
    const own = { ...headers, connection: 'close', 'x-signaldb-sender': sender };
    const isAcknowledged = await sendWithRetries(() => {
      request.attempts++;
      return postOnce(`http://127.0.0.1:${port}${path}`, own, body);
    }, options);
    ledger.settle(request, isAcknowledged ? 'acknowledged' : 'given up');
  });
}

/** Lines of the streams `{job="chaos"}`, for Loki's API. */
export function lokiPush(items: readonly Item[], timeMs: number): Push {
  const timeNs = BigInt(timeMs) * 1_000_000n;
  const body = jsonPush(
    items.map(({ id, pod }) => ({ labels: { job: 'chaos', pod }, entries: [[timeNs, String(id)]] })),
  );
  return { path: '/loki/api/v1/push', headers: { 'content-type': 'application/json' }, body };
}

/** Samples of the gauge `chaos_sample`, in turn by both versions of remote write. */
export function remoteWrite(items: readonly Item[], timeMs: number, requestNumber: number): Push {
  const version = requestNumber % 2 === 0 ? 1 : 2;
  const series = items.map(({ id, pod }) => ({
    labels: { __name__: 'chaos_sample', pod },
    samples: [[timeMs, id] as const],
  }));
  return { path: '/api/v1/write', headers: remoteWriteHeaders[version], body: encodeRemoteWrite(series, version) };
}

/** Data points of the sum `chaos_point`, by OTLP. */
export function otlpSums(items: readonly Item[], timeMs: number): Push {
  const dataPoints = items.map(({ id, pod }) => ({
    attributes: [{ key: 'pod', value: { stringValue: pod } }],
    timeUnixNano: `${timeMs}000000`,
    asDouble: id,
  }));
  const metrics = [{ name: 'chaos_point', sum: { aggregationTemporality: 2, isMonotonic: false, dataPoints } }];
  const body = Buffer.from(JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] }));
  return { path: '/v1/metrics', headers: { 'content-type': 'application/json' }, body };
}
