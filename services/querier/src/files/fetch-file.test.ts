import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createLocalStore } from '@signaldb/object-store';
import { fetchFile } from './fetch-file.ts';

it('makes writable copies of read-only files', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-fetch-file-'));
  const store = createLocalStore({ dir });
  writeFileSync(join(dir, 'original'), 'rows');
  chmodSync(join(dir, 'original'), 0o444);
  const copy = join(dir, 'copy');
  const get = (): never => {
    throw new Error('the file is on this machine');
  };
  expect(await fetchFile({ store, clients: { get } }, { kind: 'object', uri: store.uri('original') }, copy)).toBe(4);
  expect(statSync(copy).mode & 0o777).toBe(0o644);
  await store.close();
  rmSync(dir, { recursive: true });
});
