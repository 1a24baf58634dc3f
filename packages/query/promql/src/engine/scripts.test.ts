import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { runScript } from '../testing/script.ts';

const folder = new URL('testdata/', import.meta.url);

it.each(readdirSync(folder))('every eval of %s holds', async (name) => {
  const script = readFileSync(new URL(name, folder), 'utf8');
  const outcomes = await runScript(script);
  expect(outcomes.filter(({ failure }) => failure !== undefined)).toEqual([]);
  expect(outcomes).toHaveLength(script.match(/^eval /gm)!.length);
});

it.each([
  ['a wrong value', 'up 2'],
  ['wrong labels', 'up{job="a"} 1'],
  ['an unexpected series', ''],
  ['a histogram instead of a float', 'up {{count:1}}'],
  ['a missing error', 'expect fail'],
  ['a missing warning', 'expect warn\nup 1'],
])('the runner reports %s', async (_, lines) => {
  const outcomes = await runScript(`load 1m\nup 1\neval instant at 0 up\n${lines}`);
  expect(outcomes).toEqual([
    { line: 3, command: 'eval instant at 0 up', failure: expect.stringContaining('expected') },
  ]);
});
