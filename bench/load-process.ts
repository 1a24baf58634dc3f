// Sends the load from its own process. Takes its options as JSON in the first argument, and prints its report as JSON.
import { sendAll } from './kit/grpc-sender.ts';
import { makeTraceRequests } from './spans.ts';

/** The options of the load process. */
export interface LoadOptions {
  readonly url: string;
  readonly requests: number;
  readonly spansPerRequest: number;
  readonly concurrency: number;
  readonly seed: number;
  /** When the first span begins, in milliseconds since 1970. The others follow as in `makeTraceRequests`. */
  readonly startTimeMs: number;
}

const options = JSON.parse(process.argv[2]!) as LoadOptions;
const { url, concurrency, startTimeMs, ...others } = options;
const generated = makeTraceRequests({ ...others, startTimeNs: BigInt(startTimeMs) * 1_000_000n });
// The requests are encoded before the clock starts, so that only sending is measured.
const bodies = [...generated];
const bytes = bodies.reduce((sum, body) => sum + body.byteLength, 0);
process.stdout.write('ready\n');
await new Promise((resolve) => process.stdin.once('data', resolve));
const began = performance.now();
const report = await sendAll(bodies, { url, concurrency });
const at = (share: number) =>
  report.latenciesMs[Math.min(report.latenciesMs.length - 1, Math.floor(report.latenciesMs.length * share))];
process.stdout.write(
  `${JSON.stringify({ seconds: (performance.now() - began) / 1000, bytes, acknowledged: report.acknowledged, refused: report.refused, p50: at(0.5), p99: at(0.99) })}\n`,
);
process.exit(0);
