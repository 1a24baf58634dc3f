import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tokenCredentials } from '../../../packages/cluster/operations/src/index.ts';
import { roundTrip } from '../../../services/signaldb/src/check/round-trip.ts';
import { createOtlpCaller } from '../../chaos/clients/otlp-call.ts';
import { searchByStream } from '../../system/search-stream.ts';
import { until } from '../../system/until.ts';
import { gatewayClass } from '../kubernetes/add-ons.ts';
import { addresses, gatewayName, routedHosts } from '../kubernetes/addresses.ts';
import type { Mode } from './modes.ts';
import type { Release } from './release.ts';

/** How long the controller may take to apply the routes. */
const routedMsMax = 60_000;

const port = Number(addresses.gateway.split(':')[1]);

/** Creates a Gateway, and sends data and queries of all kinds through the routes of the chart. */
export async function checkGateway(release: Release, { tls }: Mode): Promise<void> {
  await createGateway(release, tls);
  const origin = (name: keyof typeof routedHosts, scheme = 'http') =>
    `${scheme}${tls ? 's' : ''}://${routedHosts[name]}:${port}`;
  const token = await release.token();
  const headers = { authorization: `Bearer ${token}` };
  const echo = () =>
    fetch(`${origin('tempo')}/api/echo`, { headers }).then(
      ({ status }) => status,
      (error: Error) => error.message,
    );
  await until(echo, (answer) => answer === 200, routedMsMax);

  await roundTrip({
    otlpUrl: origin('otlpHttp'),
    tempoUrl: origin('tempo'),
    flightUrl: `${tls ? 'grpc+tls' : 'grpc'}://${routedHosts.flightSql}:${port}`,
    credentials: tokenCredentials(token),
    tenant: 'gateway',
    print: () => undefined,
  });
  const otlp = createOtlpCaller(origin('otlpGrpc'), headers);
  const answer = await otlp.export(new Uint8Array()); // a request without spans
  otlp.close();
  if (!answer.isAcknowledged) throw new Error(`OTLP over gRPC fails through the Gateway with status ${answer.status}`);
  const tempo = { address: `${routedHosts.tempo}:${port}`, tls, headers: { ...headers, 'x-scope-orgid': 'gateway' } };
  const found = await searchByStream(tempo, '{}');
  if (found.length === 0) throw new Error('A streaming search through the Gateway finds nothing');
  await release.kubectl('delete', 'gateway', gatewayName);
}

async function createGateway({ kubectl }: Release, tls: boolean): Promise<void> {
  const listener = tls
    ? { protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'signaldb-tls' }] } }
    : { protocol: 'HTTP' };
  const gateway = {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'Gateway',
    metadata: { name: gatewayName },
    spec: { gatewayClassName: gatewayClass.metadata.name, listeners: [{ name: 'clients', port, ...listener }] },
  };
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-gateway-'));
  try {
    const file = join(dir, 'gateway.json');
    await writeFile(file, JSON.stringify(gateway));
    await kubectl('create', '--filename', file);
  } finally {
    await rm(dir, { recursive: true });
  }
}
