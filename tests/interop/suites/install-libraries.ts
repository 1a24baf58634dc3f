import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkLibraries } from '../packages/libraries.ts';
import type { SuiteContext } from '../suite.ts';

/** Installs each library's tarball alone into an empty folder, and all of them together, and uses them there. */
export const name = 'install-libraries';

export async function run(context: SuiteContext): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-libraries-'));
  try {
    await checkLibraries(dir, context);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
