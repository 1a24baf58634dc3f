import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programOf } from '../../system/programs.ts';
import { install } from '../install.ts';

export const repository = join(import.meta.dirname, '../../..');

/** Unpacks a commit of this repository's history into the cache, and returns its folder. */
function unpack(commit: string, cacheDir: string): string {
  const folder = join(cacheDir, `release-${commit}`);
  const done = join(folder, '.unpacked');
  if (!existsSync(done)) {
    mkdirSync(folder, { recursive: true });
    execFileSync('tar', ['-x', '-C', folder], { input: archiveOf(commit) });
    writeFileSync(done, '');
  }
  return folder;
}

/** Unpacks a commit and installs its dependencies. Returns its folder. */
export async function checkOut(commit: string, cacheDir: string): Promise<string> {
  const folder = unpack(commit, cacheDir);
  // Every task of a release installs what is missing first. This one does little else.
  await install(process.execPath, ['scripts/run.mjs', 'auth-hash', 'token'], {
    cwd: folder,
    env: environmentOf(folder),
  });
  return folder;
}

/** Compiles the services of a release. Returns a folder for `programOf`. */
export async function compileRelease(checkout: string): Promise<string> {
  const folder = join(checkout, 'node_modules/.cache/programs');
  await install(process.execPath, ['scripts/build.ts', 'tests', folder], { cwd: checkout });
  return folder;
}

/** Points a link to compiled services. Node resolves it when a process starts, so running ones keep their version. */
export function selectPrograms(link: string, compiled: string): void {
  rmSync(link, { force: true });
  symlinkSync(compiled, link);
}

/** The file that starts the program `signaldb` of a checkout. */
export const programIn = (checkout: string): string =>
  checkout === repository ? programOf('signaldb') : join(checkout, 'services/signaldb/src/main.ts');

/** The environment for a checkout's sources. Their compiled code stays with them, for later runs. */
export const environmentOf = (checkout: string): NodeJS.ProcessEnv => ({
  ...process.env,
  NODE_COMPILE_CACHE: join(checkout, 'node_modules/.cache/compiled'),
});

function archiveOf(commit: string): Buffer {
  try {
    return execFileSync('git', ['archive', commit], { cwd: repository, maxBuffer: 1 << 30 });
  } catch (error) {
    throw new Error(`the commit ${commit} isn't in this clone; run: git fetch --unshallow`, { cause: error });
  }
}
