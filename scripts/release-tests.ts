// The tests that a release has to pass besides .ci/run: npm run test:release -- --help
import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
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
  divided: ['chaos -- --faults 30 --minutes 6 --target cluster --acceptors 3 --writers 2 --divided'],
  soak: ['soak -- --minutes 20', 'soak -- --hostile --minutes 3'],
  cluster: ['test:cluster'],
};

const usage = `npm run test:release [-- [--continue] PART…]

Runs the tests that take too long for .ci/run, or only the named parts. It continues after a failure, and lists the results at
the end. A suite that can't run, because the path of a peer's program isn't set, is reported as not run. The part "cluster" needs Linux and root.
--continue leaves out what has passed on the same commit, with the same changes to it.

${Object.entries(parts)
  .flatMap(([part, commands]) =>
    commands.map((command, i) => `  ${(i === 0 ? part : '').padEnd(10)}npm run ${command}`),
  )
  .join('\n')}`;

const { wanted, continues } = readArguments(usage, (args) => {
  const { positionals, values } = parseArgs({
    args,
    options: { continue: { type: 'boolean' } },
    allowPositionals: true,
  });
  const unknown = positionals.find((part) => !Object.hasOwn(parts, part));
  if (unknown) throw new Error(`There is no part "${unknown}". There are: ${Object.keys(parts).join(', ')}`);
  return { wanted: positionals.length > 0 ? positionals : Object.keys(parts), continues: values.continue };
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

const git = (...args: string[]): string => String(spawnSync('git', args, { cwd: root, maxBuffer: 1 << 30 }).stdout);
const codeId = hash('sha256', root + git('rev-parse', 'HEAD') + git('diff', 'HEAD')).slice(0, 16);
const passedFile = join(homedir(), '.cache', 'signaldb', 'release-tests', codeId);
mkdirSync(dirname(passedFile), { recursive: true });
writeFileSync(passedFile, '', { flag: continues ? 'a' : 'w' });

const passed = (): string => readFileSync(passedFile, 'utf8');
const notRun: string[] = [];
const failed: string[] = [];
for (const command of wanted.flatMap(commandsOf)) {
  if (passed().includes(`: npm run ${command}\n`)) continue;
  const began = performance.now();
  const { status } = spawnSync('npm', ['run', ...command.split(' ')], { cwd: root, stdio: 'inherit' });
  const seconds = Math.round((performance.now() - began) / 1000);
  if (status === 0) appendFileSync(passedFile, `passed in ${seconds} s: npm run ${command}\n`);
  else if (status === notRunStatus && command.startsWith('test:interop')) notRun.push(`NOT RUN: npm run ${command}`);
  else failed.push(`FAILED in ${seconds} s: npm run ${command}`);
}
console.log(`\n${passed()}${[...notRun, ...failed].join('\n')}`);
process.exitCode = failed.length > 0 ? 1 : 0;
