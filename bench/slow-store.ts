// The tests' S3 server, whose objects are plain files, behind a slow proxy.

import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { openClusterStore } from '../tests/system/cluster-store.ts';
import { type SlowProxy, startSlowProxy, storeEnvOf } from './slow-proxy.ts';

export interface SlowStore extends SlowProxy, AsyncDisposable {
  /** The directory that has the objects as files. */
  readonly folder: string;
  /** The settings with which a process bypasses the proxy. */
  readonly directEnv: Readonly<Record<string, string>>;
}

/** Starts the server with its objects below `dir`. */
export async function startSlowStore(dir: string, latencyMs: number): Promise<SlowStore> {
  const [port] = (await freePorts(1)) as [number];
  const s3 = await openClusterStore({ dir, store: 's3', port, address: '127.0.0.1', launcher: [] });
  const proxy = await startSlowProxy(port, latencyMs);
  return Object.assign(proxy, {
    folder: s3.folder!,
    directEnv: storeEnvOf(port),
    async [Symbol.asyncDispose]() {
      proxy[Symbol.dispose]();
      await s3.server!.kill('SIGKILL');
    },
  });
}
