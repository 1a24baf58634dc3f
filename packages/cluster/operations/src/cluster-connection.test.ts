import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createGrpcServer } from '@signaldb/grpc';
import { defineConfig, loadConfig } from '@signaldb/runtime';
import { retry } from '@signaldb/runtime/async';
import { clusterCommandConfig, withCluster } from './cluster-connection.ts';

it('says which address can’t be reached, why, and which setting it has', async () => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const closed = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  server.close();
  await once(server, 'close');
  const config = loadConfig(defineConfig(clusterCommandConfig), {
    argv: ['--controlPlane.address', `grpc://${closed}`, '--controlPlane.catalogUri', `http://${closed}`],
  });
  await expect(withCluster(config, (plane) => plane.listServices())).rejects.toThrow(
    `The control plane at grpc://${closed} can't be reached: connection refused. Start SignalDB, or set controlPlane.address`,
  );
  await expect(withCluster(config, (_plane, catalog) => catalog.listNamespaces())).rejects.toThrow(
    /^No answer from the catalog at \S+: connect ECONNREFUSED \S+\. Start SignalDB, or set controlPlane\.catalogUri/,
  );
});

const testdata = (name: string) => join(import.meta.dirname, '..', '..', '..', 'grpc', 'src', 'testdata', name);
const certificate = { cert: readFileSync(testdata('localhost.crt')), key: readFileSync(testdata('localhost.key')) };
const trust = ['--tls-ca-file', testdata('localhost.crt')];

it.each([
  ['the server uses TLS. Set --control-plane-address grpc+tls://localhost:', certificate, 'grpc://', []],
  ['the server does not use TLS', undefined, 'grpc+tls://', []],
  ['Name that authority with --tls-ca-file', certificate, 'grpc+tls://', []],
  ['requires a client certificate', { ...certificate, ca: certificate.cert, requestCert: true }, 'grpc+tls://', trust],
  ['is not a control plane', certificate, '', trust],
  ['must not contain credentials', undefined, 'grpc://ada:secret@', []],
])('finds out: %s', async (cause, tls, start, flags) => {
  const server = createGrpcServer(tls ? { tls } : {});
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const argv = ['--controlPlane.address', `${start}localhost:${port}`, ...flags];
  const config = loadConfig(defineConfig(clusterCommandConfig), { argv });
  try {
    // On a loaded machine, the time for connecting or for the call may pass before the server has responded.
    const when = (error: unknown) => /no response in time|: no connection\./.test(String(error));
    const call = () => withCluster(config, (plane) => plane.listServices());
    await expect(retry(call, { when, attemptsMax: 10 })).rejects.toThrow(cause);
  } finally {
    await server.close({ graceMs: 0 });
  }
});
