import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { arrowToIcebergSchema, type Catalog } from '@signaldb/iceberg';
import { until } from '@signaldb/runtime/testing/until';
import { Field, Int64, Schema, vectorFromArray } from 'apache-arrow';
import { openStream, type ScriptedStream, spansOf } from './testing/acceptor.ts';
import { type Harness, openHarness } from './testing/harness.ts';

const schema = new Schema([new Field('n', new Int64(), true)]);
const still = { cutIntervalMs: 100_000_000, commitIntervalMs: 100_000_000 };
let harness: Harness;
let tableUuid: string;
beforeEach(async () => {
  harness = await openHarness();
  await harness.catalog.createNamespace('default');
  const request = { name: 'numbers', schema: arrowToIcebergSchema(schema) };
  tableUuid = (await harness.catalog.createTable('default', request)).metadata['table-uuid'];
});
afterEach(() => harness.close());

function send(stream: ScriptedStream, lsn: number, isAwaited = true): void {
  const batch = recordBatchOf(schema, [vectorFromArray([BigInt(lsn)], new Int64()).data[0]!], 1);
  stream.send({ table: 'numbers', tableUuid, batch, firstLsn: lsn, lastLsn: lsn, runs: [[lsn, 1]], isAwaited });
  stream.through(lsn);
}

const snapshots = async () => (await harness.catalog.loadTable('default', 'numbers')).metadata.snapshots.length;

describe('rows that a client waits for', () => {
  it('are committed at once, whatever other tables have, and acknowledged as stored before that', async () => {
    const commits = Promise.withResolvers<void>();
    const { catalog: all } = harness;
    const commitTable: Catalog['commitTable'] = async (ns, name, request) => {
      if (name === 'numbers') await commits.promise;
      return all.commitTable(ns, name, request);
    };
    const catalog = new Proxy(all, {
      get: (_, name) => (name === 'commitTable' ? commitTable : all[name as 'config']),
    });
    const { client } = await harness.start(still, { catalog });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1]));
    stream.through(1);
    send(stream, 2);
    await stream.acknowledged(2, 'object_storage');
    expect(stream.acks).toContainEqual({ lsn: 2, level: 'object_storage', table: 'numbers' });
    expect(stream.acks.some(({ level }) => level === 'iceberg_committed')).toBe(false);
    expect(await snapshots()).toBe(0);
    commits.resolve();
    await stream.acknowledged(2);
    expect(stream.acks).toContainEqual({ lsn: 2, level: 'iceberg_committed', table: 'numbers' });
    expect(await snapshots()).toBe(1);
    // The spans before them aren't committed, so the log as a whole isn't.
    expect(stream.acks.filter(({ table }) => table === undefined).map(({ level }) => level)).not.toContain(
      'object_storage',
    );
  });

  it('leave no file behind if their table is dropped between the upload and the commit', async () => {
    const { client, writer } = await harness.start(still);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const { put } = harness.store;
    harness.store.put = async (key, ...more) => {
      if (key.endsWith('.parquet')) await harness.catalog.dropTable('default', 'numbers', { purge: true });
      return put(key, ...more);
    };
    send(stream, 1);
    await stream.acknowledged(1, 'object_storage');
    await writer.flush();
    const keys: string[] = [];
    for await (const { key } of harness.store.list('default/')) keys.push(key);
    expect(keys).toEqual([]);
  });

  it('don’t make a snapshot of each row for ever', async () => {
    const { client, writer } = await harness.start({ ...still, awaitedCommitIntervalMs: 100_000_000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    for (let lsn = 1; lsn <= 10; lsn++) {
      send(stream, lsn);
      await stream.acknowledged(lsn);
    }
    for (let lsn = 11; lsn <= 30; lsn++) send(stream, lsn);
    await stream.acknowledged(30, 'memory');
    expect(await snapshots()).toBe(10);
    await writer.flush();
    await stream.acknowledged(30);
    expect(await snapshots()).toBe(11);
  });

  it('are uploaded between commits, and those copies are deleted after the commit', async () => {
    const { client, writer } = await harness.start({ ...still, awaitedCommitIntervalMs: 100_000_000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const files = async () =>
      (await Readable.from(harness.store.list('default/')).toArray()).filter(({ key }) => key.endsWith('.parquet'))
        .length;
    for (let lsn = 1; lsn <= 10; lsn++) {
      send(stream, lsn);
      await stream.acknowledged(lsn);
    }
    await until(async () => (await files()) === 10, 'only committed files are left');
    for (let lsn = 11; lsn <= 13; lsn++) {
      send(stream, lsn);
      await stream.acknowledged(lsn, 'object_storage');
      expect([await files(), await snapshots()]).toEqual([lsn, 10]);
    }
    await writer.flush();
    await until(async () => (await files()) === 11, 'one file has the last rows');
  });
});
