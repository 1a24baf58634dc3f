import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MethodDefinition } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ArrowMeter, connectControlPlane, joinAsService } from '@signaldb/cluster';
import { decodeSchemaBytes, encodeSchemaBytes } from '@signaldb/flight';
import { type SchemaElement, writeFooter } from '@signaldb/parquet';
import * as binary from '@signaldb/proto/flowctl/arrow';
import * as text from '@signaldb/proto/flowctl/control_plane';
import { serviceInfo } from '@signaldb/protocol';
import { createReadiness } from '@signaldb/runtime';
import { fingerprint, schemaFromJson } from '@signaldb/schema';
import { type RunningFlowctl, runFlowctl } from './testing/running-flowctl.ts';

// The tests share one control plane, so each has its own event types and services.
let dir: string;
let flowctl: RunningFlowctl;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-schemas-'));
  flowctl = await runFlowctl(dir);
});
afterAll(async () => {
  await flowctl.close();
  rmSync(dir, { recursive: true, force: true });
});

type Columns = Record<string, string>;
const jsonOf = (columns: Columns) => JSON.stringify(Object.entries(columns).map(([name, type]) => ({ name, type })));
const bytesOf = (columns: Columns) => Buffer.from(encodeSchemaBytes(schemaFromJson(jsonOf(columns))));
const fingerprintOf = (columns: Columns) => fingerprint(schemaFromJson(jsonOf(columns)));
const ipc = (eventType: string, columns: Columns) =>
  binary.SchemaInfo.fromPartial({ eventType, schemaFormat: 'arrow_ipc', schemaDefinition: bytesOf(columns) });
const json = (eventType: string, columns: Columns) =>
  text.SchemaInfo.fromPartial({ eventType, schemaFormat: 'arrow-json', schemaDefinition: jsonOf(columns) });

const methods = binary.ControlPlaneService;
const register = (serviceId: string, mode: string, ...supportedSchemas: binary.SchemaInfo[]) => {
  const info = binary.ServiceInfo.fromPartial({ serviceId, metadata: { schema_evolution: mode }, supportedSchemas });
  return flowctl.call(methods.register, info);
};
const registerSchema = async (schemaInfo: binary.SchemaInfo, serviceId = '') =>
  (await flowctl.call(methods.registerSchema, { serviceId, schemaInfo })).schemaInfo;
const getSchema = async (eventType: string) =>
  (await flowctl.call(methods.getSchema, { eventType, schemaFingerprint: '' })).schemaInfo;

const v1 = { id: 'int32' };
const v2 = { id: 'int64', note: 'utf8' };

describe('the binary form', () => {
  it('has definitions as bytes and versions as strings', async () => {
    const wide = { ...v2, a: 'string_view', b: 'binary_view', c: 'large_list<string_view>', d: 'decimal32(9, 2)' };
    await register('binary', 'none', ipc('binary', v1));
    const added = { schemaFingerprint: fingerprintOf(wide), version: 2, compatibleVersions: ['1'] };
    const expected = { ...ipc('binary', wide), ...added };
    expect(await registerSchema(ipc('binary', wide))).toEqual(expected);
    expect(await getSchema('binary')).toEqual(expected);
  });

  it('shares versions with the text form', async () => {
    const client = connectControlPlane(`grpc://127.0.0.1:${flowctl.grpcPort}`);
    try {
      await registerSchema(ipc('mixed', v1));
      const first = await client.getSchema({ eventType: 'mixed' });
      expect(first).toMatchObject({ schemaFormat: 'arrow-ipc', schemaDefinition: bytesOf(v1).toString('base64') });
      expect(await client.registerSchema(json('mixed', v2))).toMatchObject({ version: 2, compatibleVersions: [1] });
      expect(await registerSchema(ipc('mixed', v2))).toMatchObject({ version: 2, schemaDefinition: bytesOf(v2) });
      expect(await getSchema('mixed')).toMatchObject({ schemaFormat: 'arrow-json', compatibleVersions: [] });
    } finally {
      await client.close();
    }
  });

  it('takes an Arrow file', async () => {
    const schemaDefinition = Buffer.concat([Buffer.from('ARROW1\0\0'), bytesOf(v1)]);
    const registered = await registerSchema({ ...ipc('file', v1), schemaDefinition });
    expect(registered?.schemaFingerprint).toBe(fingerprintOf(v1));
  });

  it('takes a Parquet file, and prefers the Arrow schema in its footer', async () => {
    const schema: SchemaElement[] = [
      { name: 'schema', num_children: 2 },
      { name: 'id', type: 2, repetition_type: 0 },
      { name: 'tags', num_children: 1, repetition_type: 1, converted_type: 3 },
      { name: 'list', num_children: 1, repetition_type: 2 },
      { name: 'element', type: 6, repetition_type: 1, logicalType: { STRING: {} } },
    ];
    const registerFile = (...metadata: { key: string; value: string }[]) => {
      const footer = writeFooter({ version: 2, schema, num_rows: 0, row_groups: [], key_value_metadata: metadata });
      const schemaDefinition = Buffer.concat([Buffer.from('PAR1'), footer]);
      return registerSchema({ ...ipc('parquet', {}), schemaFormat: 'parquet', schemaDefinition });
    };
    expect(await registerFile()).toMatchObject({ schemaFormat: 'parquet', version: 1 });
    const { schemaDefinition } = await flowctl.controlPlane.getSchema({ eventType: 'parquet' });
    const { fields } = decodeSchemaBytes(Buffer.from(schemaDefinition, 'base64'));
    expect(fields.map((field) => `${field} ${field.nullable}`)).toEqual(['id: Int64 false', 'tags: List<Utf8> true']);
    const stored = await registerFile({ key: 'ARROW:schema', value: bytesOf(v2).toString('base64') });
    expect(stored?.schemaFingerprint).toBe(fingerprintOf(v2));
    const serialized = await registerSchema({ ...ipc('parquet', v1), schemaFormat: 'parquet' });
    expect(serialized).toMatchObject({ schemaFormat: 'parquet', schemaFingerprint: fingerprintOf(v1) });
  });

  it.each<[string, Partial<binary.SchemaInfo>]>([
    ['other bytes', { schemaDefinition: Buffer.from([255, 255, 255, 255, 4, 0, 0, 0, 1, 2, 3, 4]) }],
    ['text', { schemaDefinition: Buffer.from('garbage') }],
    ['a part of a schema', { schemaDefinition: bytesOf(v2).subarray(0, 40) }],
    ['no definition', { schemaDefinition: Buffer.alloc(0) }],
    ['a malformed fingerprint', { schemaDefinition: Buffer.alloc(0), schemaFingerprint: 'abc' }],
    ['a damaged Parquet file', { schemaFormat: 'parquet', schemaDefinition: Buffer.from('PAR1\0\0') }],
    ['an unknown format', { schemaFormat: 'avro' }],
    ['no event type', { eventType: '' }],
  ])('rejects %s, and keeps nothing of the registration', async (_what, more) => {
    const garbage = { ...ipc('garbage', v2), ...more };
    await expect(registerSchema(garbage)).rejects.toMatchObject({ code: 3 });
    await expect(register('garbage', 'none', ipc('garbage', v1), garbage)).rejects.toMatchObject({ code: 3 });
    await expect(getSchema('garbage')).rejects.toMatchObject({ code: 5 });
    await expect(flowctl.controlPlane.serviceStatus('garbage')).rejects.toMatchObject({ code: 5 });
  });
});

describe('schema_evolution', () => {
  const refusal = (pattern: RegExp) => ({ code: 9, details: expect.stringMatching(pattern) });

  it('must be a known mode', async () => {
    const details = 'schema_evolution "loose" is unknown. Use one of none, backward, forward, full, strict.';
    await expect(register('loose', 'loose')).rejects.toMatchObject({ code: 3, details });
  });

  it('applies to both ways of registering, and to a new instance', async () => {
    await register('strict', 'strict', ipc('strict', v1));
    const expected = refusal(
      /"strict": no column may be added.* version 1: column "id": Int32 became Int64; column "note"/,
    );
    await expect(registerSchema(ipc('strict', v2), 'strict')).rejects.toMatchObject(expected);
    await expect(register('strict', 'strict', ipc('strict', v2))).rejects.toMatchObject(expected);
    await expect(register('', 'strict', ipc('strict', v2))).rejects.toMatchObject(expected);
    expect(await getSchema('strict')).toMatchObject({ version: 1 });
  });

  it('applies to a version that another caller has registered, and allows a restart', async () => {
    await register('other', 'forward', ipc('other', v1));
    await registerSchema(ipc('other', v2));
    await expect(register('other', 'forward', ipc('other', v2))).rejects.toMatchObject(refusal(/"forward"/));
    await register('other', 'forward', ipc('other', v1));
  });

  it('allows a rollback', async () => {
    for (const columns of [v1, v2, v1]) await register('back', 'backward', ipc('back', columns));
    expect(await getSchema('back')).toMatchObject({ version: 2 });
  });

  it('compares the schemas of one registration with each other', async () => {
    const refused = register('several', 'backward', ipc('several', v2), ipc('several', { id: 'int64' }));
    await expect(refused).rejects.toMatchObject(refusal(/column "note": removed/));
    await expect(getSchema('several')).rejects.toMatchObject({ code: 5 });
  });

  it('accepts only one of two simultaneous changes that exclude each other', async () => {
    await register('race', 'backward', ipc('race', v1));
    const changes = ['utf8', 'bool'].map((type) => registerSchema(ipc('race', { ...v1, more: type }), 'race'));
    const results = await Promise.allSettled(changes);
    expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });
});

it('serves unwrapped requests', async () => {
  const call = <Req, Res>(name: string, from: text.MessageFns<Req>, to: text.MessageFns<Res>, request: object) => {
    const method = {
      path: `/flowctl.ControlPlane/${name}`,
      requestSerialize: (value: Req) => Buffer.from(from.encode(value).finish()),
      responseDeserialize: (bytes: Buffer) => to.decode(bytes),
    };
    return flowctl.call(method as MethodDefinition<Req, Res>, from.fromJSON(request));
  };
  const eventType = 'unwrapped';
  const older = await call('RegisterSchema', text.SchemaInfo, text.SchemaInfo, json(eventType, v1));
  const newer = await call('RegisterSchema', text.SchemaInfo, text.SchemaInfo, json(eventType, v2));
  expect(newer).toMatchObject({ eventType, version: 2, compatibleVersions: [1] });
  for (const which of [{ version: 1 }, { schemaFingerprint: older.schemaFingerprint }])
    expect(await call('GetSchema', text.GetSchemaRequest, text.SchemaInfo, { eventType, ...which })).toEqual(older);

  const { ValidateSchemaCompatibilityRequest: Request, ValidateSchemaCompatibilityResponse: Response } = text;
  const validate = (request: object) => call('ValidateSchemaCompatibility', Request, Response, request);
  expect(await validate({ older: { eventType, version: 1 }, newer, level: 3 })).toMatchObject({ isCompatible: false });
  const byDefinition = { older: { schemaDefinition: jsonOf(v2) }, newer: older, level: 2 };
  expect(await validate(byDefinition)).toMatchObject({ isCompatible: true, level: 2 });

  await register('unwrapped', 'none', ipc(eventType, v2));
  const list = await call('ListCompatibleServices', text.ListCompatibleServicesRequest, text.ServiceList, {
    schema: older,
  });
  expect(list.services.map(({ serviceId }) => serviceId)).toEqual(['unwrapped']);
});

describe('neighbours', () => {
  const join = (serviceId: string, role: string, side: 'input' | 'output', eventType: string, columns: Columns) =>
    flowctl.controlPlane.register(
      serviceInfo({
        serviceId,
        role,
        [`${side}EventTypes`]: [eventType],
        supportedSchemas: [json(eventType, columns)],
      }),
    );
  const refusal = {
    code: 9,
    details: expect.stringMatching(/do not fit.*can't read.*column "id": Int64 became Int32/),
  };

  it('of SignalDB are rejected in both directions until the other one is gone', async () => {
    await join('a1', 'acceptor', 'output', 'own', v2);
    await expect(join('w1', 'writer', 'input', 'own', v1)).rejects.toMatchObject(refusal);
    await expect(flowctl.controlPlane.getSchema({ eventType: 'own' })).resolves.toMatchObject({ version: 1 });
    await join('w2', 'writer', 'input', 'own', { id: 'int64', other: 'utf8' });
    await flowctl.controlPlane.unregister('a1');
    await join('w1', 'writer', 'input', 'own', v1);
    await expect(join('a1', 'acceptor', 'output', 'own', v2)).rejects.toMatchObject(refusal);
  });

  it('make a rejected service unready, with the reason', async () => {
    await join('a2', 'acceptor', 'output', 'ready', v2);
    const readiness = createReadiness();
    const refused = Promise.withResolvers<void>();
    const arrow = new ArrowMeter();
    const writer = joinAsService({
      controlPlane: flowctl.controlPlane,
      logger: { info() {}, warn: () => refused.resolve() },
      readiness,
      arrow,
      info: { role: 'writer', type: 'sink', inputEventTypes: ['ready'], supportedSchemas: [json('ready', v1)] },
    });
    await refused.promise;
    expect((await readiness.report()).checks['writer.accepted']).toEqual(refusal.details);
    expect(arrow.figures().arrow_compatibility_check_failures).toBeGreaterThan(0);
    await flowctl.controlPlane.unregister('a2');
    await writer.membership.ready;
    expect((await readiness.report()).ready).toBe(true);
    await writer.close();
  });

  it('that only read do not set the newest version, until a sender has the same schema', async () => {
    const newest = async () => (await flowctl.controlPlane.getSchema({ eventType: 'read' })).version;
    await join('sender', '', 'output', 'read', v1);
    await join('reader', '', 'input', 'read', v2);
    expect(await newest()).toBe(1);
    await join('upgraded', '', 'output', 'read', v2);
    expect(await newest()).toBe(2);
  });

  it.each([
    ['fewer', { note: 'utf8' }, 1],
    ['more', { ...v2, extra: 'utf8' }, 2],
  ])('that only read call RegisterSchema with %s columns', async (eventType, columns, newest) => {
    await join(`sends-${eventType}`, '', 'output', eventType, v2);
    await join(`reads-${eventType}`, '', 'input', eventType, v2);
    await registerSchema(ipc(eventType, columns), `reads-${eventType}`);
    expect((await flowctl.controlPlane.getSchema({ eventType })).version).toBe(newest);
  });

  it('of users never keep SignalDB out, and their problems are listed', async () => {
    await join('mine', '', 'input', 'foreign', v1);
    await join('a3', 'acceptor', 'output', 'foreign', v2);
    await expect(join('late', '', 'input', 'foreign', v1)).rejects.toMatchObject(refusal);
    const client = connectControlPlane(`grpc://127.0.0.1:${flowctl.grpcPort}`);
    const { versions, connections } = await client.listSchemas().finally(() => client.close());
    expect(connections.filter(({ senderId }) => senderId === 'a3')).toEqual([
      { senderId: 'a3', readerId: 'mine', eventTypes: ['foreign'], problem: expect.stringContaining('column "id"') },
    ]);
    const [, second] = versions.filter(({ eventType }) => eventType === 'foreign');
    expect(second).toMatchObject({ version: 2, serviceIds: ['a3'], compatibleVersions: [1] });
    expect(second?.changes).toBe('column "id": Int32 became Int64; column "note": added as Utf8');
    expect(second?.registeredAtMs).toBeGreaterThan(0);
  });
});

it('encodes a version of a schema that has only the fields of version 0.2', () => {
  const version: text.SchemaVersion = {
    ...{ eventType: 'shop.orders', version: 1, fingerprint: 'f', format: 'json', changes: '' },
    ...{ compatibleVersions: [], registeredAtMs: 1n, serviceIds: [] },
  };
  expect(text.SchemaVersion.decode(text.SchemaVersion.encode(version).finish())).toEqual(version);
});
