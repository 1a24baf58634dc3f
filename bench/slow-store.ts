// An S3 server on this machine whose responses take as long as those of a remote one.
import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { openClusterStore } from '../tests/system/cluster-store.ts';
import { minioKeys } from '../tests/system/minio.ts';
import { freePorts } from './system.ts';

export interface SlowStore extends AsyncDisposable {
  /** The directory that has the objects as files. */
  readonly folder: string;
  /** The settings with which SignalDB uses it. */
  readonly env: Readonly<Record<string, string>>;
  /** The reads of objects since the last call. */
  take(): { readonly requests: number; readonly bytes: number };
}

/** Starts the server with its objects below `dir`, behind a proxy that delays each request. */
export async function startSlowStore(dir: string, latencyMs: number): Promise<SlowStore> {
  const [port] = (await freePorts(1)) as [number];
  const s3 = await openClusterStore({ dir, store: 's3', port, address: '127.0.0.1', launcher: [] });
  let counted = { requests: 0, bytes: 0 };
  const server = createServer((request, response) => {
    const { method, url: path, headers } = request;
    const passOn = () => {
      const passed = forward({ host: '127.0.0.1', port, method, path, headers }, (answer) => {
        if (method === 'GET' && /\/(data|metadata)\//.test(path!)) {
          counted.requests++;
          counted.bytes += Number(answer.headers['content-length'] ?? 0);
        }
        answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
      });
      request.pipe(passed.on('error', () => response.destroy()));
    };
    setTimeout(passOn, latencyMs);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    folder: s3.folder!,
    env: {
      SIGNALDB_STORE_URL: s3.where,
      SIGNALDB_STORE_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      SIGNALDB_STORE_ACCESS_KEY: minioKeys.accessKey,
      SIGNALDB_STORE_SECRET_KEY: minioKeys.secretKey,
    },
    take() {
      const taken = counted;
      counted = { requests: 0, bytes: 0 };
      return taken;
    },
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      await s3.server!.kill('SIGKILL');
    },
  };
}
