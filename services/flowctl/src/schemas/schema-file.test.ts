import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import { readSchemaFile } from './schema-file.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-schema-file-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function read(content: Uint8Array | string) {
  writeFileSync(join(dir, 'schema'), content);
  return readSchemaFile(join(dir, 'schema'));
}

const large = tableFromArrays({ id: new Int32Array(300_000) });

it.each([
  ['a large Arrow file', tableToIPC(large, 'file')],
  ['a large Arrow stream', tableToIPC(large, 'stream')],
  ['JSON in UTF-16', Buffer.from('\ufeff{"fields": [{"name": "id", "type": "int32"}]}', 'utf16le')],
])('reads %s', async (_what, content) => {
  expect((await read(content)).fields.map(String)).toEqual(['id: Int32']);
});

it.each([
  ['', /not JSON/],
  ['PAR1 and no footer', /footer is damaged/],
  ['{"fields": [{"name": "id", "type": "whole"}]}', /whole/],
])('rejects %j', async (content, message) => {
  await expect(read(content)).rejects.toThrow(message);
});
