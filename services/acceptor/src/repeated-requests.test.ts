import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { newTableRequest } from '@signaldb/iceberg';
import { until } from '@signaldb/runtime/testing/until';
import { acceptedAfterProperty } from '@signaldb/tables';
import { Field, Schema, Utf8 } from 'apache-arrow';
import { createHarness, type Harness, type RunningAcceptor } from './testing/harness.ts';
import { traceRequest } from './testing/spans.ts';
import type { StandInWriter } from './testing/stand-in-writer.ts';

const protobuf = { 'content-type': 'application/x-protobuf' };
const json = { 'content-type': 'application/json' };

describe('an OTLP request that comes again', () => {
  let harness: Harness;
  let acceptor: RunningAcceptor;
  let writer: StandInWriter;
  beforeEach(async () => {
    harness = await createHarness('inproc');
    acceptor = await harness.start();
    writer = (await harness.startWriter()).writer;
    await harness.catalog.createNamespace('default');
    await createTraces(0);
  });
  afterEach(() => harness.close());

  async function createTraces(acceptedAfterMs: number): Promise<void> {
    const request = newTableRequest({
      name: 'traces',
      schema: new Schema([new Field('name', new Utf8(), true)]),
    });
    const properties = { ...request.properties, [acceptedAfterProperty]: String(acceptedAfterMs) };
    await harness.catalog.createTable('default', { ...request, properties });
  }

  /** Sends one more span, waits until it is stored, and returns the names of all others. */
  async function stored(): Promise<unknown[]> {
    await acceptor.otlp.traces(['last']);
    await until(() => writer.rows.some(({ name }) => name === 'last'), 'all is committed');
    return writer.rows.filter(({ name }) => name !== 'last').map(({ tenant, name }) => `${tenant}/${name}`);
  }

  it('is stored once by each protocol, also compressed, and while the first is on its way', async () => {
    const body = traceRequest(['a', 'b']).protobuf;
    await Promise.all([
      acceptor.otlp.raw(body),
      acceptor.otlp.raw(body),
      acceptor.otlp.http('/v1/traces', body, protobuf),
    ]);
    const compressed = await acceptor.otlp.http('/v1/traces', gzipSync(body), {
      ...protobuf,
      'content-encoding': 'gzip',
    });
    expect(compressed.status).toBe(200);
    expect((await stored()).sort()).toEqual(['default/a', 'default/a', 'default/b', 'default/b']);
    expect(await acceptor.metrics.registry.metrics()).toMatch(/repeated_requests_total\{signal="traces"\} 2/);
  });

  it('is another one for another tenant', async () => {
    const body = traceRequest(['a']).protobuf;
    await acceptor.otlp.raw(body);
    await acceptor.otlp.raw(body, { 'x-scope-orgid': 'other' });
    expect((await stored()).sort()).toEqual(['default/a', 'other/a']);
  });

  it('is known after a restart', async () => {
    const body = traceRequest(['a']).protobuf;
    await acceptor.otlp.raw(body);
    await acceptor.close();
    acceptor = await harness.start();
    await acceptor.otlp.raw(body);
    expect(await stored()).toEqual(['default/a']);
  });

  it('gets the response of the first one, rejected items included', async () => {
    const span = (spanId: string) => ({
      traceId: '0123456789abcdef0123456789abcdef',
      spanId,
      name: 'a',
      startTimeUnixNano: '1700000000000000000',
      endTimeUnixNano: '1700000000000000001',
    });
    const request = { resourceSpans: [{ scopeSpans: [{ spans: [span('0123456789abcdef'), span('')] }] }] };
    const send = async () => {
      const answer = await acceptor.otlp.http('/v1/traces', Buffer.from(JSON.stringify(request)), json);
      return [answer.status, await answer.json()];
    };
    const first = await send();
    expect(first).toEqual([200, { partialSuccess: expect.objectContaining({ rejectedSpans: '1' }) }]);
    expect(await send()).toEqual(first);
    expect(await stored()).toEqual(['default/a']);
  });

  it('is another one after the table of the first was dropped', async () => {
    const body = traceRequest(['a']).protobuf;
    await acceptor.otlp.raw(body);
    await until(
      async () => /log_committed_lsn 1/.test(await acceptor.metrics.registry.metrics()),
      'the acceptor knows that it is committed',
    );
    await harness.catalog.dropTable('default', 'traces', { purge: true });
    const droppedMs = Date.now();
    await until(() => Date.now() > droppedMs + 1, 'the clock goes on');
    await acceptor.otlp.raw(body);
    await createTraces(droppedMs); // as the writer does for the new rows
    await acceptor.otlp.raw(body);
    expect(await stored()).toEqual(['default/a', 'default/a']);
  });

  it('is stored again where the acceptor is told so', async () => {
    await acceptor.close();
    acceptor = await harness.start({ repeatMsMax: 0 });
    const body = traceRequest(['a']).protobuf;
    await acceptor.otlp.raw(body);
    await acceptor.otlp.raw(body);
    expect(await stored()).toEqual(['default/a', 'default/a']);
  });
});
