import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { type Checkpoint, readCheckpoint, writeCheckpoint } from './checkpoint.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-checkpoint-'));
const file = join(dir, 'state.json');
afterAll(() => rmSync(dir, { recursive: true }));
const checkpoint: Checkpoint = {
  version: 1,
  id: 'a',
  startMs: 1,
  endMs: 9,
  doneMs: 5,
  sourceRows: 3,
  missingRows: 0,
  problemCount: 0,
  problems: [],
};

it('continues only the import that wrote the file', () => {
  expect(readCheckpoint(file, 'a')).toBeUndefined();
  writeCheckpoint(file, checkpoint);
  expect(readCheckpoint(file, 'a')).toEqual(checkpoint);
  expect(() => readCheckpoint(file, 'b')).toThrow('belongs to an import with other flags');
});

it.each(['{"version":1', 'groups: []', JSON.stringify({ ...checkpoint, version: 2 })])(
  'leaves a file with %s alone',
  (text) => {
    writeFileSync(file, text);
    expect(() => readCheckpoint(file, 'a')).toThrow('is not the state of an import');
  },
);

it('names the flag if the file cannot be written', () => {
  expect(() => writeCheckpoint(join(dir, 'missing', 'state.json'), checkpoint)).toThrow(/ENOENT.*--state-file/);
});
