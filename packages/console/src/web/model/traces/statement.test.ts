import { expect, it } from '@jest/globals';
import { maskStatement } from './statement.ts';

it.each([
  ['', "SELECT a1 FROM t2 WHERE b = 'it''s' AND c > -1.5e3;", 'SELECT a1 FROM t2 WHERE b = ? AND c > ?'],
  [
    '',
    'SELECT "col 1", `x 2` FROM t WHERE a = $1 OR b = %s OR c = TRUE',
    'SELECT "col 1", `x 2` FROM t WHERE a = ? OR b = ? OR c = ?',
  ],
  ['', 'DELETE FROM t\n  WHERE id IN (1, 2,3)', 'DELETE FROM t WHERE id IN (?)'],
  ['', "INSERT INTO t VALUES (1, 'a'), (2, 'b'), (0xff, N'c')", 'INSERT INTO t VALUES (?, ?)'],
  ['', "SELECT 1 /*traceparent='00-ab'*/ -- it's\n, $x$ a 'b $x$", 'SELECT ? , ?'],
  ['', String.raw`SET a = 'C:\', b = 'o\'secret'`, 'SET a = ?, b = ?'],
  ['', "UPDATE t SET a = 'truncated secr", 'UPDATE t SET a = ?'],
  ['mysql', 'SELECT * FROM t WHERE a = "ann"', 'SELECT * FROM t WHERE a = ?'],
  ['mysql', String.raw`SET a = 'dogs\' bone', b = 'jane@x.test'`, 'SET a = ?, b = ?'],
  [
    'mssql',
    "SELECT [b2] FROM [user's] WHERE a = 'jane' AND b IN (@p0, @p1)",
    "SELECT [b2] FROM [user's] WHERE a = ? AND b IN (?)",
  ],
  [
    '',
    'SELECT a::int, @@version WHERE b IN (:1, :2) OR c IN (:id_1)',
    'SELECT a::int, @@version WHERE b IN (?) OR c IN (?)',
  ],
  ['', 'RELEASE SAVEPOINT "s1407_x12"', 'RELEASE SAVEPOINT ?'],
  ['redis', 'HSET cart:ann item 1', 'HSET cart:? ?'],
  ['redis', 'AUTH my:secret', 'AUTH ?'],
  ['mongodb', '{"find": "a", "filter": {"n1": {"$in": [1, 2]}}}', '{"find": "a", "filter": {"n1": {"$in": [?]}}}'],
  ['mongodb', '{"filter": {"find": "ann"}}', '{"filter": {"find": ?}}'],
])('masks a statement of %j: %s', (system, statement, masked) => expect(maskStatement(statement, system)).toBe(masked));
