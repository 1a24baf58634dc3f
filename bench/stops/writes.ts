// Senders of all protocols that never repeat a request.
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, credentials } from '@grpc/grpc-js';
import { encodeRemoteWrite, remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import type { Ledger } from '../../tests/chaos/checks/ledger.ts';
import { spansOf } from '../../tests/chaos/checks/span-ids.ts';
import type { QueryLoad, QueryOutcome } from '../../tests/chaos/clients/query-load.ts';
import { sendOnce } from '../../tests/chaos/clients/send-once.ts';
import { makeTraceRequests } from '../spans.ts';

export interface WriteOptions {
  /** The acceptors' port for OTLP over gRPC. */
  readonly grpcPort: number;
  /** Ports for writes over HTTP, which take turns. */
  readonly httpPorts: readonly number[];
  readonly ledger: Ledger;
  /** The number of live series. Each gets a sample with every twentieth request. */
  readonly series: number;
  /** The time between two requests of a protocol. */
  readonly pauseMs: number;
}

const requestsPerScrape = 20;
const timeoutMs = 30_000;
const exportPath = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';

/** Starts a sender for each protocol. */
export function startWrites({ grpcPort, httpPorts, ledger, series, pauseMs }: WriteOptions): QueryLoad {
  const grpc = new Client(`127.0.0.1:${grpcPort}`, credentials.createInsecure());
  const startTimeNs = BigInt(Date.now()) * 1_000_000n;
  const traces = makeTraceRequests({
    ...{ requests: Number.MAX_SAFE_INTEGER, spansPerRequest: 10, spansPerSecond: 80 },
    ...{ seed: 1, startTimeNs },
  });

  async function post(
    turn: number,
    path: string,
    headers: Record<string, string>,
    body: Uint8Array<ArrayBuffer> | string,
  ) {
    const url = `http://127.0.0.1:${httpPorts[turn % httpPorts.length]}${path}`;
    await sendOnce(url, { headers, body, timeoutMs });
  }
  const call = (body: Uint8Array) =>
    new Promise<void>((resolve, reject) => {
      const options = { deadline: Date.now() + timeoutMs };
      const done = (error: Error | null) => (error ? reject(error) : resolve());
      grpc.makeUnaryRequest(exportPath, Buffer.from, (bytes) => bytes, body, options, done);
    });
  async function sendSpans(send: (body: Uint8Array) => Promise<void>): Promise<void> {
    const body = traces.next().value!;
    const request = ledger.send(spansOf(body));
    request.attempts++;
    try {
      await send(body);
      ledger.settle(request, 'acknowledged');
    } catch (error) {
      ledger.settle(request, 'given up');
      throw error;
    }
  }
  function samples(turn: number): Uint8Array<ArrayBuffer> {
    const share = Array.from({ length: Math.ceil(series / requestsPerScrape) }, (_, i) => ({
      labels: { __name__: i === 0 ? 'up' : `gauge_${i % 100}`, job: `${turn % requestsPerScrape}`, pod: `pod-${i}` },
      samples: [[Date.now(), turn] as const],
    }));
    return encodeRemoteWrite(share, 1);
  }
  const line = (turn: number) =>
    JSON.stringify({ streams: [{ stream: { service_name: 'shop' }, values: [[`${Date.now()}000000`, `${turn}`]] }] });
  const senders: Record<string, (turn: number) => Promise<void>> = {
    'OTLP gRPC': () => sendSpans(call),
    'OTLP HTTP': (turn) =>
      sendSpans((body) => post(turn, '/v1/traces', { 'content-type': 'application/x-protobuf' }, new Uint8Array(body))),
    'remote write': (turn) => post(turn, '/api/v1/write', remoteWriteHeaders[1], samples(turn)),
    'Loki push': (turn) => post(turn, '/loki/api/v1/push', { 'content-type': 'application/json' }, line(turn)),
  };

  async function attempt(kind: string, sent: Promise<void>): Promise<QueryOutcome> {
    const beganMs = performance.now();
    const failure = await sent.catch(
      ({ message, cause }: Error) => `${kind}: ${message}${cause instanceof Error ? ` (${cause.message})` : ''}`,
    );
    return { kind, tookMs: performance.now() - beganMs, ...(failure && { failure }) };
  }

  const outcomes: Promise<QueryOutcome>[] = [];
  let isStopped = false;
  const running = Object.entries(senders).map(async ([kind, send], index, all) => {
    await sleep((pauseMs * index) / all.length);
    for (let turn = 0; !isStopped; turn++) {
      outcomes.push(attempt(kind, send(turn)));
      await sleep(pauseMs);
    }
  });
  return {
    async during(run) {
      const first = outcomes.length;
      await run();
      return Promise.all(outcomes.slice(first));
    },
    async stop() {
      isStopped = true;
      await Promise.all(running);
      await Promise.all(outcomes);
      grpc.close();
    },
  };
}
