import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from '@jest/globals';
import { allTime } from '@signaldb/query-kit/time';
import { type FileAccess, OpenFiles } from './file-access.ts';
import type { LocalFiles } from './local-files.ts';
import type { TableFile } from './table-file.ts';

it('keeps a copy until its marks are written, also if the query ends before', async () => {
  const events: string[] = [];
  const written = Promise.withResolvers<void>();
  const marks = {
    async take() {
      await written.promise;
      return { name: 'marks', release: () => events.push('marks') };
    },
  };
  const localFiles = {
    pin: async () => ({ path: 'copy', marks, release: () => events.push('copy') }),
  } as unknown as LocalFiles;
  const files = new OpenFiles({} as FileAccess, localFiles, { tenant: 't', reader: 'sandbox', signal: undefined });
  const source = { kind: 'object', uri: 'a' } as const;
  const file: TableFile = { source, rows: 1, bytes: 1, times: allTime, hasTraceFilter: false, hasKeys: true };
  const marking = files.markRows(file, { id: 'all', bits: Uint8Array.of(1) });
  const turn = () => new Promise(setImmediate);
  await turn();
  files.close();
  await turn();
  expect(events).toEqual([]);
  written.resolve();
  await marking;
  await turn();
  expect(events).toEqual(['marks', 'copy']);
});

it('reads the copy of a file wherever it is, although SQL only knows its name', async () => {
  const path = import.meta.filename;
  const localFiles = { pin: async () => ({ path, release: () => {} }) } as unknown as LocalFiles;
  const access = { info: async () => ({ rows: 1, columns: new Map() }) } as unknown as FileAccess;
  const files = new OpenFiles(access, localFiles, { tenant: 't', reader: 'sandbox', signal: undefined });
  const file: TableFile = {
    source: { kind: 'object', uri: 'a' },
    rows: 1,
    bytes: 1,
    times: allTime,
    hasTraceFilter: false,
  };
  expect((await files.local([file]))[0]!.path).toBe(basename(path));
  expect(await files.read(file, async ({ size }) => size)).toBe(statSync(path).size);
  files.close();
});
