import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';

it('fails if a suite lacks its peer, and names the suite in the last line', () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-release-tests-'));
  // The other suites take hours, so this `npm` runs only one of them.
  const npm = `#!/bin/sh\n[ "$4" != import-loki ] || exec "${process.execPath}" tests/interop/run.ts "$4"\n`;
  writeFileSync(join(dir, 'npm'), npm);
  chmodSync(join(dir, 'npm'), 0o755);
  const { status, stdout } = spawnSync(process.execPath, [join(import.meta.dirname, 'release-tests.ts'), 'interop'], {
    env: { ...process.env, PATH: dir, LOKI: '' },
    encoding: 'utf8',
  });
  rmSync(dir, { recursive: true });
  expect(stdout).toContain('import-loki: not run; set LOKI');
  expect(stdout.trim().split('\n').at(-1)).toBe('NOT RUN: npm run test:interop -- import-loki');
  expect(status).toBe(1);
});
