// An S3 server as slow as a remote one. Besides the objects that it stores, it serves some that are made on request.
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ByteReader } from '@signaldb/parquet';
import { bytesPerMs } from '../../slow-proxy.ts';
import { fileContent } from './content.ts';

export interface BucketOptions {
  /** It stores objects here, and replaces files instead of changing them. */
  readonly dir: string;
  readonly latencyMs: number;
  /** Returns an object that isn't stored. Listings leave these out. */
  copyOf(key: string): Promise<ByteReader | undefined>;
}

export interface Read {
  readonly key: string;
  readonly start: number;
  readonly bytes: number;
  readonly beganMs: number;
}

export interface Bucket extends Disposable {
  readonly port: number;
  /** Returns the reads since the last call. */
  take(): Read[];
}

function listing(dir: string, prefix: string): string {
  const keys = readdirSync(dir, { recursive: true, encoding: 'utf8' }).filter((key) => key.startsWith(prefix));
  const contents = keys.sort().map((key) => {
    const file = statSync(join(dir, key));
    const time = `<LastModified>${file.mtime.toISOString()}</LastModified>`;
    return file.isFile() ? `<Contents><Key>${key}</Key><Size>${file.size}</Size>${time}</Contents>` : '';
  });
  return `<ListBucketResult><IsTruncated>false</IsTruncated>${contents.join('')}</ListBucketResult>`;
}

type Reply = readonly [status: number, body?: string | Uint8Array, headers?: Record<string, string | number>];
const failure = (status: number, code: string): Reply => [status, `<Error><Code>${code}</Code></Error>`];

export async function startBucket({ dir, latencyMs, copyOf }: BucketOptions): Promise<Bucket> {
  const reads: Read[] = [];
  const version = { etag: '"0"', 'last-modified': new Date().toUTCString() };
  mkdirSync(dir, { recursive: true });

  async function get(key: string, { method, headers }: IncomingMessage): Promise<Reply> {
    const beganMs = performance.now();
    const content = existsSync(join(dir, key)) ? fileContent(join(dir, key)) : await copyOf(key);
    const [, from, to] = /^bytes=(\d+)-(\d*)$/.exec(headers.range ?? '') ?? [];
    const start = Number(from ?? 0);
    const end = Math.min(content?.size ?? 0, to ? Number(to) + 1 : Infinity);
    reads.push({ key, start, bytes: method === 'GET' ? Math.max(0, end - start) : 0, beganMs });
    if (!content) return failure(404, 'NoSuchKey');
    if (method === 'HEAD') return [200, '', { 'content-length': content.size }];
    if (from === undefined) return [200, await content.read(0, end)];
    if (start >= end) return failure(416, 'InvalidRange');
    return [206, await content.read(start, end), { 'content-range': `bytes ${start}-${end - 1}/${content.size}` }];
  }

  async function replyTo(request: IncomingMessage): Promise<Reply> {
    const { pathname, searchParams } = new URL(request.url!, 'http://s3');
    const key = decodeURIComponent(pathname).split('/').slice(2).join('/');
    if (key.includes('..')) return failure(400, 'InvalidArgument');
    if (searchParams.has('list-type')) return [200, listing(dir, searchParams.get('prefix') ?? '')];
    if (request.method === 'GET' || request.method === 'HEAD') return key ? get(key, request) : [200];
    const body = await buffer(request);
    // Deleted objects stay until the end of the run.
    if (searchParams.has('delete') || request.method === 'DELETE') return [200, '<DeleteResult></DeleteResult>'];
    if (request.method !== 'PUT' || !key) return failure(501, 'NotImplemented');
    const path = join(dir, key);
    if (request.headers['if-none-match'] && existsSync(path)) return failure(412, 'PreconditionFailed');
    mkdirSync(dirname(path), { recursive: true });
    rmSync(path, { force: true });
    writeFileSync(path, body);
    return [200];
  }

  async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const beganMs = performance.now();
    const [status, body = '', headers] = await replyTo(request).catch((error) => {
      if (!request.destroyed) console.error(request.url, error);
      return failure(500, 'InternalError');
    });
    await sleep(Math.max(0, beganMs + latencyMs + body.length / bytesPerMs - performance.now()));
    response.writeHead(status, { ...version, 'content-length': Buffer.byteLength(body), ...headers }).end(body);
  }

  const server = createServer({ keepAliveTimeout: 600_000 }, (request, response) => void respond(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    take: () => reads.splice(0),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
