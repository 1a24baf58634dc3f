// The files of a release, and the workflow that publishes them.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import manifest from '../../../package.json' with { type: 'json' };
import { condaProgram } from '../conda-tool.ts';
import { installHelm } from '../helm/helm.ts';
import { repository } from '../releases/checkout.ts';
import type { SuiteContext } from '../suite.ts';

export const name = 'release';

const execute = promisify(execFile);

export async function run({ cacheDir, log }: SuiteContext): Promise<void> {
  const actionlint = await condaProgram(cacheDir, 'actionlint', 'actionlint=1.7', log);
  await execute(actionlint, ['.github/workflows/ci.yaml'], { cwd: repository });

  const release = (...flags: string[]) => execute('npm', ['run', 'release', '--', ...flags], { cwd: repository });
  await assert.rejects(release('--tag', 'v0.0.0'), /The tag is v0\.0\.0/);
  await release('--registry', 'registry.example/owner');
  const { version } = manifest;
  const cwd = join(repository, 'dist', 'release');
  const { stdout } = await execute('sha256sum', ['--check', 'SHA256SUMS'], { cwd });
  for (const file of ['signaldb', 'signaldb-chart', 'signaldb-client', 'signaldb-raft'])
    assert(stdout.includes(`${file}-${version}.tgz: OK`), file);
  const helm = await installHelm(cacheDir, log);
  const rendered = await helm('template', join(cwd, `signaldb-chart-${version}.tgz`), '--set', 'mode=single');
  assert(rendered.includes(`registry.example/owner/signaldb/signaldb:${version}`));
}
