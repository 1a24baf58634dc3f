import { expect, it } from '@jest/globals';
import { planFiles, removeFiles } from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { type AgedFile, memoryTable, nowMs } from '../testing/memory-table.ts';
import { hourMs, recentObjects } from './recent-objects.ts';

const rows = 100_001;
const old = { ageMs: 99 * hourMs };
const longSpan = (durationMs: number) => [
  { ageMs: 20 * hourMs, durationMs, rows },
  { ageMs: 9 * hourMs },
  { ageMs: 21 * hourMs },
];

it.each<[string, string, AgedFile[], copiedFiles: number, copiedManifests: number]>([
  ['files around the age of 130 minutes', 'logs', [{ ageMs: 7_800_000, rows }, { ageMs: 7_800_001 }], 1, 1],
  ['a file of another engine', 'logs', [{ ageMs: 0 }, { ageMs: 0, isForeign: true }], 1, 1],
  ['100,000 rows', 'logs', [{ ...old, rows: rows - 1 }], 1, 1],
  ['more rows', 'logs', [{ ageMs: 4 * hourMs, rows }], 0, 0],
  ['16 files', 'logs', new Array(16).fill(old), 16, 1],
  ['more files', 'logs', new Array(17).fill(old), 0, 0],
  ['rows of 1970', 'logs', [{ ageMs: nowMs, rows }], 0, 1],
  ['a span that ran until an hour ago', 'traces', longSpan(19 * hourMs), 2, 2],
  ['a span that ended before', 'traces', longSpan(19 * hourMs - 1), 0, 2],
])('chooses the copies for a table with %s', async (_, name, files, copiedFiles, copiedManifests) => {
  const { reader, metadata, signal, uris } = await memoryTable(name, files);
  const [list, ...others] = (await recentObjects(reader, metadata, signal, nowMs)).map(({ uri }) => uri);
  expect(list).toBe(metadata.snapshots[0]!['manifest-list']);
  expect(others.filter((uri) => uri.endsWith('.avro'))).toHaveLength(copiedManifests);
  expect(others.slice(copiedManifests).sort()).toEqual(uris.slice(0, copiedFiles).sort());
});

it.each([
  [rows - 1, 3],
  [rows, 0],
])('of a user’s table with %i rows, %i objects are copied', async (count, objects) => {
  const { reader, metadata } = await memoryTable('logs', [{ ageMs: 0, rows: count }]);
  expect(await recentObjects(reader, metadata, undefined, nowMs)).toHaveLength(objects);
});

it('copies a delete file of any age, but no file that has left the table', async () => {
  const { catalog, store, reader, metadata, signal, uris } = await memoryTable('logs', [
    { ageMs: 0, rows },
    { ageMs: 0 },
    old,
  ]);
  const { files } = await planFiles({ metadata, store });
  const [, removed, oldest] = uris.map((uri) => files.find(({ file }) => file['file-path'] === uri)!.file);
  const deletes = `${metadata.location}/data/deletes.parquet`;
  await addDeleteFile({ catalog, store }, ['default', 'logs'], {
    ...oldest!,
    'file-path': deletes,
    content: 'position-deletes',
  });
  await removeFiles({ catalog, store, ns: 'default', table: 'logs', remove: [removed!] });
  const objects = await recentObjects(reader, (await catalog.loadTable('default', 'logs')).metadata, signal, nowMs);
  expect(new Set(objects.flatMap(({ uri, bytes }) => (bytes ? uri : [])))).toEqual(new Set([uris[0], deletes]));
});
