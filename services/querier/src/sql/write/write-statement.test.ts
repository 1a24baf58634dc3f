import { describe, expect, it } from '@jest/globals';
import { onlyPieces, parseWrite } from './write-statement.ts';

/** Parses a statement. The result has the texts of its parts in place of their positions. */
function read(sql: string) {
  const found = parseWrite(sql);
  if (found === undefined) return undefined;
  const { sql: _, table, ...rest } = found;
  const copied = 'clauses' in found && { clauses: found.clauses.text };
  const text = ({ start, end }: { start: number; end: number }) => sql.slice(start, end);
  return {
    ...rest,
    table: text(table),
    name: [table.catalog, table.schema, table.name].filter((part) => part !== '').join('/'),
    ...('query' in found && { query: found.query.map(text) }),
    ...(found.kind === 'INSERT' && { row: found.row && text(found.row) }),
    ...copied,
    ...('ending' in found && { ending: found.ending.text }),
  };
}

describe('a statement that writes', () => {
  it.each([
    [
      'CREATE TABLE t (a INT, "AS" INT)',
      { kind: 'CREATE_TABLE', name: 't', orReplace: false, ifNotExists: false, clauses: '(a INT, "AS" INT)' },
    ],
    [
      ' /* a /* b */ */ create or replace table if not exists signaldb."my""t".x(a int);;',
      {
        kind: 'CREATE_TABLE',
        name: 'signaldb/my"t/x',
        table: 'signaldb."my""t".x',
        orReplace: true,
        ifNotExists: true,
        clauses: '(a int)',
      },
    ],
    ['CREATE TABLE t AS SELECT 1', { kind: 'CREATE_TABLE_AS', query: ['SELECT 1'] }],
    [
      'CREATE TABLE t (x /* y */) AS (SELECT 1 AS y) WITH NO DATA;',
      { kind: 'CREATE_TABLE_AS', clauses: '(x        )', query: ['(SELECT 1 AS y)'], ending: 'WITH NO DATA' },
    ],
    ['CREATE TABLE t AS FROM u WITH DATA', { kind: 'CREATE_TABLE_AS', query: ['FROM u'] }],
    [
      'CREATE OR REPLACE VIEW a.v ("x y", z) AS WITH t AS (SELECT 1) FROM t;',
      {
        kind: 'CREATE_VIEW',
        name: 'a/v',
        orReplace: true,
        columns: ['x y', 'z'],
        query: ['WITH t AS (SELECT 1) FROM t'],
      },
    ],
    ['CREATE VIEW IF NOT EXISTS v AS SELECT 1', { kind: 'CREATE_VIEW', ifNotExists: true, columns: [] }],
    ['DROP VIEW IF EXISTS v CASCADE', { kind: 'DROP_VIEW', name: 'v', ifExists: true }],
    [
      'ALTER TABLE IF EXISTS a.t ADD COLUMN IF NOT EXISTS "b c" DECIMAL(9, 2);',
      {
        kind: 'ALTER_TABLE',
        name: 'a/t',
        ifExists: true,
        change: 'add',
        ifNotExists: true,
        clauses: '"b c" DECIMAL(9, 2)',
      },
    ],
    ['ALTER TABLE t ALTER b SET DATA TYPE BIGINT', { change: 'type', clauses: 'b               BIGINT' }],
    ['ALTER TABLE t ALTER COLUMN b TYPE STRUCT(x INT)', { change: 'type', clauses: 'b      STRUCT(x INT)' }],
    ['ALTER TABLE t ADD COLUMNS (a DECIMAL(9, 2), b INT)', { change: 'add', clauses: 'a DECIMAL(9, 2), b INT' }],
    ['ALTER TABLE t ADD a INT AFTER b', { clauses: 'a INT', changes: { moveColumns: [{ name: 'a', after: 'b' }] } }],
    ...(
      [
        ['DROP COLUMN "a""b" CASCADE', { dropColumns: ['a"b'] }],
        ['DROP a', { dropColumns: ['a'] }],
        ['DROP COLUMNS (a, b)', { dropColumns: ['a', 'b'] }],
        ['RENAME a TO b', { renameColumns: { a: 'b' } }],
        ['RENAME COLUMN a TO "to"', { renameColumns: { a: 'to' } }],
        ['RENAME TO u', { renameTo: 'u' }],
        ['ALTER a DROP NOT NULL', { nullableColumns: ['a'] }],
        ['ALTER COLUMN a FIRST', { moveColumns: [{ name: 'a', after: null }] }],
        ["ALTER a COMMENT 'it''s'", { columnComments: { a: "it's" } }],
        [
          'ADD PARTITION FIELD bucket(16, a) AS shard',
          { addPartitionFields: [{ column: 'a', transform: 'bucket[16]', name: 'shard' }] },
        ],
        ['DROP PARTITION FIELD shard', { dropPartitionFields: ['shard'] }],
        [
          'REPLACE PARTITION FIELD days(ts) WITH hour("ts")',
          {
            dropPartitionFields: [{ column: 'ts', transform: 'day' }],
            addPartitionFields: [{ column: 'ts', transform: 'hour' }],
          },
        ],
        [
          'SET PARTITIONED BY (region, truncate(a, 4))',
          {
            partitionSpec: {
              fields: [
                { column: 'region', transform: 'identity' },
                { column: 'a', transform: 'truncate[4]' },
              ],
            },
          },
        ],
        ['RESET PARTITIONED BY', { partitionSpec: { fields: [] } }],
        [
          "SET TBLPROPERTIES ('signaldb.retention' = '30d', comment = NULL)",
          { properties: { 'signaldb.retention': '30d', comment: null } },
        ],
        ['UNSET TBLPROPERTIES (signaldb.retention)', { properties: { 'signaldb.retention': null } }],
      ] as const
    ).map(
      ([change, changes]) =>
        [`ALTER TABLE t ${change}`, { kind: 'ALTER_TABLE', name: 't', change: 'other', changes }] as const,
    ),
    ["COMMENT ON TABLE a.t IS 'x'", { kind: 'ALTER_TABLE', name: 'a/t', changes: { properties: { comment: 'x' } } }],
    ['COMMENT ON COLUMN a.t.c IS NULL', { kind: 'ALTER_TABLE', name: 'a/t', changes: { columnComments: { c: null } } }],
    ['DROP TABLE IF EXISTS t CASCADE', { kind: 'DROP_TABLE', name: 't', ifExists: true }],
    ['DROP TABLE t PURGE', { kind: 'DROP_TABLE', name: 't' }],
    ['INSERT INTO t VALUES (?, (1), ?)', { kind: 'INSERT', query: ['VALUES (?, (1), ?)'], row: '(?, (1), ?)' }],
    ["INSERT INTO t VALUES (?, ');')", { kind: 'INSERT', row: "(?, ');')" }],
    ['INSERT INTO t VALUES ($1, $2)', { kind: 'INSERT', row: undefined }],
    ['INSERT INTO t VALUES (1), (2)', { kind: 'INSERT', row: undefined, query: ['VALUES (1), (2)'] }],
    [
      'INSERT INTO t (a, "b c") BY NAME SELECT 1 AS a -- done',
      { kind: 'INSERT', clauses: '(a, "b c") BY NAME', query: ['SELECT 1 AS a'] },
    ],
    ['INSERT INTO TABLE t SELECT 1', { kind: 'INSERT', name: 't', query: ['SELECT 1'] }],
    ['INSERT INTO t (SELECT 1)', { kind: 'INSERT', query: ['(SELECT 1)'] }],
    ['INSERT OR REPLACE INTO t VALUES (1)', { kind: 'INSERT', effect: 'REPLACE', query: ['VALUES (1)'] }],
    ['UPDATE "a".t SET b = 1', { kind: 'UPDATE', name: 'a/t' }],
    ['WITH x AS (SELECT 1) DELETE FROM t', { kind: 'DELETE', name: 't', verb: 7 }],
    ['TRUNCATE TABLE t', { kind: 'DELETE', name: 't' }],
    ['INSERT INTO t DEFAULT VALUES', { kind: 'INSERT', clauses: 'DEFAULT VALUES', query: [] }],
    [
      'WITH x AS (SELECT 1) INSERT INTO t SELECT * FROM x',
      { kind: 'INSERT', query: ['WITH x AS (SELECT 1) ', 'SELECT * FROM x'] },
    ],
    ["INSERT INTO t SELECT 'RETURNING' FROM u JOIN v ON conflict", { kind: 'INSERT' }],
  ])('is read: %s', (sql, expected) => {
    expect(read(sql)).toMatchObject(expected);
  });

  it.each([
    'SELECT 1',
    'FROM t',
    'WITH x AS (SELECT 1) SELECT * FROM x',
    'EXPLAIN INSERT INTO t VALUES (1)',
    '',
    'WITH x AS (SELECT 1) FROM x',
  ])('is not: %s', (sql) => {
    expect(parseWrite(sql)).toBeUndefined();
  });

  it.each([
    ['CREATE TEMP TABLE t (a INT)', /^line 1, column 8: temporary tables and views aren’t supported/],
    ['CREATE TEMP VIEW v AS SELECT 1', /^line 1, column 8: temporary tables and views aren’t supported/],
    ['CREATE VIEW v', /^line 1, column 14: expected AS and a query/],
    ['CREATE VIEW v (a + 1) AS SELECT 1', /^line 1, column 18: expected , or \)/],
    ['CREATE SCHEMA s', /^line 1, column 8: only tables and views can be created/],
    ['CREATE UNIQUE INDEX i ON t (a)', /only tables and views can be created/],
    ['DROP SCHEMA s', /^line 1, column 6: only tables and views can be created and dropped/],
    ['DROP VIEW a, b', /^line 1, column 12: only one view can be dropped per statement/],
    ['ALTER VIEW v RENAME TO w', /^line 1, column 7: only tables can be changed/],
    ['ALTER TABLE t SORT BY a', /^line 1, column 15: ALTER TABLE can ADD, DROP/],
    ['ALTER TABLE t ALTER a TYPE INT USING a + 1', /ALTER TABLE can ADD, DROP/],
    ['ALTER TABLE t ALTER a SET DEFAULT 1', /defaults aren’t supported/],
    ['ALTER TABLE t ALTER a SET NOT NULL', /create another table/],
    ['ALTER TABLE t DROP a, DROP b', /^line 1, column 21: unexpected ,; one change at a time/],
    ['ALTER TABLE t DROP a.b', /fields within a column/],
    ['ALTER TABLE t RENAME a', /^line 1, column 23: expected TO/],
    ['ALTER TABLE t ADD PARTITION FIELD week(a)', /^line 1, column 35: unknown transform; known are/],
    ['ALTER TABLE t ADD PARTITION FIELD bucket(a)', /expected bucket\(16, column\)/],
    ['COMMENT ON COLUMN c IS NULL', /expected a column with its table/],
    ['COMMENT ON VIEW v IS NULL', /expected COMMENT ON TABLE/],
    ['ALTER TABLE t ADD a', /expected the name of a column and its type/],
    ['ALTER TABLE t ADD a INT) AS (SELECT 1', /expected the name of a column and its type/],
    ['DROP TABLE a, b', /^line 1, column 13: only one table can be dropped per statement/],
    ['CREATE TABLE', /^line 1, column 13: expected the name of a table/],
    ['CREATE TABLE t AS', /expected a query/],
    ['CREATE TABLE t (a INT) USING iceberg', /^line 1, column 24: CREATE TABLE doesn’t support USING; all tables/],
    ['CREATE TABLE t PARTITIONED BY (a) AS SELECT 1 AS a', /PARTITIONED; partition the table afterwards/],
    ["CREATE TABLE t (a INT) WITH (format = 'ORC')", /WITH; set properties afterwards/],
    ['INSERT OR IGNORE INTO t VALUES (1)', /^line 1, column 8: OR IGNORE isn’t supported; use MERGE/],
    ['DELETE t', /^line 1, column 8: expected DELETE FROM/],
    ['INSERT INTO t\nVALUES (1) RETURNING *', /^line 2, column 12: RETURNING isn’t supported/],
    ['INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING', /^line 1, column 26: .*ON CONFLICT/],
    ['INSERT INTO t AS u VALUES (1)', /doesn’t support an alias/],
    ['INSERT INTO t', /expected VALUES or a query/],
    ["CREATE TABLE t (a TEXT DEFAULT E'\\'')", /^line 1, column 32: write this text in plain quotes/],
    ['CREATE TABLE t (a TEXT DEFAULT $q$)$q$)', /^line 1, column 32: write this text in plain quotes/],
  ])('is rejected at its place: %s', (sql, message) => {
    expect(() => parseWrite(sql)).toThrow(
      expect.objectContaining({ code: 3, details: expect.stringMatching(message) }),
    );
  });

  it('leaves its query where it stands', () => {
    const sql = 'INSERT INTO t\n  SELECT 1';
    expect(onlyPieces(sql, [{ start: 16, end: 24 }])).toBe('             \n  SELECT 1');
  });
});
