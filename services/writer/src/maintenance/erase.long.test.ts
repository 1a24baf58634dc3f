import { copyFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { sideFileOf } from '@signaldb/tables';
import { writerConfig } from '../config.ts';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { type EraseOptions, type EraseProgress, eraseFromTable } from './erase.ts';

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
  const { client, writer } = await harness.start({ cutIntervalMs: 100_000, commitIntervalMs: 100_000 });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  await stream.opened;
  for (let lsn = 1; lsn <= 3; lsn++) {
    stream.send(spansOf([lsn], { spans: 3, attribute: { stringValue: `v${lsn}` } }));
    stream.through(lsn);
    await stream.acknowledged(lsn, 'memory');
    await writer.flush();
  }
});
afterEach(() => harness.close());

const rows = async () =>
  (await duckdb.query(await harness.files('default', 'traces'), 'select "span.k", name from FILES order by all')).map(
    ([attribute]) => attribute,
  );

const erase = (where: string, more: Partial<EraseOptions> = {}) =>
  eraseFromTable({
    ...harness,
    config: { ...writerConfig.parse({}), encoderThreads: 0, deleteGraceMs: 0 },
    logger: createLogger({ level: 'silent' }),
    signal: new AbortController().signal,
    now: timeOfSpans,
    tenant: 'default',
    table: 'traces',
    where,
    countRows: async () => (await rows()).filter((value) => value === 'v2').length,
    ...more,
  });

it('writes files with such rows anew, and leaves no older file', async () => {
  expect(await erase(`"span.k" = 'v2' OR ("span.k" = 'v3' AND name LIKE '%0%')`)).toMatchObject({ files: 2 });
  const left = await rows();
  expect(left.filter((value) => value === 'v1')).toHaveLength(3);
  expect(left).not.toContain('v2');
  const { metadata } = await harness.catalog.loadTable('default', 'traces');
  expect(metadata.snapshots).toHaveLength(1);
  const stored: string[] = [];
  for await (const { key } of harness.store.list('default/'))
    if (key.includes('/data/')) stored.push(harness.store.uri(key).replace('file://', ''));
  expect(stored.sort()).toEqual(
    (await harness.files('default', 'traces')).flatMap((file) => [file, sideFileOf(file, 'traceFilter')]).sort(),
  );
});

it('reports each file, the rows that it waits for, and the old files', async () => {
  const reported: EraseProgress[] = [];
  const left = [0, 5];
  await erase(`"span.k" = 'v2'`, { countRows: async () => left.pop()!, onProgress: (step) => reported.push(step) });
  const steps = reported.map(({ step }) => step).join(' ');
  expect(steps).toMatch(/^(files )+commits (files )+deletion$/);
  expect(reported[0]).toEqual({ step: 'files', checked: 0, files: 3, rows: 0 });
  expect(reported).toContainEqual({ step: 'commits', rows: 5 });
  expect(reported.at(-2)).toMatchObject({ rows: 3 });
});

it('rejects a table whose older files have to stay', async () => {
  const { metadata } = await harness.catalog.loadTable('default', 'traces');
  const snapshot = { 'snapshot-id': metadata.snapshots[0]!['snapshot-id'], type: 'tag' as const };
  const updates = [{ action: 'set-snapshot-ref' as const, 'ref-name': 'audit', ...snapshot }];
  await harness.catalog.commitTable('default', 'traces', { requirements: [], updates });
  await expect(erase(`"span.k" = 'v2'`)).rejects.toThrow('because of the tag "audit"');
  expect(await rows()).toHaveLength(9);
});

it.each([
  ['queries find rows that no file has', `"span.k" = 'none'`, 'which "signaldb status" shows'],
  ['the condition is not valid', 'no_such_column = 1', 'no_such_column'],
])('ends with a reason when %s', async (_what, where, message) => {
  await expect(erase(where, { countRows: async () => 1, stuckMsMax: 0 })).rejects.toThrow(message);
  expect(await rows()).toHaveLength(9);
});

it('names a file with such rows that no snapshot lists, and no other', async () => {
  const files = await harness.files('default', 'traces');
  for (const file of files) await copyFile(file, file.replace('.parquet', '-uncommitted.parquet'));
  const { left } = await erase(`"span.k" = 'v2'`, { now: Date.now });
  expect(left).toEqual([expect.stringMatching(/^1 files that no snapshot lists, such as \S+-uncommitted\.parquet/)]);
});
