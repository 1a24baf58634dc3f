import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { diskProblem } from './disk-space.ts';

it('says why nothing can be written', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'disk-'));
  expect(await diskProblem(dir, 'the writer')).toBeUndefined();
  await rm(dir, { recursive: true });
  expect(await diskProblem(dir, 'the writer')).toBe("the data directory of the writer can't be written: ENOENT");
  // A file system without any space.
  expect(await diskProblem('/proc/self', 'the writer')).toMatch(/^the d.* of the writer/);
});
