import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { serverFlags } from './server-flags.ts';

test('containers start with the flags that are measured', () => {
  const dockerfile = readFileSync(join(import.meta.dirname, '../deploy/Dockerfile'), 'utf8');
  const entrypoint = /^ENTRYPOINT (.*)$/m.exec(dockerfile)![1]!;
  expect(JSON.parse(entrypoint)).toEqual(['node', ...serverFlags, '/app/main.js']);
});

test('containers get the Node.js that package.json pins, not that of the base image', () => {
  const dockerfile = readFileSync(join(import.meta.dirname, '../deploy/Dockerfile'), 'utf8');
  const copies = [...dockerfile.matchAll(/cp (?:--\S+ )*(.*?bin\/node) (\S+)/g)].map(([, from, to]) => [from, to]);
  expect(copies).toEqual([
    ['node_modules/node-linux-$(node -p process.arch)/bin/node', '/usr/local/bin/node'],
    ['/usr/local/bin/node', '/system/usr/local/bin/'],
  ]);
});
