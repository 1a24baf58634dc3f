import { hostname } from 'node:os';
import { describe, expect, it } from '@jest/globals';
import { createInprocNetwork } from '@signaldb/flight';
import { createReadiness } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { ClusterKey } from './cluster-key.ts';
import { joinAsService } from './join-as-service.ts';
import { createFakeControlPlane } from './testing/fake-control-plane.ts';

const logger = { info() {}, warn() {} };
const tls = { cert: Buffer.alloc(0), key: Buffer.alloc(0) };

describe('a service joins the cluster', () => {
  it.each([
    ['on one address', { flight: { host: '10.0.0.5', port: 1 } }, 'grpc://10.0.0.5:1'],
    ['on all addresses', { flight: { host: '0.0.0.0', port: 1 } }, `grpc://${hostname()}:1`],
    ['under another name', { flight: { host: '::', advertisedHost: 'w.example', port: 1 } }, 'grpc://w.example:1'],
    ['with TLS', { tls, flight: { host: 'h', port: 1 } }, 'grpc+tls://h:1'],
    [
      'within one process',
      { inproc: createInprocNetwork(), flight: { host: 'h', port: undefined } },
      'inproc://writer',
    ],
    ['without a service for others', {}, ''],
  ])('%s', async (_what, options, location) => {
    const controlPlane = createFakeControlPlane();
    const joined = joinAsService({ controlPlane, logger, info: { role: 'writer', type: 'sink' }, ...options });
    await joined.membership.ready;
    expect(controlPlane.registrations[0]).toMatchObject({ role: 'writer', location, supportedSchemas: [] });
    await joined.close();
    expect(controlPlane.unregistered).toHaveLength(1);
  });

  it('that accepts it, and is not ready before', async () => {
    const controlPlane = createFakeControlPlane();
    controlPlane.refusal = 'too old';
    const readiness = createReadiness();
    const joined = joinAsService({ controlPlane, logger, readiness, info: { role: 'router', type: 'processor' } });
    const unknown = 'the control plane does not know this router yet';
    expect(await readiness.report()).toEqual({ ready: false, checks: { 'router.accepted': unknown } });
    await until(() => joined.membership.refusal !== undefined);
    expect(await readiness.report()).toEqual({ ready: false, checks: { 'router.accepted': 'too old' } });
    controlPlane.refusal = undefined;
    await joined.membership.ready;
    expect(await readiness.report()).toMatchObject({ ready: true });
    controlPlane.away = true;
    await until(() => !joined.membership.registered);
    expect(await readiness.report()).toMatchObject({ ready: true });
    await joined.close();
  });

  it('whose time it signs by from then on', async () => {
    const controlPlane = createFakeControlPlane();
    const hoursMs = 2 * 3_600_000;
    controlPlane.heartbeat = async () => ({ timeMs: Date.now() + hoursMs });
    const clusterKey = new ClusterKey();
    const joined = joinAsService({ controlPlane, logger, clusterKey, info: { role: 'router', type: 'processor' } });
    expect(clusterKey.now()).toBeLessThan(Date.now() + hoursMs / 2);
    await joined.membership.clock.known;
    expect(clusterKey.now()).toBeGreaterThan(Date.now() + hoursMs / 2);
    await joined.close();
  });
});
