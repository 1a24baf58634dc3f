import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkInstalledCommand } from '../packages/installed-command.ts';
import { newProject, root } from '../packages/project.ts';
import type { SuiteContext } from '../suite.ts';

/** Installs the tarball of `npm pack` into an empty folder, and uses the command there. */
export const name = 'install';

export async function run({ log }: SuiteContext): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-install-'));
  try {
    const project = await newProject(dir);
    const tarball = await project.run('npm', 'pack', '--silent', root);
    await project.install('--ignore-scripts', `./${tarball.trim()}`);
    await checkInstalledCommand(project, log);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
