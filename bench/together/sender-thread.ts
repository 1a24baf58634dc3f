// Sends one signal in real time. Each has a thread, so that making requests doesn't delay the timing of others.
import { subscribe } from 'node:diagnostics_channel';
import { Agent, type IncomingMessage } from 'node:http';
import { parentPort, workerData } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { intervalMs } from '../fleet/cluster.ts';
import { cluster, type Line, linesBySecond } from '../fleet/logs/lines.ts';
import { deliver, sendLines } from '../fleet/logs/send.ts';
import { sendStream } from '../fleet/send.ts';
import { encodeSpans, spansOf, tracesPerSecond } from '../month/hour/spans.ts';
import { quantile } from '../report.ts';
import { pause } from '../system.ts';
import { setClockBack } from './clock.ts';

export interface Load {
  readonly signal: 'spans' | 'lines' | 'samples';
  readonly url: string;
  readonly nodes: number;
  /** A Unix time in seconds. */
  readonly start: number;
  readonly seconds: number;
  readonly clockBackMs: number;
}

export interface Writes {
  readonly rows: number;
  readonly durationsMs: readonly number[];
  /** How many of these ended in the first minute, when all series are new. */
  readonly early: number;
  /** Attempts that had to be repeated. */
  readonly failures: number;
}

const { signal, url, nodes, start, seconds, clockBackMs } = workerData as Load;
const share = nodes / cluster.nodes;
/** Each batch has about 1,000 spans. */
const batches = Math.ceil(10 * share);

const senders: Record<Load['signal'], () => Promise<number>> = {
  async spans() {
    const agent = new Agent({ keepAlive: true });
    const sent: Promise<void>[] = [];
    let rows = 0;
    for (let second = 0; second < seconds; second++) {
      const spans = spansOf(second, Math.round(share * tracesPerSecond));
      rows += spans.length;
      for (const [i, batch] of [...Map.groupBy(spans, ({ pod }) => pod % batches).values()].entries()) {
        await pause(Math.max(0, 1000 * (start + second + 1 + i / batches) - Date.now()));
        sent.push(deliver(`${url}/v1/traces`, gzipSync(encodeSpans(batch, start + second), { level: 1 }), agent));
      }
    }
    await Promise.all(sent);
    return rows;
  },
  async lines() {
    const names = new Set(Array.from({ length: nodes }, (_, i) => cluster.namesOf(Math.floor(i / share), 0).node));
    let rows = 0;
    function* ofNodes(): Generator<Line[]> {
      for (const all of linesBySecond(start, seconds)) {
        const lines = all.filter(({ container }) => names.has(container.node));
        rows += lines.length;
        if (lines.length > 0) yield lines;
      }
    }
    await sendLines([`${url}/v1/logs`], ofNodes(), true);
    return rows;
  },
  async samples() {
    const [pods, rounds] = [Math.round(share * cluster.pods), (1000 * seconds) / intervalMs];
    const { samples } = await sendStream(
      { pods, rounds, endMs: 1000 * (start + seconds), protocol: 'remote-write' },
      { urls: [`${url}/api/v1/write`], senders: 1, connections: 8, isRealTime: true },
    );
    return samples;
  },
};

const beganMs = new WeakMap<object, number>();
const durationsMs: number[] = [];
let [early, failures] = [0, 0];
subscribe('http.client.request.created', (event) =>
  beganMs.set((event as { request: object }).request, performance.now()),
);
subscribe('http.client.request.error', () => failures++);
subscribe('http.client.response.finish', (event) => {
  const { request, response } = event as { request: object; response: IncomingMessage };
  durationsMs.push(performance.now() - beganMs.get(request)!);
  if (Date.now() < 1000 * (start + 60)) early++;
  if (response.statusCode! >= 300) failures++;
});

let reported = 0;
setInterval(() => {
  const times = [0.5, 0.99, 1].map((q) => Math.round(quantile(durationsMs.slice(reported), q)));
  reported = durationsMs.length;
  console.error(`${signal}: median, p99 and worst write ${times.join(', ')} ms; ${failures} failed so far`);
}, 60_000).unref();

setClockBack(clockBackMs);
const rows = await senders[signal]();
parentPort!.postMessage({ rows, durationsMs, early, failures } satisfies Writes);
