// The spans, log lines and samples of a week, as OTLP requests. The same arguments give the same bytes.
import { logRequests } from '../logs/lines.ts';
import { scrapes, seriesPerPod } from '../metrics/scrapes.ts';
import { postUntilAccepted, protobufHeaders } from '../post.ts';
import { makeTraceRequests } from '../spans.ts';

export const signals = ['metrics', 'logs', 'traces'] as const;
export type Signal = (typeof signals)[number];

export interface Week {
  readonly spans: number;
  readonly lines: number;
  readonly series: number;
  /** The Unix time, in seconds, at which all data ends. */
  readonly end: number;
}

const daySeconds = 86_400;
/** For how long there is data of each signal. */
export const secondsOf = { metrics: 3 * daySeconds, logs: 7 * daySeconds, traces: 7 * daySeconds } as const;
/** This tenant has a fifth of the spans in the same week. */
export const sparseTenant = 'sparse';

const sampleSeconds = 15;
const scrapesPerRequest = 4;
const spansPerRequest = 500;

/** The requests of a signal for some seconds from a Unix time, at the week's rates. */
export function* requestsOf(week: Week, signal: Signal, start: number, seconds: number): Generator<Uint8Array> {
  const startNs = BigInt(start) * 1_000_000_000n;
  if (signal === 'logs') {
    const linesPerSecond = week.lines / secondsOf.logs;
    yield* logRequests({ lines: Math.ceil(seconds * linesPerSecond), linesPerSecond, startNs });
  } else if (signal === 'traces') {
    const spansPerSecond = week.spans / secondsOf.traces;
    const spans = Math.ceil(seconds * spansPerSecond);
    const size = Math.min(spans, spansPerRequest);
    const requests = Math.round(spans / size);
    yield* makeTraceRequests({ requests, spansPerRequest: size, spansPerSecond, startTimeNs: startNs, seed: start });
  } else {
    const [pods, steps] = [Math.ceil(week.series / seriesPerPod), Math.ceil(seconds / sampleSeconds)];
    const options = { pods, steps, startMs: 1000 * start, intervalMs: 1000 * sampleSeconds };
    const all = scrapes({ ...options, churn: 0, isRemoteWrite: false });
    // Protobuf messages that follow each other are one message.
    for (let left = steps; left > 0; left -= scrapesPerRequest)
      yield Buffer.concat(Array.from({ length: scrapesPerRequest }, () => all.next().value ?? []).flat());
  }
}

/** Sends each request to all URLs, several at a time. */
export async function send(urls: readonly string[], requests: Generator<Uint8Array>, tenant?: string): Promise<void> {
  const headers = { ...protobufHeaders, ...(tenant && { 'x-scope-orgid': tenant }) };
  // Spans come in small requests, which would each wait for the disk.
  const requestsAtOnce = urls[0]!.endsWith('/traces') ? 24 : 2;
  const sendEach = async () => {
    for (const body of requests) await Promise.all(urls.map((url) => postUntilAccepted(url, headers, body)));
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, sendEach));
}
