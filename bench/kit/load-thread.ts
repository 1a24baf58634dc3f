// Generates one signal of `sendLoad`, and sends it.
import { parentPort, workerData } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { intervalMs } from '../fleet/cluster.ts';
import { cluster, linesBySecond } from '../fleet/logs/lines.ts';
import { scheduled } from '../fleet/logs/send.ts';
import { fleetStream } from '../fleet/stream.ts';
import { encodeSpans, spansOf, tracesPerSecond } from '../month/hour/spans.ts';
import { pauseUntil, setClockBack } from './clock.ts';
import { type Batch, Collector, type Signal, type Write } from './collector.ts';
import { type Load, podsPerNode } from './load.ts';

const { signal, url, nodes, start, seconds, clockBackMs } = workerData as Load & { signal: Signal };
const share = nodes / cluster.nodes;

const generators: Record<Signal, () => AsyncGenerator<Omit<Batch, 'signal'> & { sender: string; dueMs: number }>> = {
  async *spans() {
    // Each batch has about 1,000 spans.
    const batches = Math.ceil(10 * share);
    for (let second = 0; second < seconds; second++) {
      const spans = spansOf(second, Math.round(share * tracesPerSecond));
      for (const [i, batch] of [...Map.groupBy(spans, ({ pod }) => pod % batches).values()].entries()) {
        const body = gzipSync(encodeSpans(batch, start + second), { level: 1 });
        const dueMs = 1000 * (start + second + 1 + i / batches);
        yield { sender: `gateway-${i}`, lane: second % 4, dueMs, rows: batch.length, body };
      }
    }
  },
  async *lines() {
    let turn = 0;
    for (const { node, dueMs, rows, body } of scheduled(linesBySecond(start, seconds, nodes)))
      yield { sender: node, lane: turn++ % 4, dueMs, rows, body: gzipSync(body, { level: 1 }) };
  },
  async *samples() {
    const rounds = Math.ceil((1000 * seconds) / intervalMs);
    const endMs = 1000 * start + rounds * intervalMs;
    for (const requests of fleetStream({ pods: podsPerNode * nodes, rounds, endMs }))
      for (const { shard, dueMs, samples, body } of requests)
        if (dueMs < 1000 * (start + seconds))
          yield { sender: 'prometheus', lane: shard % 8, dueMs, rows: samples, body: Buffer.from(await body()) };
  },
};

setClockBack(clockBackMs);
const collectors = new Map<string, Collector>();
const writes: Promise<Write>[] = [];
for await (const { sender, dueMs, ...batch } of generators[signal]()) {
  if (!collectors.has(sender)) collectors.set(sender, new Collector(url, sender));
  await pauseUntil(dueMs);
  writes.push(collectors.get(sender)!.send({ signal, ...batch }, dueMs + 60_000));
}
parentPort!.postMessage(await Promise.all(writes));
