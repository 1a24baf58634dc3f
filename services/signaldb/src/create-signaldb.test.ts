import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ClusterKey, connectControlPlane } from '@signaldb/cluster';
import { Status } from '@signaldb/grpc';
import { readOwnClusterKey } from '@signaldb/operations';
import { serviceInfo } from '@signaldb/protocol';
import type { Signaldb } from './create-signaldb.ts';
import { startSignaldb } from './testing/start-signaldb.ts';

let dir: string;
let signaldb: Signaldb | undefined;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-key-'));
});
afterEach(async () => {
  await signaldb?.close();
  rmSync(dir, { recursive: true, force: true });
});

async function start(...flags: string[]): Promise<string> {
  signaldb = await startSignaldb([`--data-dir=${dir}`, ...flags]);
  return `grpc://127.0.0.1:${signaldb.flowctl.grpcPort}`;
}

it('writer and querier open no port', async () => {
  const blocked = createServer().listen(0, '127.0.0.1');
  await once(blocked, 'listening');
  const { port } = blocked.address() as AddressInfo;
  // If the single process opened either port, it would fail to start.
  await start(`--writer-flight-port=${port}`, `--querier-flight-port=${port}`);
  blocked.close();
  expect([signaldb!.writer.flightPort, signaldb!.router.flightPort]).toEqual([undefined, expect.any(Number)]);
});

async function listServices(address: string, clusterKey: ClusterKey): Promise<number> {
  const plane = connectControlPlane(address, { clusterKey });
  return plane
    .listServices()
    .then((services) => services.length)
    .finally(() => plane.close());
}

it('a key that was given out without authentication is worth nothing with it', async () => {
  const open = await start();
  const learned = new ClusterKey();
  const plane = connectControlPlane(open, { clusterKey: learned });
  await plane.register(serviceInfo({ serviceId: 'x', type: 'processor', role: 'x' }));
  await plane.close();
  expect(learned.known).toBe(true);
  await signaldb!.close();

  writeFileSync(join(dir, 'auth.json'), '{"users":[{"name":"a","password":"a password","tenants":["a"]}]}');
  const closed = await start(`--auth-file=${join(dir, 'auth.json')}`);
  for (const stranger of [new ClusterKey(), learned, new ClusterKey(Buffer.from(learned.secret!).toString('base64'))])
    await expect(listServices(closed, stranger)).rejects.toMatchObject({ code: Status.UNAUTHENTICATED });
  expect(await listServices(closed, new ClusterKey(readOwnClusterKey(dir)))).toBeGreaterThan(0);
  expect(statSync(join(dir, 'cluster-key')).mode & 0o777).toBe(0o600);
});
