import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';

/** Only ends a run that hangs. */
const timeoutMs = 120_000;

it(
  'the example goes on without its leader',
  async () => {
    const example = join(import.meta.dirname, '..', '..', 'examples', 'raft', 'main.ts');
    const { stdout } = await promisify(execFile)(process.execPath, [example], { timeout: timeoutMs });
    const leader = /stopping "(.*)"/.exec(stdout)?.[1];
    expect(stdout).toContain(`"${leader}" is back and has greeting = hello again`);
    expect(stdout.match(/has greeting = hello again/g)).toHaveLength(3);
    expect(stdout).toContain('a client has counted to 1000');
  },
  2 * timeoutMs,
);
