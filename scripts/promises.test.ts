import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

it('runs in CI each guard that CONTRIBUTING.md names for a promise', () => {
  const section = /## What guards each promise\n([\s\S]*?)\n## /.exec(read('CONTRIBUTING.md'))![1]!;
  const cells = section.match(/(?<=\| )`[^|]*(?= \|$)/gm)!;
  const guards = cells.flatMap((cell) => cell.replaceAll('`', '').split(', '));
  const ci = read('.ci/run');
  const listed = execFileSync(process.execPath, ['tests/interop/run.ts', '--quick', '--list'], { cwd: root });
  const suites = String(listed).split('\n');
  const skipped = read('.ci/release-only.txt').split('\n');
  const isRun = (guard: string) =>
    guard.includes('/')
      ? !skipped.includes(guard) &&
        ['.test.ts', '.long.test.ts'].some((ending) => existsSync(join(root, guard + ending)))
      : suites.includes(guard) || new RegExp(`npm run ${guard}\\s`).test(ci);
  expect(guards.length).toBeGreaterThan(40);
  expect(guards.filter((guard) => !isRun(guard))).toEqual([]);
  // Without arguments, no further test file is left out.
  expect(ci).toMatch(/ npm test\n/);
  expect(ci).toMatch(/ npm run test:long\n/);
  expect(ci).toContain('npm run test:interop -- --quick >');
});
