import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkInstalledCommand } from '../packages/installed-command.ts';
import { checkLibraries } from '../packages/libraries.ts';
import { newProject, root } from '../packages/project.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Installs the tarball of `npm pack` and those of the libraries into empty folders, and uses them there. The suite
 * `install-git` does the same with a git URL.
 */
export const name = 'install';

export async function run({ log }: SuiteContext): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-install-'));
  try {
    const project = await newProject(join(dir, 'server'));
    const tarball = await project.run('npm', 'pack', '--silent', root);
    await project.install('--ignore-scripts', `./${tarball.trim()}`);
    await checkInstalledCommand(project, log);
    await checkLibraries(dir, log);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
