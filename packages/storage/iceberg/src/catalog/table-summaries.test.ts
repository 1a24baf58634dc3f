import { expect, it } from '@jest/globals';
import type { Catalog } from './catalog.ts';
import { summarizeTables } from './table-summaries.ts';

it('says that a number is unknown if the snapshot lacks it', async () => {
  const snapshot = { 'snapshot-id': 1, 'timestamp-ms': 0, summary: { 'total-records': '5', 'total-data-files': '2' } };
  const metadata = { 'current-snapshot-id': 1, snapshots: [snapshot] };
  const catalog = {
    listNamespaces: async () => ['acme'],
    listTables: async () => ['t'],
    loadTable: async () => ({ metadata }),
  } as unknown as Catalog;
  const lastCommit = '1970-01-01T00:00:00.000Z';
  expect((await summarizeTables(catalog)).map(({ summary }) => summary)).toEqual([
    { tenant: 'acme', table: 't', rows: 5, files: 2, bytes: null, lastCommit },
  ]);
});
