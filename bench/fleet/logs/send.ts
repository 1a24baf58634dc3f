import { Agent } from 'node:http';
import { gzipSync } from 'node:zlib';
import { gzipHeaders, postUntilAccepted } from '../../kit/sender.ts';
import { pause } from '../../kit/system.ts';
import { type Line, type LineRequest, requestsOf } from './lines.ts';

/** The Collectors of 200 nodes send independently. */
const requestsAtOnce = 64;

/** Spreads the requests of each second over the next one. */
export function* scheduled(seconds: Iterable<Line[]>): Generator<LineRequest & { dueMs: number }> {
  for (const lines of seconds) {
    if (lines.length === 0) continue;
    const requests = [...requestsOf(lines)];
    const endMs = Number(lines.at(-1)!.timeNs / 1_000_000n);
    yield* requests.map((one, i) => ({ ...one, dueMs: endMs + (1000 * i) / requests.length }));
  }
}

/**
 * Sends each request to all URLs, compressed as the Collector does. Returns the numbers of requests and lines.
 * @param pace with `isRealTime`, the requests of a second are spread over the next one, by a clock that is set back by
 * `clockBackMs`. Otherwise none waits
 * @param onProgress gets a Unix time in milliseconds, before which all lines are acknowledged
 */
export async function sendLines(
  urls: readonly string[],
  seconds: Iterable<Line[]>,
  pace: { readonly isRealTime: boolean; readonly clockBackMs: number },
  onProgress?: (ms: number) => void,
) {
  // Each node's Collector has its own connections.
  const agents = new Map<string, Agent>();
  const queue = scheduled(seconds);
  const sent = { requests: 0, lines: 0 };
  const pendingMs: number[] = [];
  const sendEach = async (_: unknown, sender: number) => {
    for (const { node, rows, body, dueMs } of queue) {
      pendingMs[sender] = dueMs;
      // A request is due within two seconds of its lines.
      onProgress?.(Math.min(...pendingMs) - 2000);
      const agent = agents.get(node) ?? new Agent({ keepAlive: true });
      agents.set(node, agent);
      const bytes = gzipSync(body, { level: 1 });
      if (pace.isRealTime) await pause(Math.max(0, dueMs + pace.clockBackMs - Date.now()));
      await Promise.all(urls.map((url) => postUntilAccepted(url, gzipHeaders, bytes, { agent })));
      sent.requests++;
      sent.lines += rows;
    }
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, sendEach)).finally(() => {
    for (const agent of agents.values()) agent.destroy();
  });
  return sent;
}
