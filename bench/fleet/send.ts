// Sends a stream over a few lasting connections, as the shards of Prometheus' remote write do.
import { setTimeout as sleep } from 'node:timers/promises';
import { isTransient, postUntilAccepted, type Reply } from '../kit/sender.ts';
import { writeHeaders } from './remote-write.ts';
import { fleetStream, type Request, type StreamOptions } from './stream.ts';

export interface SendOptions {
  /** They get the requests in turn, as behind a load balancer. */
  readonly urls: readonly string[];
  /** The samples of a series always come from the same sender. */
  readonly senders: number;
  readonly connections: number;
  /** Whether a request waits for the time of its samples. Otherwise it is sent as soon as a connection is free. */
  readonly isRealTime: boolean;
  /** How far the stream's clock is behind the machine's. */
  readonly clockBackMs?: number;
}

export interface Sent {
  samples: number;
  bytes: number;
  /** Attempts that got 429, a server error or no response, and were repeated. */
  failedRequests: number;
  /** In real time: the longest time from a request's newest sample to its acknowledgement, after the first round. */
  delayMsMax: number;
}

const retryPauseMs = 200;
const retryMsMax = 120_000;

/**
 * @param rounds yields the requests, of which this sends `stream.rounds` rounds. A later call can continue with it
 * @throws if a request is rejected as invalid, or keeps failing for two minutes
 */
export async function sendStream(
  stream: StreamOptions,
  options: SendOptions,
  rounds: Iterator<Request[]> = fleetStream(stream),
): Promise<Sent> {
  const { urls, senders, connections, isRealTime, clockBackMs = 0 } = options;
  const now = () => Date.now() - clockBackMs;
  let turn = 0;
  const sent: Sent = { samples: 0, bytes: 0, failedRequests: 0, delayMsMax: 0 };
  let isOver = false;
  const send = (shard: number, body: Buffer) => {
    const url = urls[turn++ % urls.length]!;
    const headers = { ...writeHeaders, 'x-signaldb-sender': `sender-${shard % senders}` };
    const deadline = Date.now() + retryMsMax;
    const retry = (reply: Reply) => {
      sent.failedRequests++;
      return isTransient(reply) && Date.now() < deadline && !isOver ? retryPauseMs : undefined;
    };
    return postUntilAccepted(url, headers, body, { retry, timeout: retryMsMax });
  };
  try {
    for (let round = 0; round < stream.rounds; round++) {
      const queue = (rounds.next().value as Request[]).values();
      const sendEach = async () => {
        for (const { shard, dueMs, samples, body } of queue) {
          if (isOver) return;
          const bytes = await body();
          if (isRealTime && dueMs > now()) await sleep(dueMs - now());
          await send(shard, bytes);
          sent.samples += samples;
          sent.bytes += bytes.length;
          if (isRealTime && round > 0) sent.delayMsMax = Math.max(sent.delayMsMax, now() - dueMs);
        }
      };
      // A round ends before the next one begins, so that the samples of each series arrive in order.
      await Promise.all(Array.from({ length: connections }, sendEach));
    }
    return sent;
  } finally {
    isOver = true;
  }
}
