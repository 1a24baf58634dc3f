import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

let dir: string;
const running: ChildProcess[] = [];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-service-'));
});
afterEach(() => {
  for (const child of running.splice(0)) child.kill('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

/** The example service as a process, its output collected. */
function start(...args: string[]) {
  const program = join(import.meta.dirname, 'testdata', 'service.ts');
  const child = spawn(
    process.execPath,
    [program, '--ops-host', '127.0.0.1', '--ops-port', '0', '--log-format', 'json', ...args],
    { cwd: dir, env: { PATH: process.env.PATH } },
  );
  running.push(child);
  const output = { stdout: '', stderr: '' };
  child.stdout.on('data', (chunk) => (output.stdout += chunk));
  child.stderr.on('data', (chunk) => (output.stderr += chunk));
  const exited = once(child, 'exit').then(([code]) => code as number | null);
  const ready = async () => {
    while (!output.stdout.includes('ready ')) await once(child.stdout, 'data');
    return Number(/ready (\d+)/.exec(output.stdout)![1]);
  };
  return { child, output, exited, ready };
}

describe('runService', () => {
  it('serves until SIGTERM, then closes in order and exits 0', async () => {
    const { child, output, exited, ready } = start();
    const opsPort = await ready();
    expect((await fetch(`http://127.0.0.1:${opsPort}/readyz`)).status).toBe(200);
    expect(await (await fetch(`http://127.0.0.1:${opsPort}/metrics`)).text()).toContain(
      'process_resident_memory_bytes',
    );
    child.kill('SIGTERM');
    expect(await exited).toBe(0);
    expect(output.stderr).toContain('last opened, first closed');
  });

  it('takes Ctrl-C that arrives twice at once for one', async () => {
    const { child, exited, ready } = start();
    await ready();
    child.kill('SIGINT');
    child.kill('SIGINT');
    expect(await exited).toBe(0);
  });

  it.each(['fail', 'reject'])('ends in order with exit code 1 after %s', async (mode) => {
    const { output, exited } = start('--mode', mode);
    expect(await exited).toBe(1);
    expect(output.stderr).toContain('"level":"fatal"');
    expect(output.stderr).toContain('last opened, first closed');
  });

  it('prints its settings', async () => {
    const { output, exited } = start('--help');
    expect(await exited).toBe(0);
    expect(output.stdout).toContain('--example-tcp-port');
  });
});

describe('runService refuses to start with one line', () => {
  it.each([
    [
      'an unknown flag',
      ['--exmple-tcp-port', '1'],
      /^example: Unknown flag "--exmple-tcp-port"\. Did you mean "--example-tcp-port"\?\n$/,
    ],
    ['an error of several lines', ['--mode', 'throw'], /^example: can not start at all\n$/],
    [
      'a data directory that is a file',
      ['--data-dir', 'file'],
      /^example: The data directory .* there is a file of that name\. Choose another directory\.\n$/,
    ],
  ])('for %s', async (_what, args, message) => {
    writeFileSync(join(dir, 'file'), '');
    const { output, exited } = start('--log-level', 'silent', ...args);
    expect(await exited).toBe(1);
    expect(output.stderr).toMatch(message);
  });

  it.each([
    ['its own port', '--example-tcp-port', 'SIGNALDB_EXAMPLE_TCP_PORT'],
    ['the ops port', '--ops-port', 'SIGNALDB_OPS_PORT'],
  ])('for %s in use, naming the setting', async (_what, flag, variable) => {
    const holder = createServer().listen(0, '127.0.0.1');
    await once(holder, 'listening');
    const { port } = holder.address() as AddressInfo;
    const { output, exited } = start(flag, String(port));
    expect(await exited).toBe(1);
    expect(output.stderr.split('\n').filter((line) => line.startsWith('example:'))).toEqual([
      `example: Port ${port} on 127.0.0.1 is already in use. Stop the program that listens there, or choose another with ${flag} or ${variable}.`,
    ]);
    holder.close();
  });
});

describe('a command', () => {
  /** Runs the example with these arguments alone. */
  const run = (...args: string[]) => {
    const program = join(import.meta.dirname, 'testdata', 'service.ts');
    const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], {
      encoding: 'utf8',
      env: { PATH: process.env.PATH, SIGNALDB_TOKEN: 'for other commands' },
    });
    return { status, stdout, stderr };
  };

  it('runs with its parameters and settings, instead of the service', () => {
    const result = run('people', 'greet', 'Ada', '--politely', '--log-level', 'warn');
    expect(result).toEqual({ status: 0, stdout: 'hello Ada, with a bow\n', stderr: '' });
  });

  it.each([
    [['people', 'greet', 'nobody'], 'example: nobody is there\n'],
    [['people', 'greet'], 'example: Wrong number of parameters. Usage: example people greet <name>\n'],
    [['people'], 'example: Unknown command "people". Did you mean "people greet"?\n'],
    [['help', 'peple', 'gret'], 'example: Unknown command "peple gret". Did you mean "people greet"?\n'],
    [['people', 'greet', 'Ada', '--mod', 'x'], 'example: Unknown flag "--mod". Did you mean "--mode"?\n'],
  ])('says why %j fails', (args, stderr) => {
    expect(run(...args)).toEqual({ status: 1, stdout: '', stderr });
  });

  it('takes flags anywhere, also those of its program', () => {
    const { stdout } = run('--mode', 'fail', 'people', 'greet', '--politely', '--', '-Ada');
    expect(stdout).toBe('hello -Ada, with a bow\n');
  });

  it('does not run without a flag that npm has kept', () => {
    const program = join(import.meta.dirname, 'testdata', 'service.ts');
    const env = { npm_lifecycle_event: 'signaldb', npm_config_politely: 'true' };
    const { stdout, stderr } = spawnSync(process.execPath, [program, 'people', 'greet', 'Ada'], {
      encoding: 'utf8',
      env,
    });
    expect([stdout, stderr]).toEqual(['', expect.stringContaining('npm kept --politely for itself')]);
  });

  it('has a short help, and a long one with all settings', () => {
    expect(run('help').stdout).not.toContain('--log-format');
    expect(run('help', 'settings', 'log').stdout.match(/^ {2}--[\w-]+/gm)).toEqual(['  --log-level', '  --log-format']);
    expect(run('help', 'people', 'greet').stdout).toMatch(/--politely +Add a bow\n {2}--config /);
  });

  it('is part of the help', () => {
    expect(run('--help').stdout).toContain('  example people greet <name>  greets somebody\n');
    expect(run('people', 'greet', '--help').stdout).toMatch(
      /^example people greet <name>: greets somebody\n.*--politely/s,
    );
  });
});
