import { expect, it } from '@jest/globals';
import type { StepSpec } from '@signaldb/pipeline';
import { queryOn } from './sql.ts';

it.each([
  ['from input;', 'FROM (t) AS input;'],
  ['SELECT input.a + 1 AS b\nFROM input WHERE a > 1', 'SELECT input.a + 1 AS b\nFROM (t) AS input WHERE a > 1'],
  ['FROM input, other', undefined],
  ['FROM input WHERE a IN (SELECT a FROM t)', undefined],
  ['FROM input WHERE a IN (TABLE t)', undefined],
  ['FROM input JOIN t USING (a)', undefined],
  ['SELECT count(*) FROM input', undefined],
  ['FROM inputs', undefined],
])('runs on the files only if it works row by row: %j', (query, expected) => {
  expect(queryOn({ type: 'sql', config: { query } } as StepSpec, '(t)')).toBe(expected);
});
