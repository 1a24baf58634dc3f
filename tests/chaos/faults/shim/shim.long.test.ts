import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { linkSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createShim, type Shim } from './shim.ts';

let dir: string;
let dataDir: string;
let shim: Shim;
beforeEach(() => {
  dir = realpathSync(mkdtempSync(join(tmpdir(), 'signaldb-shim-')));
  dataDir = join(dir, 'data');
  mkdirSync(dataDir);
  shim = createShim(join(dir, 'shim'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Runs a program with the shim; `line` resolves with the next line that it prints. */
function run(program: string) {
  const env = { ...process.env, ...shim.environment('it', dataDir) };
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    cwd: dataDir,
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    line: async () => (await lines.next()).value as string,
    go: () => child.stdin.write('go\n'),
    kill: async () => {
      child.kill('SIGKILL');
      await once(child, 'close');
    },
  };
}

it('takes back what was written and not synced, and nothing else', async () => {
  writeFileSync(join(dataDir, 'old'), 'from before');
  const process = run(`
    import { constants } from 'node:fs';
    import { open, unlink } from 'node:fs/promises';
    const file = await open('log', 'wx+');
    await file.writev([Buffer.from('synced '), Buffer.from('bytes')], 0);
    await file.datasync();
    await file.writev([Buffer.from('OVER')], 3);
    await file.write('and more', 12);
    await file.truncate(5);
    // Writes that force their own bytes to disk, and nothing else.
    const unsynced = await open('forced', 'wx+');
    await unsynced.write('lost, lost', 0);
    const forced = await open('forced', constants.O_WRONLY | constants.O_DSYNC);
    await forced.writev([Buffer.from('ke'), Buffer.from('pt')], 2);
    await unsynced.write('LOST', 4);
    const old = await open('old', 'r+');
    await old.write('FROM', 0);
    // A file without a name, as large as no memory is.
    const nameless = await open('nameless', 'wx+');
    await unlink('nameless');
    await nameless.write('x', 2 ** 40);
    await nameless.truncate(0);
    console.log('written');
    setInterval(() => {}, 1000);
  `);
  expect(await process.line()).toBe('written');
  await process.kill();
  expect(readFileSync(join(dataDir, 'log'), 'utf8')).toBe('synOV');
  // Another process has a hard link to the file. It must continue to see the same content.
  linkSync(join(dataDir, 'log'), join(dir, 'link'));
  expect(readFileSync(join(dataDir, 'forced'), 'utf8')).toBe('lokeLOSTst');
  expect(await shim.losePower('it')).toBe(6);
  expect(readFileSync(join(dataDir, 'forced'), 'latin1')).toBe('\0\0kept');
  expect(readFileSync(join(dir, 'link'), 'utf8')).toBe('synOV');
  expect(readFileSync(join(dataDir, 'log'), 'utf8')).toBe('synced bytes');
  expect(readFileSync(join(dataDir, 'old'), 'utf8')).toBe('from before');
  expect(await shim.losePower('it')).toBe(0);
});

it('steps the clock and fills the disk of a running process', async () => {
  const process = run(`
    import { writeFileSync } from 'node:fs';
    import { createInterface } from 'node:readline';
    const look = () => {
      let outcome = 'written';
      try { writeFileSync('file', 'text'); } catch (error) { outcome = error.code; }
      console.log(Math.round((Date.now() - performance.timeOrigin - performance.now()) / 60_000) + ' ' + outcome);
    };
    look();
    for await (const line of createInterface({ input: process.stdin })) look();
  `);
  try {
    expect(await process.line()).toBe('0 written');
    shim.setClock('it', -3_600_000);
    shim.setDiskFull('it', true);
    process.go();
    expect(await process.line()).toBe('-60 ENOSPC');
    shim.setClock('it', 0);
    shim.setDiskFull('it', false);
    process.go();
    expect(await process.line()).toBe('0 written');
  } finally {
    await process.kill();
  }
});
