import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { checkInstalledCommand } from '../packages/installed-command.ts';
import { newProject, root } from '../packages/project.ts';
import type { SuiteContext } from '../suite.ts';

/** Installs the last commit by its git URL. npm then compiles the program in a clone of its own. */
export const name = 'install-git';

export async function run({ log }: SuiteContext): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-install-git-'));
  try {
    const project = await newProject(dir);
    const commit = await project.run('git', '-C', root, 'rev-parse', 'HEAD');
    await project.install(`git+${pathToFileURL(root)}#${commit.trim()}`);
    await checkInstalledCommand(project, log);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
