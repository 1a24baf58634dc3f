// The tests that a release has to pass besides .ci/run: npm run test:release -- --help
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { notRunStatus } from '../tests/interop/suite.ts';
import { readArguments } from './arguments.ts';
import { narrowing, Passes, type Unit } from './passes/passes.ts';
import { releaseParts } from './passes/release-parts.ts';

const parts = releaseParts([...new Passes().inputs.files]);

const usage = `npm run test:release [-- [--list] [--again] PART…]

Runs the tests that take too long for .ci/run, or only the named parts: ${Object.keys(parts).join(', ')}.
It leaves out each file, suite and mode that has passed, here or in .ci/run, unless something that it reads has changed.
It continues after a failure, and lists the results at the end. A suite that lacks the path of a peer's program is reported
as not run. The part "cluster" needs Linux and root.

  --list       only print the commands that would run
  --again      also run what has passed
  --continue   the default`;

const { wanted, list, again } = readArguments(usage, (args) => {
  const { positionals, values } = parseArgs({
    args,
    options: { continue: { type: 'boolean' }, list: { type: 'boolean' }, again: { type: 'boolean' } },
    allowPositionals: true,
  });
  const unknown = positionals.find((part) => !Object.hasOwn(parts, part));
  if (unknown) throw new Error(`There is no part "${unknown}". There are: ${Object.keys(parts).join(', ')}`);
  return { wanted: positionals.length > 0 ? positionals : Object.keys(parts), ...values };
});

/** These variables select a part of a suite or other programs. Such a pass must not be recorded. */
const unset = [...narrowing, 'SHORT_TESTS', 'SKIP_TESTS', 'SKIP_SUITE', 'TEST_PROGRAMS'];
const passed: string[] = [];
const notRun: string[] = [];
const failed: string[] = [];

/** Returns whether the command has passed. */
function run(command: string, files: readonly string[] = []): boolean {
  const began = performance.now();
  const { status } = spawnSync('npm', ['run', ...command.split(' '), ...files], {
    cwd: join(import.meta.dirname, '..'),
    stdio: 'inherit',
    env: { ...process.env, RECORD_PASSES: '1', ...Object.fromEntries(unset.map((name) => [name, undefined])) },
  });
  const seconds = Math.round((performance.now() - began) / 1000);
  if (status === 0) passed.push(`passed in ${seconds} s: npm run ${command}`);
  else if (status === notRunStatus && command.startsWith('test:interop')) notRun.push(`NOT RUN: npm run ${command}`);
  else failed.push(`FAILED in ${seconds} s: npm run ${command}`);
  return status === 0;
}

function runPart(part: string, units: readonly Unit[], passes: Passes): void {
  // One run of Jest takes all files, and records them itself.
  if (part === 'long') run('test:long', ['--', '--runTestsByPath', ...units.map(({ entries }) => entries[0]!)]);
  else for (const unit of units) passes.record(unit, { hasPassed: run(unit.command) });
}

for (const part of wanted) {
  const passes = new Passes();
  const units = parts[part]!;
  const due = units.filter((unit) => again || !passes.has(unit));
  if (due.length < units.length)
    passed.push(`passed before: ${units.length - due.length} of ${units.length} in ${part}`);
  if (list) for (const { command } of due) console.log(`npm run ${command}`);
  else if (due.length > 0) runPart(part, due, passes);
}
if (!list) console.log(['', ...passed, ...notRun, ...failed].join('\n'));
process.exitCode = failed.length > 0 ? 1 : 0;
