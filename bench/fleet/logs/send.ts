import { Agent, request } from 'node:http';
import { gzipSync } from 'node:zlib';
import { protobufHeaders } from '../../post.ts';
import { pause } from '../../system.ts';
import { type Line, requestsOf } from './lines.ts';

/** The Collectors of 200 nodes send independently. */
const requestsAtOnce = 64;
const headers = { ...protobufHeaders, 'content-encoding': 'gzip' };

/** Sends compressed OTLP until it is accepted. `fetch` would take more CPU time than the servers. */
export async function deliver(url: string, body: Buffer, agent: Agent): Promise<void> {
  for (; ; await pause(200)) {
    const status = await new Promise<number>((resolve, reject) => {
      const call = request(url, { method: 'POST', agent, headers }, (response) =>
        response.resume().on('end', () => resolve(response.statusCode!)),
      );
      call.on('error', reject).end(body);
    });
    if (status < 300) return;
    if (status !== 429 && status !== 503) throw new Error(`${url} responds with ${status}`);
  }
}

function* scheduled(seconds: Iterable<Line[]>): Generator<{ node: string; body: Uint8Array; dueMs: number }> {
  for (const lines of seconds) {
    const requests = [...requestsOf(lines)];
    const endMs = Number(lines.at(-1)!.timeNs / 1_000_000n);
    yield* requests.map((one, i) => ({ ...one, dueMs: endMs + (1000 * i) / requests.length }));
  }
}

/**
 * Sends each request to all URLs, compressed as the Collector does. Returns the number of requests.
 * @param isRealTime whether the requests of a second are spread over the next one. Otherwise none waits
 * @param onProgress gets a Unix time in milliseconds, before which all lines are acknowledged
 */
export async function sendLines(
  urls: readonly string[],
  seconds: Iterable<Line[]>,
  isRealTime: boolean,
  onProgress?: (ms: number) => void,
) {
  // Each node's Collector has its own connections.
  const agents = new Map<string, Agent>();
  const queue = scheduled(seconds);
  let requests = 0;
  const pendingMs: number[] = [];
  const sendEach = async (_: unknown, sender: number) => {
    for (const { node, body, dueMs } of queue) {
      pendingMs[sender] = dueMs;
      // A request is due within two seconds of its lines.
      onProgress?.(Math.min(...pendingMs) - 2000);
      const agent = agents.get(node) ?? new Agent({ keepAlive: true });
      agents.set(node, agent);
      const bytes = gzipSync(body, { level: 1 });
      if (isRealTime) await pause(Math.max(0, dueMs - Date.now()));
      await Promise.all(urls.map((url) => deliver(url, bytes, agent)));
      requests++;
    }
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, sendEach)).finally(() => {
    for (const agent of agents.values()) agent.destroy();
  });
  return requests;
}
