// The tests that a release has to pass besides .ci/run: npm run test:release -- --help
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { notRunStatus } from '../tests/interop/suite.ts';
import { readArguments } from './arguments.ts';

/** The commands of each part, as arguments of `npm run`. */
const parts: Readonly<Record<string, readonly string[]>> = {
  long: ['test:long'],
  interop: ['test:interop'],
  simulate: ['simulate -- --seed 1 --histories 100', 'simulate:alerts'],
  model: ['model -- --rounds 1 --readers --seed 1480091834'],
  fuzz: ['fuzz -- flight --cases 150000 --minutes 0.4 --seed 1', 'fuzz -- flight-stress --cases 1 --seed 5'],
  chaos: ['chaos -- --faults 100 --minutes 20'],
  soak: ['soak -- --minutes 20', 'soak -- --hostile --minutes 3'],
  cluster: ['test:cluster'],
};

const usage = `npm run test:release [-- PART…]

Runs the tests that take too long for .ci/run, or only the named parts. It continues after a failure, and lists the results at
the end. A suite that can't run, because the path of a peer's program isn't set, is a failure. The part "cluster" needs Linux and root.

${Object.entries(parts)
  .flatMap(([part, commands]) =>
    commands.map((command, i) => `  ${(i === 0 ? part : '').padEnd(10)}npm run ${command}`),
  )
  .join('\n')}`;

const wanted = readArguments(usage, (args) => {
  const { positionals } = parseArgs({ args, options: {}, allowPositionals: true });
  const unknown = positionals.find((part) => !Object.hasOwn(parts, part));
  if (unknown) throw new Error(`There is no part "${unknown}". There are: ${Object.keys(parts).join(', ')}`);
  return positionals.length > 0 ? positionals : Object.keys(parts);
});

const root = join(import.meta.dirname, '..');

/** Gives each interop suite a command of its own, so that the results name it. */
function commandsOf(part: string): readonly string[] {
  if (part !== 'interop') return parts[part]!;
  const names = execFileSync(process.execPath, ['tests/interop/run.ts', '--list'], { cwd: root });
  return String(names)
    .trim()
    .split('\n')
    .map((name) => `test:interop -- ${name}`);
}

const passed: string[] = [];
const failed: string[] = [];
for (const command of wanted.flatMap(commandsOf)) {
  const began = performance.now();
  const { status } = spawnSync('npm', ['run', ...command.split(' ')], { cwd: root, stdio: 'inherit' });
  const seconds = Math.round((performance.now() - began) / 1000);
  if (status === 0) passed.push(`passed in ${seconds} s: npm run ${command}`);
  else if (status === notRunStatus) failed.push(`NOT RUN: npm run ${command}`);
  else failed.push(`FAILED in ${seconds} s: npm run ${command}`);
}
console.log(`\n${[...passed, ...failed].join('\n')}`);
process.exitCode = failed.length > 0 ? 1 : 0;
