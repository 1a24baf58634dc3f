import { expect, it } from '@jest/globals';
import { appendFiles, createManifestReader, type NewDataFile } from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { createTestTable, dataFile } from '@signaldb/iceberg/testing/fixtures';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { findFilesWithDeletes, findSmallFiles, type SmallFiles } from './small-files.ts';

const counts = new Map([1, 2, 3, 4].map((id) => [id, 10]));
const metrics = { 'column-sizes': counts, 'value-counts': counts };
const fileOf = (name: string, hour: number): NewDataFile => ({ ...dataFile(name, 10, hour), ...metrics });

it('keeps all counts but few sizes, and reads only the hour of a delete file again', async () => {
  const test = await createTestTable();
  const files = [1, 2, 3].map((hour) => fileOf(`${hour}`, hour));
  for (const file of files) await appendFiles({ ...test, ns: 'default', table: 'traces', files: [file] });
  const reader = createManifestReader({ ...test, cacheBytesMax: 0 });
  const context = { store: test.store, reader, config: { compactFileBytesMax: 1e6 } as MaintenanceContext['config'] };
  const table = async () =>
    ({ state: await test.catalog.loadTable('default', 'traces') }) as unknown as MaintainedTable;
  const known: SmallFiles = new Map();
  const small = await findSmallFiles(context, await table(), known);
  expect([small.length, small[0]!['value-counts'], small[0]!['column-sizes']!.size]).toEqual([3, counts, 1]);

  await addDeleteFile(test, ['default', 'traces'], { ...fileOf('gone', 2), content: 'position-deletes', 'spec-id': 0 });
  const before = reader.fetches;
  expect((await findSmallFiles(context, await table(), known)).map(({ partition }) => partition[0])).toEqual([1, 3]);
  expect((await findFilesWithDeletes(context, await table(), known)).map(({ file }) => file.partition[0])).toEqual([2]);
  // Each reads the list, and one manifest of each kind.
  expect(reader.fetches - before).toBe(6);
  await findSmallFiles(context, await table(), known);
  expect(reader.fetches - before).toBe(7);

  await appendFiles({ ...test, ns: 'default', table: 'traces', files: [fileOf(`${crypto.randomUUID()}.sorted-0`, 4)] });
  const sorted = (await findSmallFiles(context, await table(), known)).find(({ partition }) => partition[0] === 4);
  expect(sorted!['value-counts']!.size).toBe(1);
});
