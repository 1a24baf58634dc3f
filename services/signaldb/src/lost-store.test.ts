import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { callAction, createTable } from '@signaldb/protocol';
import type { Signaldb } from './create-signaldb.ts';
import { startSignaldb } from './testing/start-signaldb.ts';

/** Sends a span and waits until it is only in the store. Without one, an empty answer would be correct. */
async function storeSpan({ acceptor, flowctl }: Signaldb): Promise<void> {
  const time = `${Date.now()}000000`;
  const ids = { traceId: '1'.padStart(32, '0'), spanId: '1'.padStart(16, '0') };
  const spans = [{ ...ids, startTimeUnixNano: time, endTimeUnixNano: time }];
  const sent = await fetch(`http://127.0.0.1:${acceptor.otlpHttpPort}/v1/traces`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] }),
  });
  expect(sent.status).toBe(200);
  const table = `http://127.0.0.1:${flowctl.httpPort}/v1/namespaces/default/tables/traces`;
  while (!(await (await fetch(table)).text()).includes('"total-records":"1"')) await sleep(20);
}

it('no public endpoint says where the directory of the object store was', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-lost-store-'));
  const signaldb = await startSignaldb([`--data-dir=${dir}`, '--writer-commit-interval-ms=100']);
  const { router, flowctl, acceptor } = signaldb;
  const clients = [router.flightPort, acceptor.flightPort].map((port) => connectFlight(`grpc://127.0.0.1:${port}`));
  try {
    const schemaJson = { fields: [{ name: 'id', type: 'int64' }] };
    await callAction(clients[0]!, createTable, { name: 'known', schemaJson });
    await storeSpan(signaldb);
    rmSync(join(dir, 'warehouse'), { recursive: true });
    const texts = await Promise.all([
      ...['/api/search?q={}', '/api/search/tags', '/api/traces/1'].map((path) =>
        fetch(`http://127.0.0.1:${router.httpPort}${path}`).then((answer) => answer.text()),
      ),
      fetch(`http://127.0.0.1:${flowctl.httpPort}/v1/namespaces/default/tables`, {
        method: 'POST',
        body: JSON.stringify({ name: 'third', schema: { type: 'struct', fields: [] } }),
      }).then((answer) => answer.text()),
      ...clients.map((client) =>
        callAction(client, createTable, { name: 'other', schemaJson }).then(
          () => 'created',
          (error) => error.message,
        ),
      ),
    ]);
    for (const text of texts) expect(text).toMatch(/object store/i);
    expect(texts.filter((text) => text.includes(dir))).toEqual([]);
  } finally {
    for (const client of clients) await client.close();
    await signaldb.close();
    rmSync(dir, { recursive: true, force: true });
  }
});
