import { randomBytes } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Utf8 } from 'apache-arrow';
import { createCaches } from '../files/caches.ts';
import type { TableFile } from '../files/table-file.ts';
import { RowGroups, type RowGroupsOptions } from './row-groups.ts';

it.each([
  ['keeps a small file of a writer on another machine', 10, 1],
  ['doesn’t keep files of such a writer that take more memory than all footers may', 200_000, 2],
])('%s', async (_, bytes, fetches) => {
  const [encoded] = encode([batchOf({ name: [new Utf8(), [randomBytes(bytes).toString('hex')]] })]);
  let fetched = 0;
  const writer = {
    async *doAction() {
      fetched++;
      yield encoded!.bytes;
    },
  };
  const groups = new RowGroups({
    origins: { clients: { get: () => writer } },
    caches: createCaches({ part: () => 64 << 10 }),
  } as unknown as RowGroupsOptions);
  const source = { kind: 'hot', name: 'a', path: '/nowhere/a', location: 'grpc://elsewhere' };
  const file = { source, rows: 1, bytes: encoded!.bytes.length, times: {}, hasTraceFilter: false };
  for (let i = 0; i < 2; i++) expect((await groups.ofFile('a', file as TableFile, [])).groups).toHaveLength(1);
  expect(fetched).toBe(fetches);
});
