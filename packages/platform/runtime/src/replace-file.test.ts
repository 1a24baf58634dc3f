import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { replaceFile, replaceFileSync } from './replace-file.ts';

let dir: string;
let file: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'replace-file-'));
  file = join(dir, 'state');
  writeFileSync(file, 'old');
});
afterEach(() => rmSync(dir, { recursive: true }));

const found = () => readdirSync(dir).map((name) => `${name}: ${readFileSync(join(dir, name), 'utf8')}`);

it.each<[string, Parameters<typeof replaceFile>[1]]>([
  ['a string', 'new'],
  ['parts', [Buffer.from('n'), Buffer.from('ew')]],
  ['a function', (temporary) => writeFile(temporary, 'new')],
])('takes the content from %s, and overwrites what a crash has left', async (_, content) => {
  writeFileSync(`${file}.tmp`, 'a longer, unfinished content');
  await replaceFile(file, content);
  expect(found()).toEqual(['state: new']);
});

it('keeps the old content and no temporary file if writing fails', async () => {
  const failing = (temporary: string) => writeFile(temporary, 'ne').then(() => Promise.reject(new Error('disk full')));
  await expect(replaceFile(file, failing)).rejects.toThrow('disk full');
  expect(found()).toEqual(['state: old']);
});

it('creates a secret with its permissions', () => {
  replaceFileSync(file, 'new', { mode: 0o600 });
  expect(found()).toEqual(['state: new']);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});
