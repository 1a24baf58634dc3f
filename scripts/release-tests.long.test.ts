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
    env: { ...process.env, PATH: dir, HOME: dir, LOKI: '' },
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
  const parts = ['long', 'model', 'chaos'];
  expect(runWith('[ "$2" != model ]', ...parts).status).toBe(1);
  expect(runWith('case $2 in model) exit 1;; chaos) kill -9 $PPID;; esac', ...parts).signal).toBe('SIGKILL');
  const { status, stdout } = runWith('echo "ran $2"', '--continue', ...parts);
  expect(stdout.match(/^ran .*/gm)).toEqual(['ran model', 'ran chaos']);
  expect(stdout.match(/^passed/gm)).toHaveLength(3);
  expect(status).toBe(0);
});
