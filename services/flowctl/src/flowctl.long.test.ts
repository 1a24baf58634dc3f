import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type ControlPlane, connectControlPlane } from '@signaldb/cluster';
import { createRestCatalogClient } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import {
  type CompatibilityRequest,
  ControlPlaneService,
  type SchemaInfo,
  ServiceInfo,
} from '@signaldb/proto/flowctl/control_plane';
import { ComponentType, HealthStatus } from '@signaldb/proto/flowctl/v1/common';
import { ControlPlaneServiceService as ComponentService } from '@signaldb/proto/flowctl/v1/control_plane';
import { HealthCheckResponse_ServingStatus, HealthService } from '@signaldb/proto/grpc/health/v1/health';
import { versionMetadata } from '@signaldb/protocol';
import { programVersion } from '@signaldb/runtime';
import { exampleService } from './testing/example-service.ts';
import { type RunningFlowctl, runFlowctl } from './testing/running-flowctl.ts';

let dir: string;
let flowctl: RunningFlowctl;
let client: ControlPlane;
const start = async (settings?: Record<string, number>) => {
  flowctl = await runFlowctl(dir, settings);
  client = connectControlPlane(`grpc://127.0.0.1:${flowctl.grpcPort}`);
};
const stop = async () => {
  await client.close();
  await flowctl.close();
};
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-flowctl-'));
  await start();
});
afterEach(async () => {
  await stop();
  rmSync(dir, { recursive: true, force: true });
});

const schemaText = (...fields: [name: string, type: string][]) =>
  JSON.stringify({ fields: fields.map(([name, type]) => ({ name, type, nullable: true })) });
const schema = (schemaDefinition: string, more: Partial<SchemaInfo> = {}): SchemaInfo => ({
  eventType: 'shop.orders',
  schemaFormat: 'arrow-json',
  schemaFingerprint: '',
  schemaDefinition,
  version: 0,
  compatibleVersions: [],
  ...more,
});
const v1 = schemaText(['id', 'int64']);
const v2 = schemaText(['id', 'int64'], ['name', 'utf8']);

describe.each(['network', 'process'])('the control plane over the %s', (way) => {
  const controlPlane = () => (way === 'network' ? client : flowctl.controlPlane);

  it('registers, tells those who watch, and keeps assignments', async () => {
    const stopped = new AbortController();
    const states = controlPlane().watch(stopped.signal)[Symbol.asyncIterator]();
    expect((await states.next()).value).toEqual({ revision: 0, services: [], logs: [] });
    const { epoch, leaseMs } = await controlPlane().register(exampleService('w', { metadata: { zone: 'a' } }));
    expect([epoch, leaseMs]).toEqual([1, 6000]);
    expect((await states.next()).value).toMatchObject({
      revision: 1,
      services: [{ serviceId: 'w', role: 'writer', metadata: { zone: 'a' }, healthy: true }],
    });
    await controlPlane().register(exampleService('a', { role: 'acceptor', type: 'source' }));
    expect(await controlPlane().assignLog({ logId: 'l', acceptorId: 'a', writerId: 'w' })).toEqual({ epoch: 1 });
    await controlPlane().drainLog({ logId: 'l', epoch: 1 });
    await controlPlane().unregister('a');
    for (;;) {
      const { value } = await states.next();
      if (value.revision < 5) continue;
      expect(value).toMatchObject({ services: [{ serviceId: 'w' }], logs: [{ logId: 'l', epoch: 1, drained: true }] });
      break;
    }
    stopped.abort();
    expect(await states.next()).toMatchObject({ done: true });
  });

  it('gives an id to who has none', async () => {
    const { serviceId } = await controlPlane().register(exampleService(''));
    expect(serviceId).toMatch(/^writer-[0-9a-f-]{36}$/);
    expect(await controlPlane().serviceStatus(serviceId)).toMatchObject({ serviceId, type: 'sink', healthy: true });
  });

  it('takes services of neighbouring minor versions alone', async () => {
    const [major, minor] = programVersion.split('.').map(Number);
    const register = (serviceId: string, minorsAhead: number) => {
      const version = `${major}.${minor! + minorsAhead}.7`;
      return controlPlane().register(exampleService(serviceId, { metadata: { [versionMetadata]: version } }));
    };
    const refusal = (whose: string) => ({ code: 9, details: expect.stringContaining(`a cluster whose ${whose} is`) });
    await register('newer', 1);
    await expect(register('much-newer', 2)).rejects.toMatchObject(refusal('control plane'));
    await expect(register('older', -1)).rejects.toMatchObject(refusal('writer "newer"'));
    await controlPlane().unregister('newer');
    await register('older', -1);
  });

  it('counts schema versions and says which are readable', async () => {
    expect(await controlPlane().registerSchema(schema(v1))).toMatchObject({ version: 1, compatibleVersions: [] });
    expect(await controlPlane().registerSchema(schema(v2))).toMatchObject({ version: 2, compatibleVersions: [1] });
    expect(await controlPlane().registerSchema(schema(v1))).toMatchObject({ version: 1 });
    const newest = await controlPlane().getSchema({ eventType: 'shop.orders' });
    expect(newest).toMatchObject({
      version: 2,
      schemaDefinition: v2,
      schemaFingerprint: expect.stringMatching(/^[0-9a-f]+$/),
    });
    expect(await controlPlane().getSchema({ eventType: 'shop.orders', fingerprint: newest.schemaFingerprint })).toEqual(
      newest,
    );
  });

  it.each<[string, (plane: ControlPlane) => Promise<unknown>, number]>([
    ['a heartbeat of nobody', (plane) => plane.heartbeat({ serviceId: 'x', epoch: 0, metrics: {} }), 5],
    ['the status of nobody', (plane) => plane.serviceStatus('x'), 5],
    ['an assignment to nobody', (plane) => plane.assignLog({ logId: 'l', acceptorId: 'a', writerId: 'w' }), 5],
    ['an assignment of nothing', (plane) => plane.assignLog({ logId: '', acceptorId: 'a', writerId: 'w' }), 3],
    ['a drain of nothing', (plane) => plane.drainLog({ logId: 'x', epoch: 1 }), 5],
    ['an endless id', (plane) => plane.register(exampleService('x'.repeat(257))), 3],
    ['endless metadata', (plane) => plane.register(exampleService('x', { metadata: { a: 'x'.repeat(5000) } })), 3],
    ['a schema of nothing', (plane) => plane.registerSchema(schema('{"fields": 5}')), 3],
    ['a schema that is no JSON', (plane) => plane.registerSchema(schema('{')), 3],
    ['a schema of another kind', (plane) => plane.registerSchema(schema(v1, { schemaFormat: 'avro' })), 3],
    ['a schema without event type', (plane) => plane.registerSchema(schema(v1, { eventType: '' })), 3],
    ['an unknown schema', (plane) => plane.getSchema({ eventType: 'x' }), 5],
    ['an unknown version', (plane) => plane.getSchema({ eventType: 'shop.orders', version: 9 }), 5],
  ])('rejects %s', async (_what, call, code) => {
    await expect(call(controlPlane())).rejects.toMatchObject({ code });
  });
});

describe('flowctl.ControlPlane', () => {
  const register = async (definition: string, serviceId = '', eventType = 'shop.orders') => {
    const schemaInfo = schema(definition, { eventType });
    const answer = await flowctl.call(ControlPlaneService.registerSchema, { serviceId, schemaInfo });
    return answer.schemaInfo!.schemaFingerprint;
  };
  const request = (more: Partial<CompatibilityRequest>): CompatibilityRequest => ({
    sourceEventType: 'shop.orders',
    targetEventType: '',
    sourceSchemaFingerprint: '',
    targetSchemaFingerprint: '',
    ...more,
  });

  it('answers registrations and heartbeats as older clients expect', async () => {
    const info = ServiceInfo.fromJSON({ serviceId: 'old' });
    expect(await flowctl.call(ControlPlaneService.register, info)).toMatchObject({ serviceId: 'old', topicNames: [] });
    const beat = { serviceId: 'old', timestamp: undefined, metrics: { arrow_rows_per_second: 5 }, epoch: 0n };
    expect(await flowctl.call(ControlPlaneService.heartbeat, beat)).toEqual({
      serviceId: 'old',
      topicNames: [],
      connectionInfo: {},
    });
  });

  it.each([
    ['a new nullable column', v1, v2, { level: 1, isCompatible: true }],
    ['a removed column', v2, v1, { level: 2, isCompatible: false }],
    ['a widened type', schemaText(['id', 'int32']), v1, { level: 1, isCompatible: true }],
    ['a narrowed type', v1, schemaText(['id', 'int32']), { level: 2, isCompatible: false }],
    ['another order', v2, schemaText(['name', 'utf8'], ['id', 'int64']), { level: 3, isCompatible: true }],
    ['another type', v1, schemaText(['id', 'utf8']), { level: 0, isCompatible: false }],
  ])('compares two registered schemas: %s', async (_what, source, target, expected) => {
    const sourceSchemaFingerprint = await register(source);
    await register(target);
    const newest = request({ sourceSchemaFingerprint });
    const answer = await flowctl.call(ControlPlaneService.validateSchemaCompatibility, newest);
    expect(answer).toEqual({ ...expected, changes: [expect.any(String)] });
  });

  it('compares schemas of two event types, each by its fingerprint or its newest version', async () => {
    const older = await register(v1, '', 'a');
    await register(v2, '', 'a');
    await register(v2, '', 'b');
    const validate = (more: object) =>
      flowctl.call(
        ControlPlaneService.validateSchemaCompatibility,
        request({ sourceEventType: 'a', targetEventType: 'b', ...more }),
      );
    expect(await validate({})).toMatchObject({ level: 3, changes: [] });
    expect(await validate({ sourceSchemaFingerprint: older })).toMatchObject({ level: 1 });
    await expect(validate({ targetSchemaFingerprint: 'ffff' })).rejects.toMatchObject({
      code: 5,
      details: 'event type "b" has no registered schema with the fingerprint ffff',
    });
  });

  it('finds the services that can read a schema', async () => {
    await client.register(exampleService('old', { supportedSchemas: [schema(v1)] }));
    await client.register(exampleService('new', { supportedSchemas: [schema(v2)] }));
    const unregistered = schema('', { schemaFingerprint: 'f'.repeat(64) });
    await client.register(exampleService('unknown-schema', { supportedSchemas: [unregistered] }));
    await client.register(exampleService('by-fingerprint'));
    const compatible = async (more: Partial<CompatibilityRequest>) => {
      const { services } = await flowctl.call(ControlPlaneService.listCompatibleServices, request(more));
      return services.map(({ serviceId }) => serviceId);
    };
    const first = await register(v1);
    const second = await register(v2, 'by-fingerprint');
    expect(await compatible({ sourceSchemaFingerprint: first })).toEqual(['old', 'new', 'by-fingerprint']);
    expect(await compatible({ sourceSchemaFingerprint: first, targetSchemaFingerprint: second })).toEqual([
      'new',
      'by-fingerprint',
    ]);
    await register(schemaText(['id', 'utf8']));
    expect(await compatible({})).toEqual([]);
    await expect(compatible({ sourceEventType: 'unknown' })).rejects.toMatchObject({ code: 5 });
  });

  it('keeps the record of pipeline runs', async () => {
    const created = await flowctl.call(ControlPlaneService.createPipelineRun, {
      runId: '',
      pipelineName: 'p',
      configYaml: 'a: 1',
      componentIds: ['c'],
    });
    const { runId } = created;
    const metrics = { eventsProcessed: 2n ** 60n, eventsPerSecond: 1.5, bytesProcessed: 3n, componentMetrics: {} };
    await flowctl.call(ControlPlaneService.updatePipelineRun, { runId, status: 2, metrics, error: '' });
    const stopped = await flowctl.call(ControlPlaneService.stopPipelineRun, { runId });
    expect(stopped).toMatchObject({
      runId,
      pipelineName: 'p',
      status: 5,
      configYaml: 'a: 1',
      componentIds: ['c'],
      metrics,
    });
    expect(
      await flowctl.call(ControlPlaneService.listPipelineRuns, { pipelineName: 'p', status: 0, limit: 0 }),
    ).toEqual({ runs: [stopped] });
    await expect(flowctl.call(ControlPlaneService.getPipelineRun, { runId: 'x' })).rejects.toMatchObject({ code: 5 });
  });
});

describe('flowctl.v1.ControlPlaneService', () => {
  const component = (id: string, more = {}) => ({
    id,
    name: 'Orders',
    description: 'd',
    version: '1.2.3',
    type: ComponentType.COMPONENT_TYPE_PROCESSOR,
    inputEventTypes: ['in'],
    outputEventTypes: ['out'],
    endpoint: 'orders:9000',
    metadata: { zone: 'a' },
    ...more,
  });

  it('serves the same registrations', async () => {
    const { serviceId } = await flowctl.call(ComponentService.registerComponent, {
      component: component('own'),
      componentId: 'given',
    });
    expect(serviceId).toBe('given');
    await flowctl.call(ComponentService.heartbeat, {
      serviceId,
      status: HealthStatus.HEALTH_STATUS_HEALTHY,
      metrics: { rows: '5', note: 'x' },
    });
    expect(await client.serviceStatus('given')).toMatchObject({ type: 'processor', metrics: { rows: 5 } });
    const status = await flowctl.call(ComponentService.getComponentStatus, { serviceId });
    expect(status).toMatchObject({
      component: component('given'),
      status: HealthStatus.HEALTH_STATUS_HEALTHY,
      metrics: { rows: '5' },
    });
    await flowctl.call(ComponentService.unregisterComponent, { serviceId });
    expect(await client.listServices()).toEqual([]);
  });

  it('takes a heartbeat of a component that was removed as its registration', async () => {
    const serviceId = 'silent';
    await flowctl.call(ComponentService.registerComponent, { component: component(serviceId), componentId: '' });
    await client.unregister(serviceId);
    await flowctl.call(ComponentService.heartbeat, { serviceId, status: 0, metrics: {} });
    expect(await client.serviceStatus(serviceId)).toMatchObject({ healthy: true });
  });

  it('shows the health that components report, until they register again', async () => {
    const serviceId = 'own';
    const register = () =>
      flowctl.call(ComponentService.registerComponent, { component: component(serviceId), componentId: '' });
    const report = (status: HealthStatus) =>
      flowctl.call(ComponentService.heartbeat, { serviceId, status, metrics: {} });
    const shown = async () => {
      const { status } = await flowctl.call(ComponentService.getComponentStatus, { serviceId });
      const all = { typeFilter: ComponentType.COMPONENT_TYPE_UNSPECIFIED, includeUnhealthy: false };
      return [status, (await flowctl.call(ComponentService.listComponents, all)).components.length];
    };
    await register();
    await report(HealthStatus.HEALTH_STATUS_DEGRADED);
    expect(await shown()).toEqual([HealthStatus.HEALTH_STATUS_DEGRADED, 1]);
    await report(HealthStatus.HEALTH_STATUS_UNHEALTHY);
    expect(await shown()).toEqual([HealthStatus.HEALTH_STATUS_UNHEALTHY, 0]);
    await register();
    expect(await shown()).toEqual([HealthStatus.HEALTH_STATUS_HEALTHY, 1]);
  });

  it.each<[string, object, string[]]>([
    ['everything', {}, ['a', 'b']],
    ['by type', { type: ComponentType.COMPONENT_TYPE_CONSUMER }, ['b']],
    ['by any event type', { eventTypes: ['none', 'out'] }, ['a', 'b']],
    ['by an event type that only one has', { eventTypes: ['special'] }, ['b']],
    ['by all metadata', { metadataFilters: { zone: 'a', tier: '1' } }, ['b']],
    ['nothing', { eventTypes: ['none'] }, []],
  ])('discovers %s', async (_what, query, found) => {
    await flowctl.call(ComponentService.registerComponent, { component: component('a'), componentId: '' });
    const b = component('b', {
      type: ComponentType.COMPONENT_TYPE_CONSUMER,
      inputEventTypes: ['special'],
      metadata: { zone: 'a', tier: '1' },
    });
    await flowctl.call(ComponentService.registerComponent, { component: b, componentId: '' });
    const request = { type: 0 as const, eventTypes: [], metadataFilters: {}, ...query };
    const { components } = await flowctl.call(ComponentService.discoverComponents, request);
    expect(components.map(({ id }) => id)).toEqual(found);
  });

  it.each([
    ['a registration of nothing', ComponentService.registerComponent, { component: undefined, componentId: '' }, 3],
    ['a heartbeat of nobody', ComponentService.heartbeat, { serviceId: 'x', status: 0, metrics: {} }, 5],
    ['the end of nobody', ComponentService.unregisterComponent, { serviceId: 'x' }, 5],
    ['the status of nobody', ComponentService.getComponentStatus, { serviceId: 'x' }, 5],
  ])('rejects %s', async (_what, method, request, code) => {
    // biome-ignore lint/suspicious/noExplicitAny: a table of methods of several types
    await expect(flowctl.call(method as any, request)).rejects.toMatchObject({ code });
  });
});

describe('flowctl', () => {
  it('remembers registrations, assignments, schemas and tables over a restart', async () => {
    await client.register(exampleService('a'));
    await client.assignLog({ logId: 'l', acceptorId: 'a', writerId: 'a' });
    await client.registerSchema(schema(v1));
    await flowctl.catalog.createNamespace('tenant');
    await stop();
    await start();
    await expect(client.heartbeat({ serviceId: 'a', epoch: 1, metrics: {} })).resolves.toMatchObject({
      timeMs: expect.any(Number),
    });
    expect(await client.assignLog({ logId: 'l', acceptorId: 'a', writerId: 'a' })).toEqual({ epoch: 1 });
    expect(await client.getSchema({ eventType: 'shop.orders' })).toMatchObject({ version: 1 });
    expect(await flowctl.catalog.listNamespaces()).toEqual(['tenant']);
  });

  it('deletes the files of a table whose purge a restart has interrupted', async () => {
    const store = createLocalStore({ dir: join(dir, 'warehouse') });
    const note = { kind: 'purged', namespace: 'shop', table: 't', uuid: 'u', folder: 'shop/t' };
    await store.put('dropped/shop/folder-0f.json', Buffer.from(JSON.stringify(note)));
    await store.put('shop/t/data/a.parquet', Buffer.from('rows'));
    await stop();
    await start();
    while (existsSync(join(dir, 'warehouse/shop/t/data/a.parquet')))
      await new Promise((resolve) => setTimeout(resolve, 5));
  });

  it('serves the Iceberg catalog over HTTP, the same as in the process', async () => {
    const rest = createRestCatalogClient({ uri: `http://127.0.0.1:${flowctl.httpPort}` });
    await rest.createNamespace('tenant', { owner: 'x' });
    const icebergSchema = {
      type: 'struct' as const,
      fields: [{ id: 1, name: 'id', required: true, type: 'long' as const }],
    };
    await rest.createTable('tenant', { name: 't', schema: icebergSchema as never });
    expect((await rest.loadTable('tenant', 't')).metadata).toEqual(
      (await flowctl.catalog.loadTable('tenant', 't')).metadata,
    );
    await expect(rest.createTable('tenant', { name: 't', schema: icebergSchema as never })).rejects.toMatchObject({
      code: 'AlreadyExistsException',
    });
    await rest.dropTable('tenant', 't');
    expect(await flowctl.catalog.tableExists('tenant', 't')).toBe(false);
  });

  it.each<[string, string, RequestInit, number, string]>([
    ['an unknown path', '/nothing', {}, 404, 'NoSuchEndpointException'],
    ['an unknown table', '/v1/namespaces/x/tables/y', {}, 404, 'NoSuchTableException'],
    ['a path with a wrong escape', '/v1/namespaces/%zz', {}, 400, 'BadRequestException'],
    ['a body that is no JSON', '/v1/namespaces', { method: 'POST', body: '{' }, 400, 'BadRequestException'],
    [
      'a body without content type',
      '/v1/namespaces',
      { method: 'POST', body: new Blob(['[]']) },
      400,
      'BadRequestException',
    ],
    [
      'a body that is too large',
      '/v1/namespaces',
      { method: 'POST', body: 'x'.repeat(20_000_000) },
      413,
      'BadRequestException',
    ],
  ])('answers %s in Iceberg’s own words', async (_what, path, init, status, type) => {
    const response = await fetch(`http://127.0.0.1:${flowctl.httpPort}${path}`, init);
    expect([response.status, ((await response.json()) as { error: { type: string } }).error.type]).toEqual([
      status,
      type,
    ]);
  });

  it('answers a client that reads only after it has sent a body that is too large', async () => {
    const socket = connect(flowctl.httpPort, '127.0.0.1');
    const body = Buffer.alloc(17 << 20);
    socket.write(`POST /v1/namespaces HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: ${body.length}\r\n\r\n`);
    socket.write(body);
    await once(socket, 'drain');
    expect(await text(socket)).toMatch(/^HTTP\/1.1 413 .*catalogRequestBytesMax/s);
  });

  it('serves gRPC health', async () => {
    const { status } = await flowctl.call(HealthService.check, { service: '' });
    expect(status).toBe(HealthCheckResponse_ServingStatus.SERVING);
  });

  it('is rejected where another one has the data', async () => {
    await expect(runFlowctl(dir)).rejects.toThrow(/process/);
  });

  it('closes twice', async () => {
    await Promise.all([flowctl.close(), flowctl.close()]);
  });
});
