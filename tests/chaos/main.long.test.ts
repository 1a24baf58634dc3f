import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it } from '@jest/globals';
import { until } from '../system/until.ts';

it('leaves no process behind after Ctrl-C', async () => {
  await using cleanUp = new AsyncDisposableStack();
  const dir = cleanUp.adopt(await mkdtemp(join(tmpdir(), 'chaos-')), (path) => rm(path, { recursive: true }));
  const flags = ['--target', 'single', '--kinds', 'freeze', '--faults', '100', '--rate', '50', '--dir', dir];
  const chaos = spawn(process.execPath, [join(import.meta.dirname, 'main.ts'), ...flags], { stdio: 'pipe' });
  const exited = once(chaos, 'exit');
  const servers = async () =>
    String(spawnSync('ps', ['-eww', '-o', 'args']).stdout).split(join(dir, 'single')).length - 1;
  try {
    await new Promise((resolve) =>
      createInterface(chaos.stdout).on('line', (line) => line.includes('1/100') && resolve(line)),
    );
    expect(await servers()).toBeGreaterThan(0);
  } finally {
    chaos.kill('SIGINT');
    await exited;
  }
  await until(servers, (count) => count === 0);
}, 180_000);
