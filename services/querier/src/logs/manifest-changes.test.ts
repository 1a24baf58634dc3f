import { expect, it } from '@jest/globals';
import type { TableFile } from '../files/table-file.ts';
import type { TableManifest } from '../tables/lazy-files.ts';
import { manifestChanges } from './manifest-changes.ts';

const times = { min: 0n, max: 9n };
const [kept, rewritten, appended] = [
  { times, sequenceNumber: 1, isAppended: true },
  { times, sequenceNumber: 2, isAppended: false },
  { times, sequenceNumber: 3, isAppended: true },
] as [TableFile, TableFile, TableFile];

const manifestOf = (path: string, files?: TableFile[]): TableManifest => ({
  ...{ path, times, fileCount: 1, rows: 1, sequenceNumber: 1 },
  files: async () => files ?? Promise.reject(new Error(`${path} is gone`)),
});

it('reads no manifest that both snapshots have', async () => {
  const former = [manifestOf('shared'), manifestOf('old', [kept])];
  const present = [manifestOf('shared'), manifestOf('new', [kept, appended])];
  expect(await manifestChanges(former, present, () => false)).toMatchObject({
    before: [kept],
    after: [kept, appended],
  });
});

it('takes only appended files as new if a former manifest was erased', async () => {
  const [former, present] = [[manifestOf('old')], [manifestOf('new', [kept, rewritten, appended])]];
  expect((await manifestChanges(former, present, () => true)).before).toEqual([kept, rewritten]);
  await expect(manifestChanges(former, present, () => false)).rejects.toThrow('old is gone');
});
