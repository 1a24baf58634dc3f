import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { install } from '../install.ts';

export const repository = join(import.meta.dirname, '../../..');

/** Unpacks a commit of this repository's history into the cache, installs it, and returns its folder. */
export async function checkOut(commit: string, cacheDir: string): Promise<string> {
  const folder = join(cacheDir, `release-${commit}`);
  const done = join(folder, '.unpacked');
  if (!existsSync(done)) {
    mkdirSync(folder, { recursive: true });
    execFileSync('tar', ['-x', '-C', folder], { input: archiveOf(commit) });
    writeFileSync(done, '');
  }
  // Every task of a release installs what is missing first. This one does little else.
  await install(process.execPath, ['scripts/run.mjs', 'auth-hash', 'token'], { cwd: folder });
  return folder;
}

function archiveOf(commit: string): Buffer {
  try {
    return execFileSync('git', ['archive', commit], { cwd: repository, maxBuffer: 1 << 30 });
  } catch (error) {
    throw new Error(`the commit ${commit} isn't in this clone; run: git fetch --unshallow`, { cause: error });
  }
}
