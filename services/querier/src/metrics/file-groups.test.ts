import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import type { GroupChoice } from '@signaldb/metric-engine';
import { buildSeriesIndex } from '@signaldb/metric-engine/index-file';
import { ask, storeOf } from '@signaldb/metric-engine/testing/test-store';
import { createLocalStore, type ObjectStore } from '@signaldb/object-store';
import { bytesReader, createEncoder, readFooter, writeFooter } from '@signaldb/parquet';
import { remoteWriteScopes, sortedFileName } from '@signaldb/tables';
import { Float64, Int64, makeVector, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { createCaches } from '../files/caches.ts';
import type { FileOrigins } from '../files/fetch-file.ts';
import { SideFiles } from '../files/side-files.ts';
import type { TableFile } from '../files/table-file.ts';
import { RowGroups } from '../row-groups/row-groups.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import { openPointFile } from './file-groups.ts';

const dir = await mkdtemp(join(tmpdir(), 'signaldb-file-groups-'));
afterAll(() => rm(dir, { recursive: true }));

const table = { name: 'metrics_gauge', columns: [] };
const rows = Array.from({ length: 800 }, (_, i) => i);
const texts = (textOf: (row: number) => string) => vectorFromArray(rows.map(textOf), new Utf8());
const { batches } = new Table({
  name: texts(() => 'm'),
  scope_name: texts(() => remoteWriteScopes.samples),
  'metric.pod': texts((i) => `pod-${i}`),
  time: makeVector({ type: new Int64(), data: new BigInt64Array(rows.length).fill(10n ** 9n) }),
  value: vectorFromArray(rows, new Float64()),
});
const [{ bytes } = { bytes: new Uint8Array() }] = await createEncoder({ workers: 0 }).encode(batches, {
  rowGroupRowsMax: 8,
});
const index = await buildSeriesIndex(bytesReader(bytes), table.name);

/** Stores a file, and counts the bytes that are read of it. */
async function storeFile(stored: Uint8Array, storedIndex = index) {
  const local = createLocalStore({ dir: await mkdtemp(join(dir, 'store-')), fsync: false });
  const key = sortedFileName('0'.repeat(36), 0);
  await local.put(key, stored);
  await local.put(`${key}.series`, storedIndex);
  let bytesRead = 0;
  const get: ObjectStore['get'] = async (wanted, options) => {
    const read = await local.get(wanted, options);
    if (wanted === key) bytesRead += read.length;
    return read;
  };
  const origins = { store: { ...local, get } } as FileOrigins;
  const caches = createCaches({ part: () => 1e7 });
  const rowGroups = new RowGroups({ origins, caches, deletedRows: async () => new Uint32Array(0) });
  const fallbacks = new Set<string>();
  const sideFiles = new SideFiles({ origins, caches, onFallback: (reason) => fallbacks.add(reason) });
  const file = { source: { kind: 'object', uri: local.uri(key) }, bytes: stored.length } as TableFile;
  const open = () => rowGroups.ofFile('default', file, []);
  const context = { rowGroups, sideFiles } as ScanContext;
  return {
    groupsOf: (choose?: GroupChoice) => openPointFile(context, file, open, table, choose),
    usage: () => ({ bytesRead, fallbacks: [...fallbacks] }),
  };
}

async function queryOver(stored: Uint8Array, query: string, storedIndex = index) {
  const { groupsOf, usage } = await storeFile(stored, storedIndex);
  const result = await ask(storeOf([], { groups: (_, choose) => groupsOf(choose) }), query, 1000);
  return { result, ...usage() };
}

it('reads the metadata of neighbouring row groups together', async () => {
  const { groupsOf, usage } = await storeFile(bytes);
  const groups = await groupsOf(async () => [3, 4, 5]);
  await groups[0]!.open();
  const before = usage();
  await groups[2]!.open();
  expect(usage()).toEqual(before);
});

it('reads only the metadata and the rows of the row group that has a series', async () => {
  const { result, bytesRead } = await queryOver(bytes, '{pod=~"pod-50[01]"}');
  expect(result).toEqual({ 'm{pod=pod-500}': [500], 'm{pod=pod-501}': [501] });
  expect(bytesRead).toBeLessThan(bytes.length / 50);
  expect((await queryOver(bytes, 'sum(m)')).result).toEqual({ '{}': [319_600] });
});

it.each([
  ['whole', index, []],
  ['empty', index.subarray(0, 0), ['side_file_damaged']],
  ['cut within its directory', index.subarray(0, 40), ['side_file_damaged']],
  ['cut within its last section', index.subarray(0, -4), ['side_file_damaged']],
])('has the same result with an index that is %s, and reports damage', async (_, stored, fallbacks) => {
  expect(await queryOver(bytes, 'sum(m)', stored)).toMatchObject({ result: { '{}': [319_600] }, fallbacks });
});

it('reads the whole footer of a file that has got another one', async () => {
  const changed = Buffer.concat([bytes, writeFooter(await readFooter(bytes))]);
  const { result, bytesRead } = await queryOver(changed, 'm{pod="pod-7"}');
  expect(result).toEqual({ 'm{pod=pod-7}': [7] });
  expect(bytesRead).toBeGreaterThan(changed.length - bytes.length);
});
