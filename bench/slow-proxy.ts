// A proxy that makes an S3 server on this machine as slow as a remote one, and records the reads of tables' files.
import { once } from 'node:events';
import { Agent, createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { minioBucket, minioKeys } from '../tests/system/minio.ts';
import { createRandom } from './shop/random.ts';

export interface Traffic {
  readonly requests: number;
  readonly objects: number;
  readonly bytes: number;
  /** Bytes that an earlier response has had too. */
  readonly repeatedBytes: number;
  /** The longest chain of requests in which each began after the one before had ended. */
  readonly depth: number;
}

export interface SlowProxy extends Disposable {
  /** The settings with which SignalDB uses it. */
  readonly env: Readonly<Record<string, string>>;
  /** The share of reads that stall for five seconds. */
  stalledShare: number;
  /** The number of all requests, by their HTTP method or `LIST`. */
  readonly counts: Map<string, number>;
  /** The reads since the last call whose paths match. */
  take(paths?: RegExp): Traffic;
}

interface Read {
  readonly path: string;
  readonly depth: number;
  start: number;
  bytes: number;
}

/** 80 MB a second, for each connection. */
export const bytesPerMs = 80_000;
const stallMs = 5000;

/** The settings for the S3 server or proxy on this port. */
export const storeEnvOf = (port: number): Record<string, string> => ({
  SIGNALDB_STORE_URL: `s3://${minioBucket}/warehouse`,
  SIGNALDB_STORE_ENDPOINT: `http://127.0.0.1:${port}`,
  SIGNALDB_STORE_ACCESS_KEY: minioKeys.accessKey,
  SIGNALDB_STORE_SECRET_KEY: minioKeys.secretKey,
});

export async function startSlowProxy(port: number, latencyMs: number): Promise<SlowProxy> {
  const agent = new Agent({ keepAlive: true, timeout: 4000 });
  const random = createRandom(1);
  let reads: Read[] = [];
  let depth = 0;
  const server = createServer((request, response) => {
    const { method, url: path = '', headers } = request;
    const kind = /[?&]list-type=/.test(path) ? 'LIST' : method!;
    proxy.counts.set(kind, (proxy.counts.get(kind) ?? 0) + 1);
    const isRead = method === 'GET' && /^[^?]*\/warehouse\/\w[^?]*$/.test(path);
    const read: Read = { path, depth: depth + 1, start: 0, bytes: 0 };
    if (isRead) reads.push(read);
    const dueMs = performance.now() + (isRead && random.chance(proxy.stalledShare) ? stallMs : latencyMs);
    const passed = forward({ host: '127.0.0.1', port, method, path, headers, agent }, (answer) => {
      const bytes = method === 'GET' && answer.statusCode! < 300 ? Number(answer.headers['content-length'] ?? 0) : 0;
      const respond = (): void => {
        if (response.destroyed) return void answer.resume();
        read.start = Number(/\d+/.exec(answer.headers['content-range'] ?? '0')?.[0]);
        read.bytes = bytes;
        if (isRead) depth = Math.max(depth, read.depth);
        answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
      };
      setTimeout(respond, Math.max(0, dueMs + bytes / bytesPerMs - performance.now()));
    });
    request.pipe(passed.on('error', () => response.destroy()));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy: SlowProxy = {
    env: storeEnvOf((server.address() as AddressInfo).port),
    stalledShare: 0,
    counts: new Map(),
    take(paths = /./) {
      const own = reads.filter(({ path }) => paths.test(path));
      const bytes = own.reduce((sum, read) => sum + read.bytes, 0);
      const objects = new Set(own.map(({ path }) => path)).size;
      const traffic = { requests: own.length, objects, bytes, repeatedBytes: bytes - distinctBytesOf(own), depth };
      reads = [];
      depth = 0;
      return traffic;
    },
    [Symbol.dispose]() {
      server.close().closeAllConnections();
      agent.destroy();
    },
  };
  return proxy;
}

function distinctBytesOf(reads: readonly Read[]): number {
  const ends = new Map<string, number>();
  let distinct = 0;
  for (const { path, start, bytes } of reads.toSorted((a, b) => a.start - b.start)) {
    const added = start + bytes - Math.max(start, ends.get(path) ?? 0);
    if (!(added > 0)) continue;
    distinct += added;
    ends.set(path, start + bytes);
  }
  return distinct;
}
