import { randomBytes } from 'node:crypto';
import { copyFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import type { ObjectStore } from '@signaldb/object-store';
import { createLogger } from '@signaldb/runtime';
import { sideFileOf } from '@signaldb/tables';
import { writerConfig } from '../../config.ts';
import { openStream, spansOf, timeOfSpans } from '../../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from '../../testing/duckdb.ts';
import { type Harness, openHarness } from '../../testing/harness.ts';
import { type EraseOptions, type EraseProgress, eraseFromTable } from './erase.ts';
import { surveyForErasure } from './erase-scope.ts';

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
let addFile: (lsn: number, options: Parameters<typeof spansOf>[1]) => Promise<void>;
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
  const { client, writer } = await harness.start({ cutIntervalMs: 100_000, commitIntervalMs: 100_000 });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  await stream.opened;
  addFile = async (lsn, options) => {
    stream.send(spansOf([lsn], options));
    stream.through(lsn);
    await stream.acknowledged(lsn, 'memory');
    await writer.flush();
  };
  for (let lsn = 1; lsn <= 3; lsn++) await addFile(lsn, { spans: 3, attribute: { stringValue: `v${lsn}` } });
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

it('reports each file once, the rows that it waits for, and the old files', async () => {
  const reported: EraseProgress[] = [];
  const left = [0, 5];
  await erase(`"span.k" = 'v2'`, { countRows: async () => left.pop()!, onProgress: (step) => reported.push(step) });
  const steps = reported.map(({ step }) => step).join(' ');
  expect(steps).toBe('files files files commits deletion');
  expect(reported[0]).toEqual({ step: 'files', checked: 0, files: 3, rows: 0 });
  expect(reported).toContainEqual({ step: 'commits', rows: 5 });
});

it('checks only the files in which queries have found rows, and those that came later', async () => {
  const table = { ...harness, ...(await harness.catalog.loadTable('default', 'traces')), name: 'traces' };
  const survey = (await surveyForErasure(table, { files: 9, rows: 3 }))!;
  expect(survey.borders).toHaveLength(2);
  await addFile(4, { spans: 1, attribute: { stringValue: 'v2' } });
  const scope = { ...survey, found: [{ min: survey.borders[0]!, max: survey.borders[0]! }] };
  const reported: EraseProgress[] = [];
  expect(await erase(`"span.k" = 'v2'`, { scope, onProgress: (step) => reported.push(step) })).toEqual({
    rows: 4,
    files: 2,
  });
  expect(reported.filter(({ step }) => step === 'files')).toHaveLength(2);
});

it('fetches only the columns that the condition reads', async () => {
  const attributes = Array.from({ length: 50 }, (_, i) => ({
    key: `wide${i}`,
    value: { stringValue: randomBytes(40_000).toString('base64') },
  }));
  await addFile(4, { spans: 1, attributes: [...attributes, { key: 'k', value: { stringValue: 'v4' } }] });
  let bytes = 0;
  const store: ObjectStore = {
    ...harness.store,
    async get(...args) {
      const body = await harness.store.get(...args);
      bytes += body.length;
      return body;
    },
    async download(key, path) {
      const { size } = await harness.store.stat(key);
      bytes += size;
      await harness.store.download(key, path);
    },
  };
  expect(await erase(`"span.k" = 'v2'`, { store })).toEqual({ rows: 3, files: 1 });
  expect(bytes).toBeLessThan(1_000_000);
  expect(await erase(`"SPAN.K" = 'v4' AND length("span.wide30") > 9`, { store })).toEqual({ rows: 1, files: 1 });
  expect(bytes).toBeGreaterThan(2_000_000);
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
