import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-release-tests-'));
afterAll(() => rmSync(dir, { recursive: true }));

/** The suites take hours, so a script takes the place of `npm`. */
function runWith(npm: string, ...args: string[]) {
  writeFileSync(join(dir, 'npm'), `#!/bin/sh\n${npm}\n`, { mode: 0o755 });
  return spawnSync(process.execPath, [join(import.meta.dirname, 'release-tests.ts'), ...args], {
    env: { ...process.env, PATH: `${dir}:${process.env.PATH}`, HOME: dir, LOKI: '' },
    encoding: 'utf8',
  });
}

it('passes if a suite lacks its peer, and names the suite in the last line', () => {
  const npm = `[ "$4" != import-loki ] || exec "${process.execPath}" tests/interop/run.ts "$4"`;
  const { status, stdout } = runWith(npm, 'interop');
  expect(stdout).toContain('import-loki: not run; set LOKI');
  expect(stdout.trim().split('\n').at(-1)).toBe('NOT RUN: npm run test:interop -- import-loki');
  expect(status).toBe(0);
});

it('continues with what has failed or was interrupted', () => {
  const parts = ['divided', 'model', 'chaos'];
  expect(runWith('[ "$2" != model ]', 'divided', 'model').status).toBe(1);
  const interrupted = runWith('case $2$5 in model*) exit 1;; chaos100) kill -9 $PPID;; esac', ...parts);
  expect(interrupted.signal).toBe('SIGKILL');
  const { status, stdout } = runWith('echo "ran $2"', '--continue', ...parts);
  expect(stdout.match(/^ran .*/gm)).toEqual(['ran model', 'ran chaos']);
  expect(stdout.match(/^passed/gm)).toHaveLength(3);
  expect(status).toBe(0);
});

it('forgets a pass after a failure on the same code', () => {
  expect(runWith('true', 'soak').status).toBe(0);
  expect(runWith('false', '--list', 'soak').stdout).toBe('');
  expect(runWith('[ "$4" != --hostile ]', '--again', 'soak').status).toBe(1);
  expect(runWith('false', '--list', 'soak').stdout).toBe('npm run soak -- --hostile --minutes 3\n');
});

it('leaves out a long test that has passed in CI, which runs it again', () => {
  const file = runWith('false', '--list', 'long').stdout.match(/\S+hash-command\S+/)![0];
  const env = { ...process.env, HOME: dir, RECORD_PASSES: '1', SHORT_TESTS: '1', SKIP_TESTS: undefined };
  const runInCi = (...flags: string[]) =>
    spawnSync(process.execPath, [join(import.meta.dirname, 'run.mjs'), 'test:long', file, ...flags], { env });
  expect(runInCi('-t', 'no such case').status).toBe(0);
  expect(runWith('false', '--list', 'long').stdout).toContain(file);
  expect(runInCi().status).toBe(0);
  const { stdout } = runWith('echo "$@"', 'long');
  expect([stdout.includes(file), /full-disk/.test(stdout)]).toEqual([false, true]);
  expect(String(runInCi().stderr)).toMatch(/Test Suites:.*1 passed/);
});
