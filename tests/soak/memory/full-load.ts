import { setTimeout as sleep } from 'node:timers/promises';
import { Status } from '@signaldb/grpc';
import { makeTraceRequests } from '../../../bench/spans.ts';
import { createOtlpCaller } from '../../chaos/clients/otlp-call.ts';

export interface FullLoadOptions {
  readonly port: number;
  /** When the first span begins, in milliseconds since 1970. */
  readonly startTimeMs: number;
  /** Default: spans are sent until `stop` is called. */
  readonly spans?: number;
}

/** Clients that send spans as fast as they are accepted, and repeat what is refused. */
export interface FullLoad {
  readonly acknowledgedSpans: number;
  /** The number of attempts that were refused or not answered in time, and then repeated. */
  readonly repeats: number;
  /** Answers after which an OTLP client would drop its request. */
  readonly problems: readonly string[];
  /** Resolves when all requests that were begun are acknowledged. */
  readonly done: Promise<unknown>;
  stop(): void;
}

const spansPerRequest = 500;
const requestsAtOnce = 32;
/** How densely the spans' own times lie. */
export const spansPerSecond = 100_000;
/** A request that fails this often in a row is given up. */
const attemptsMax = 120;

export function startFullLoad({ port, startTimeMs, spans = Number.MAX_SAFE_INTEGER }: FullLoadOptions): FullLoad {
  const callers = [0, 1].map(() => createOtlpCaller(`http://127.0.0.1:${port}`));
  const bodies = makeTraceRequests({
    requests: Math.ceil(spans / spansPerRequest),
    spansPerRequest,
    spansPerSecond,
    seed: startTimeMs % 2 ** 31,
    startTimeNs: BigInt(startTimeMs) * 1_000_000n,
  });
  const load = { acknowledgedSpans: 0, repeats: 0, problems: [] as string[] };

  async function send(body: Uint8Array, client: number): Promise<void> {
    for (let attempts = 1; ; attempts++) {
      const attempt = await callers[client % callers.length]!.export(body);
      if (attempt.isAcknowledged) break;
      const { status, retryDelayMs } = attempt;
      const mayRepeat =
        retryDelayMs !== undefined || status === Status.UNAVAILABLE || status === Status.DEADLINE_EXCEEDED;
      if (!mayRepeat || attempts === attemptsMax) {
        load.problems.push(`a request was given up after ${attempts} attempts, with the gRPC status ${status}`);
        return;
      }
      load.repeats++;
      await sleep(retryDelayMs ?? 1000);
    }
    load.acknowledgedSpans += spansPerRequest;
  }

  const clients = Array.from({ length: requestsAtOnce }, async (_, client) => {
    for (let next = bodies.next(); !next.done; next = bodies.next()) await send(next.value, client);
  });
  const done = Promise.all(clients).finally(() => {
    for (const caller of callers) caller.close();
  });
  return Object.assign(load, { done, stop: () => void bodies.return(undefined) });
}
