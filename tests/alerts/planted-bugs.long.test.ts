import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { plantedBugs } from './planted-bugs.ts';

it.each(Object.entries(plantedBugs))(
  'the simulation finds %s',
  async (name, { violation, firstSeed = 1 }) => {
    const args = [join(import.meta.dirname, 'main.ts'), `--seed=${firstSeed}`, '--histories', '300', '--plant', name];
    const output = await new Promise<string>((resolve) => {
      execFile(process.execPath, args, (_error, stdout, stderr) => resolve(stdout + stderr));
    });
    expect(/FAILED with seed \d+: .*/s.exec(output)?.[0] ?? output).toMatch(violation);
  },
  600_000,
);
