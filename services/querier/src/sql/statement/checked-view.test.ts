import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { CheckedStatement } from './checked-statement.ts';
import { createCheckedView } from './checked-view.ts';

const create = (sql: string) => createCheckedView({ name: 'v', query: { sql } as CheckedStatement });

it.each(['SELECT 1 AS n', 'SELECT 1 AS n;', 'SELECT 1 AS n ;\n ; \t'])('leaves out what ends the query %j', (sql) => {
  expect(create(sql)).toBe('CREATE TEMP VIEW "v" AS SELECT * FROM (SELECT 1 AS n\n)');
});

// If the time grew with the square of the number of blanks, this would take minutes and exceed the test's time limit.
it('takes queries with many blanks', async () => {
  const sql = `SELECT 1${' '.repeat(64 * 1024)}AS n`;
  for (let i = 0; i < 48; i++) {
    expect(create(sql).length).toBeGreaterThan(sql.length);
    await nextTurn();
  }
});
