import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { findMinio, minioBucket, minioKeys, minioProcess, startMinio } from './minio.ts';
import { ServiceProcess } from './service-process.ts';

/**
 * `local` is a folder, `s3` a small S3 server of these tests, and `minio` a MinIO server. `auto` means MinIO if it is
 * installed, or else a folder.
 */
export type StoreKind = 'local' | 's3' | 'minio' | 'auto';

export interface ClusterStoreOptions {
  readonly dir: string;
  readonly store?: StoreKind | undefined;
  /** The path of the program for `minio`. Default: the installed one. */
  readonly minio?: string | undefined;
  /** An existing object store, instead of `store`: the flags for each service that uses one. */
  readonly storeFlags?: readonly string[] | undefined;
  readonly storeNodeFlags?: readonly string[] | undefined;
  readonly port: number;
  /** The address of the server of `s3`, and the program that starts it there. */
  readonly address: string;
  readonly launcher: readonly string[];
  readonly onLine?: ((line: string) => void) | undefined;
}

/** The object store of a cluster, and how its services connect to it. */
export interface ClusterStore {
  /** The location of the objects: a folder, or `s3://…`. */
  readonly where: string;
  /** The folder that has the objects as files, if there is one. */
  readonly folder?: string;
  readonly flags: readonly string[];
  /** The server process. It is running, and the bucket exists. */
  readonly server?: ServiceProcess;
}

/** Finds or starts the object store. */
export async function openClusterStore(options: ClusterStoreOptions): Promise<ClusterStore> {
  const { dir, store = 'local', minio: program, storeFlags, port, address, launcher, onLine } = options;
  if (storeFlags) return { where: storeFlags.join(' '), flags: storeFlags };
  const where = `s3://${minioBucket}/warehouse`;
  if (store === 's3') {
    const folder = join(dir, 's3', minioBucket, 'warehouse');
    mkdirSync(folder, { recursive: true });
    const server = new ServiceProcess({
      name: 's3',
      program: join(import.meta.dirname, 's3-server.ts'),
      args: [join(dir, 's3'), address, String(port)],
      launcher,
      commandFlags: options.storeNodeFlags ?? [],
      cwd: dir,
      readyUrl: `http://${address}:${port}/`,
      ...(onLine && { onLine }),
    });
    server.start();
    await server.ready();
    return { where, folder, server, flags: s3Flags(where, `http://${address}:${port}`) };
  }
  const binary = store === 'local' ? undefined : (program ?? findMinio());
  if (store === 'minio' && !binary)
    throw new Error('No minio is installed: neither on the PATH nor in ~/.cache/signaldb/bin.');
  if (!binary) {
    const folder = join(dir, 'warehouse');
    return { where: folder, folder, flags: ['--store-url', folder] };
  }
  const minio = minioProcess({ binary, dir: join(dir, 'minio'), port, ...(onLine && { onLine }) });
  await startMinio(minio, port);
  return { where, server: minio, flags: s3Flags(where, `http://127.0.0.1:${port}`) };
}

function s3Flags(url: string, endpoint: string): string[] {
  const { accessKey, secretKey } = minioKeys;
  const flags = { url, endpoint, 'access-key': accessKey, 'secret-key': secretKey };
  return Object.entries(flags).flatMap(([name, value]) => [`--store-${name}`, value]);
}
