import { makeTraceRequests } from '../../../bench/spans.ts';
import type { Ledger } from '../checks/ledger.ts';
import { spansOf } from '../checks/span-ids.ts';
import { createOtlpCaller, createOtlpHttpCaller } from './otlp-call.ts';
import { type RetryOptions, sendWithRetries } from './retry.ts';
import { type Load, startSteadyLoad } from './steady.ts';

export interface SpanLoadOptions extends RetryOptions {
  readonly port: number;
  /** Default: grpc. */
  readonly protocol?: 'grpc' | 'http';
  /** Default 127.0.0.1. */
  readonly host?: string;
  readonly tls?: boolean;
  /** Sent with each request, such as a token. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly spansPerSecond: number;
  readonly seed: number;
  readonly ledger: Ledger;
}

const spansPerRequest = 50;
const connections = 6;

/** Sends spans like OpenTelemetry SDKs, and records the outcome of each request in the ledger. */
export function startSpanLoad(options: SpanLoadOptions): Load {
  const { host = '127.0.0.1', port, tls = false, headers, spansPerSecond, seed, ledger } = options;
  const origin = `${tls ? 'https' : 'http'}://${host}:${port}`;
  const createCaller = options.protocol === 'http' ? createOtlpHttpCaller : createOtlpCaller;
  const callers = Array.from({ length: connections }, () => createCaller(origin, headers));
  const bodies = makeTraceRequests({
    requests: Number.MAX_SAFE_INTEGER,
    spansPerRequest,
    spansPerSecond,
    seed,
    startTimeNs: BigInt(Date.now()) * 1_000_000n,
  });
  const load = startSteadyLoad((1000 * spansPerRequest) / spansPerSecond, async () => {
    const body = bodies.next().value!;
    const request = ledger.send(spansOf(body));
    const caller = callers[request.number % callers.length]!;
    const isAcknowledged = await sendWithRetries(() => {
      request.attempts++;
      return caller.export(body);
    }, options);
    ledger.settle(request, isAcknowledged ? 'acknowledged' : 'given up');
  });
  return {
    async stop() {
      await load.stop();
      for (const caller of callers) caller.close();
    },
  };
}
