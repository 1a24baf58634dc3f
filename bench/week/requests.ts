// The spans, log lines and samples of a week, as OTLP requests. The same arguments give the same bytes.
import { remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { postUntilAccepted, protobufHeaders } from '../kit/sender.ts';
import { logRequests } from '../logs/lines.ts';
import { type ScrapeOptions, scrapes, seriesPerPod } from '../metrics/scrapes.ts';
import type { PeerProcess } from '../program.ts';
import { makeTraceRequests } from '../spans.ts';

export const signals = ['metrics', 'logs', 'traces'] as const;
export type Signal = (typeof signals)[number];

export interface Week {
  readonly spans: number;
  readonly lines: number;
  readonly series: number;
  /** The Unix time, in seconds, at which all data ends. */
  readonly end: number;
  /** The signals that have been stored. Default: all. */
  readonly signals?: readonly Signal[];
}

const daySeconds = 86_400;
/** For how long there is data of each signal. */
export const secondsOf = { metrics: 3 * daySeconds, logs: 7 * daySeconds, traces: 7 * daySeconds } as const;
/** This tenant has a fifth of the spans in the same week. */
export const sparseTenant = 'sparse';

const sampleSeconds = 15;
const scrapesPerRequest = 4;
const spansPerRequest = 500;

/** The scrapes that begin within some seconds from a Unix time. */
function scrapesOf(week: Week, start: number, seconds: number): Omit<ScrapeOptions, 'isRemoteWrite'> {
  const first = Math.ceil((start - week.end) / sampleSeconds);
  const steps = Math.ceil((start + seconds - week.end) / sampleSeconds) - first;
  const startMs = 1000 * (week.end + first * sampleSeconds);
  return { pods: Math.ceil(week.series / seriesPerPod), steps, startMs, intervalMs: 1000 * sampleSeconds, churn: 0 };
}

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
    const options = scrapesOf(week, start, seconds);
    const all = scrapes({ ...options, isRemoteWrite: false });
    // Protobuf messages that follow each other are one message.
    for (let left = options.steps; left > 0; left -= scrapesPerRequest)
      yield Buffer.concat(Array.from({ length: scrapesPerRequest }, () => all.next().value ?? []).flat());
  }
}

/** Sends the requests, several at a time. */
export async function send(
  url: string,
  requests: Generator<Uint8Array>,
  headers: Record<string, string> = protobufHeaders,
): Promise<void> {
  // Spans come in small requests, which would each wait for the disk.
  const requestsAtOnce = url.endsWith('/traces') ? 24 : 2;
  const sendEach = async () => {
    for (const body of requests) await postUntilAccepted(url, headers, body);
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, sendEach));
}

/** Sends what `requestsOf` gives, and waits until queries see it. A peer without OTLP gets the samples by remote write. */
export async function sendToPeer(peer: PeerProcess, week: Week, signal: Signal, start: number, seconds: number) {
  function* remoteWrites() {
    for (const requests of scrapes({ ...scrapesOf(week, start, seconds), isRemoteWrite: true })) yield* requests;
  }
  if (peer.lacksOtlp) await send(`${peer.apiUrl}/api/v1/write`, remoteWrites(), remoteWriteHeaders[1]);
  else await send(peer.otlpUrl, requestsOf(week, signal, start, seconds));
  await peer.flush(0);
}
