import { setTimeout as sleep } from 'node:timers/promises';
import { Status } from '@signaldb/grpc';
import type { Random } from '../../../bench/shop/random.ts';

/** The outcome of one attempt. */
export type Attempt =
  | { readonly isAcknowledged: true }
  | {
      readonly isAcknowledged: false;
      /** The gRPC status. It is UNAVAILABLE for a broken connection and DEADLINE_EXCEEDED for a late answer. */
      readonly status: number;
      /** When the request may be repeated, if the server said so. */
      readonly retryDelayMs?: number | undefined;
    };

export interface RetryOptions {
  readonly random: Random;
  /** Called after each failed attempt. */
  readonly onFailure: (status: number) => void;
  /** Whether a few clients end after their first attempt. Default: true. */
  readonly hasLostClients?: boolean;
}

/**
 * The statuses after which an OTLP client sends the same bytes again
 * (https://opentelemetry.io/docs/specs/otlp/#failures). RESOURCE_EXHAUSTED only counts with a RetryInfo.
 */
const retryable = new Set<number>([
  Status.CANCELLED,
  Status.DEADLINE_EXCEEDED,
  Status.ABORTED,
  Status.OUT_OF_RANGE,
  Status.UNAVAILABLE,
  Status.DATA_LOSS,
]);

/**
 * The delays of the OpenTelemetry SDKs: from 1 s to 5 s, each 1.5 times the previous one, with a random difference of
 * up to a fifth.
 */
const backoff = { firstMs: 1_000, factor: 1.5, msMax: 5_000, jitter: 0.2 };

/** After this time, a request is given up. */
const elapsedMsMax = 90_000;

/** One in this many requests comes from a client that ends after its first attempt, so it is never repeated. */
const requestsPerLostClient = 50;

/**
 * Repeats a request until it is acknowledged, like an OpenTelemetry SDK. Returns false if it was given up, so that its
 * outcome is unknown.
 */
export async function sendWithRetries(
  attempt: () => Promise<Attempt>,
  { random, onFailure, hasLostClients = true }: RetryOptions,
): Promise<boolean> {
  const deadline = performance.now() + elapsedMsMax;
  const isLost = hasLostClients && random.chance(1 / requestsPerLostClient);
  for (let delayMs = backoff.firstMs; ; delayMs = Math.min(backoff.msMax, delayMs * backoff.factor)) {
    const outcome = await attempt();
    if (outcome.isAcknowledged) return true;
    const { status, retryDelayMs } = outcome;
    onFailure(status);
    const mayRetry = retryable.has(status) || (status === Status.RESOURCE_EXHAUSTED && retryDelayMs !== undefined);
    const jitter = 1 + backoff.jitter * (2 * random.next() - 1);
    const waitMs = retryDelayMs ?? delayMs * jitter;
    if (!mayRetry || isLost || performance.now() + waitMs > deadline) return false;
    await sleep(waitMs);
  }
}
