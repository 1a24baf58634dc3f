import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { watchFiles } from './watched-files.ts';

it('reports a missing file once, however long it is missing, and reads it when it is back', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'watched-'));
  const path = join(dir, 'file');
  const errors: string[] = [];
  const contents: string[] = [];
  const [tried, back] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let readings = 0;
  writeFileSync(path, 'first');
  const watched = watchFiles({
    paths: [path],
    intervalMs: 1,
    read() {
      if (++readings > 20) tried.resolve();
      contents.push(readFileSync(path, 'utf8'));
      if (contents.at(-1) === 'second') back.resolve();
    },
    onError: (error) => errors.push((error as NodeJS.ErrnoException).code!),
  });
  try {
    rmSync(path);
    await tried.promise;
    expect(errors).toEqual(['ENOENT']);
    writeFileSync(path, 'second');
    await back.promise;
    expect(errors).toEqual(['ENOENT']);
  } finally {
    watched.close();
    rmSync(dir, { recursive: true });
  }
});
