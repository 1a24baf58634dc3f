import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';

// A checkout whose build copies its only source.
const root = mkdtempSync(join(tmpdir(), 'signaldb-checkout-'));
const [script, source] = [join(root, 'scripts', 'compiled-program.ts'), join(root, 'services', 'main.ts')];
for (const name of ['scripts', 'packages', 'services', 'proto']) mkdirSync(join(root, name));
copyFileSync(join(import.meta.dirname, 'compiled-program.ts'), script);
writeFileSync(
  join(root, 'scripts', 'build.ts'),
  `require('node:fs').copyFileSync(${JSON.stringify(source)}, process.argv[3] + '/main.js');`,
);
afterAll(() => rmSync(root, { recursive: true, force: true }));

const forThisProcess = () => execFileSync(process.execPath, [script], { encoding: 'utf8', stdio: 'pipe' }).trim();
const forEndedProcess = () =>
  spawnSync('sh', ['-c', '"$0" "$1"; true', process.execPath, script], { encoding: 'utf8' }).stdout.trim();

it('compiles after each change, and deletes only builds that no process uses', () => {
  writeFileSync(source, 'first');
  const first = forThisProcess();
  expect(forEndedProcess()).toBe(first);
  writeFileSync(source, 'second');
  const second = forEndedProcess();
  expect(readFileSync(second, 'utf8')).toBe('second');
  writeFileSync(source, 'third');
  expect(readFileSync(forEndedProcess(), 'utf8')).toBe('third');
  expect([first, second].map((path) => existsSync(path))).toEqual([true, false]);
});
