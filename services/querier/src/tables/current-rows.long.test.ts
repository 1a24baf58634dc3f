import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Connection, type Database, openDatabase } from '@signaldb/duckdb';
import type { ByteReader } from '@signaldb/parquet';
import { bytesReader } from '@signaldb/parquet';
import { allTime } from '@signaldb/query-kit/time';
import { seededRandom } from '@signaldb/traceql/reference';
import type { LocalFile } from '../files/file-access.ts';
import { readFileInfo } from '../files/file-info.ts';
import type { DeletedRows, FileSource, TableFile } from '../files/table-file.ts';
import { contestedFiles, currentRowsSql, type TableKeys, type TableRows } from './current-rows.ts';
import { KeptRowsBuilder } from './kept-rows.ts';
import { KeyIndexes } from './key-indexes.ts';
import { type ReplacedRows, replacedRows } from './replaced-rows.ts';

let dir: string;
let database: Database;
let connection: Connection;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'current-rows-'));
  database = openDatabase({ threads: 1 });
  connection = database.connect();
});
afterAll(async () => {
  await database.close();
  rmSync(dir, { recursive: true, force: true });
});

/** The last column may have a name that DuckDB uses itself. */
const columnsWith = (last: string) => [
  { name: 'region', fieldId: 1, type: 'VARCHAR' },
  { name: 'id', fieldId: 2, type: 'BIGINT' },
  { name: last, fieldId: 3, type: 'VARCHAR' },
];

let count = 0;
async function fileOf(sql: string, kind: 'object' | 'hot', deletes: readonly DeletedRows[] = []): Promise<LocalFile> {
  const path = join(dir, `${++count}.parquet`);
  await connection.run(`COPY (${sql}) TO '${path}' (FORMAT parquet)`);
  const source: FileSource = kind === 'object' ? { kind, uri: path } : { kind, name: path, path, location: '' };
  const file = {
    source,
    rows: 1,
    bytes: 1,
    times: allTime,
    hasTraceFilter: false,
    ...(deletes.length > 0 && { deletes }),
  };
  return { file, path, info: await readFileInfo(path) };
}

/** Rows as `region, id, name, time, deleted`. */
const rowsSql = (
  last: string,
  ...rows: readonly (readonly [string, number, string | null, number, boolean])[]
): string => {
  const values = rows.map(([region, id, name, time, deleted], i) => {
    const text = name === null ? 'NULL' : `'${name}'`;
    return `('${region}', ${id}::BIGINT, ${text}::VARCHAR, ${time}::BIGINT, 1::BIGINT, ${i}::INTEGER, ${deleted})`;
  });
  return `FROM (VALUES ${values.join(', ')}) t(region, id, ${last}, _signaldb_time, _signaldb_lsn, _signaldb_row, _signaldb_deleted)`;
};

it.each([
  [false, 'filename'],
  [true, 'filename'],
  [false, 'file_index'],
])('the newest row of each key is shown; several logs: %s, with a column %s', async (isContested, last) => {
  const gone: DeletedRows = { uri: join(dir, `gone-${isContested}-${last}`), bytes: 1 };
  const cold = await fileOf(
    rowsSql(
      last,
      ['a', 1, 'old', 10, false],
      ['a', 1, 'new', 20, false],
      ['a', 2, 'kept', 20, false],
      ['b', 1, null, 20, true],
      ['b', 2, 'replaced', 20, false],
      ['b', 3, 'deleted', 20, false],
    ),
    'object',
    [gone],
  );
  const deletes = await fileOf(`SELECT '${cold.path}' AS file_path, unnest([0, 3])::BIGINT AS pos`, 'object');
  const hot = await fileOf(
    rowsSql(
      last,
      ['b', 2, 'first', 30, false],
      ['b', 2, 'last', 30, false],
      ['b', 3, null, 30, true],
      ['c', 1, 'added', 30, false],
      // Another log's rows, which were accepted before those in the table.
      ...(isContested ? [['a', 1, 'late', 15, false] as const, ['b', 1, 'late', 15, false] as const] : []),
    ),
    'hot',
  );
  const table: TableRows = {
    files: [hot, cold],
    deletes: new Map([[gone, deletes]]),
    keys: { uuid: 'table', columns: ['region', 'id'], isContested },
  };
  const current = ['a1 new', 'a2 kept', 'b2 last', 'c1 added'];
  const sql = currentRowsSql(table, columnsWith(last));
  const rows = (await (await connection.query(`FROM (${sql}) ORDER BY ALL`)).table()).toArray();
  expect(rows.map((row) => `${row.region}${row.id} ${row[last]}`)).toEqual(current);
  expect(await rowsBeside(replacedRows(table, columnsWith(last))!, last)).toEqual(current);
});

it('uncommitted rows replace those that are marked in committed files', async () => {
  const stored = rowsSql(
    'name',
    ['a', 1, 'old', 10, false],
    ['a', 1, 'new', 20, false],
    ['a', 2, 'replaced', 20, false],
  );
  const cold = await fileOf(`SELECT *, name <> 'old' AS "is kept" ${stored}`, 'object');
  const unmarked = await fileOf(rowsSql('name', ['b', 1, 'deleted', 20, false], ['b', 2, 'kept', 20, false]), 'object');
  const hot = await fileOf(
    rowsSql('name', ['a', 2, 'first', 30, false], ['a', 2, 'last', 30, false], ['b', 1, null, 30, true]),
    'hot',
  );
  const table: TableRows = {
    files: [hot, cold, unmarked],
    deletes: new Map(),
    keys: { uuid: 'table', columns: ['region', 'id'], isContested: false },
    marks: {
      columns: new Map([
        [cold, 'is kept'],
        [unmarked, undefined],
      ]),
      areReplacedLeftOut: false,
    },
  };
  const sql = currentRowsSql(table, columnsWith('name'));
  const rows = (await (await connection.query(`FROM (${sql}) ORDER BY ALL`)).table()).toArray();
  expect(rows.map(({ region, id, name }) => `${region}${id} ${name}`)).toEqual(['a1 new', 'a2 last', 'b2 kept']);
});

it.each([false, true])('replaced rows are found if nothing is committed yet; several logs: %s', async (isContested) => {
  const hot = await fileOf(rowsSql('name', ['a', 1, 'old', 10, false], ['a', 1, 'new', 10, false]), 'hot');
  const table = { files: [hot], deletes: new Map(), keys: { uuid: 'table', columns: ['region', 'id'], isContested } };
  expect(await rowsBeside(replacedRows(table, columnsWith('name'))!, 'name')).toEqual(['a1 new']);
});

it('committed files are compared with uncommitted rows only if another log can have brought newer ones', async () => {
  const at = (time: number, kind: 'object' | 'hot') => fileOf(rowsSql('name', ['a', 1, 'name', time, false]), kind);
  const [old, same, newer] = [await at(10, 'object'), await at(20, 'object'), await at(40, 'object')];
  const foreign = await fileOf("SELECT 'a' AS region, 1::BIGINT AS id, 'name' AS name", 'object');
  const hot = [await at(30, 'hot'), await at(20, 'hot')];
  const contested = (isContested: boolean) =>
    contestedFiles({ uuid: 'table', columns: ['id'], isContested }, hot, [old, same, newer, foreign]);
  expect(contested(true)).toEqual([same, newer]);
  expect(contested(false)).toEqual([]);
});

interface Version {
  readonly id: number;
  readonly time: number;
  readonly deleted: boolean;
  readonly isCommitted: boolean;
}

const newestOf = (rows: readonly Version[]): Version[] =>
  [...Map.groupBy(rows, ({ id }) => id).values()].map((own) => own.reduce((a, b) => (b.time > a.time ? b : a)));

it.each([false, true])(
  'random rows have the newest version of each key; several logs: %s',
  async (isContested) => {
    const seed = Number(process.env.SEED ?? 1);
    const random = seededRandom(seed);
    for (let round = 0; round < 10; round++) {
      const committed = 1 + random(20);
      const all = Array.from({ length: committed + 1 + random(10) }, (_, i): Version => {
        const isCommitted = i < committed;
        // Rows of several logs may be committed in another order than that in which they were accepted.
        const time = isContested ? 100 * random(40) + i : i;
        return { id: random(8), time, deleted: random(4) === 0, isCommitted };
      });
      const kept = new Set(newestOf(all.filter((row) => row.isCommitted)).filter((row) => !row.deleted));
      const fileWith = (rows: readonly Version[], kind: 'object' | 'hot') =>
        fileOf(
          `SELECT *, list_contains([${[...kept].map(({ time }) => `'${time}'`).join(', ')}]::VARCHAR[], name) AS "is kept"
        ${rowsSql('name', ...rows.map(({ id, time, deleted }) => ['a', id, String(time), time, deleted] as const))}`,
          kind,
        );
      const files = async (isCommitted: boolean, kind: 'object' | 'hot') => {
        const rows = all.filter((row) => row.isCommitted === isCommitted);
        const found: LocalFile[] = [];
        for (const some of Map.groupBy(rows, () => random(2)).values()) found.push(await fileWith(some, kind));
        return found;
      };
      const [cold, hot] = [await files(true, 'object'), await files(false, 'hot')];
      const keys = { uuid: 'table', columns: ['region', 'id'], isContested };
      const marked = new Map(cold.map((file) => [file, 'is kept']));
      const ways: TableRows[] = [
        { files: [...hot, ...cold], deletes: new Map(), keys, marks: { columns: marked, areReplacedLeftOut: false } },
      ];
      const current = await withoutReplaced(cold, hot, keys);
      // The keys decide nothing if a committed row may be newer than an uncommitted one.
      expect(current !== undefined || isContested).toBe(true);
      if (current !== undefined) {
        const columns = new Map(current.map((file) => [file, 'is current']));
        const marks = { columns, areReplacedLeftOut: true };
        ways.push({ files: [...hot, ...current], deletes: new Map(), keys, marks });
      }
      const expected = newestOf(all).filter((row) => !row.deleted);
      for (const table of ways) {
        const sql = currentRowsSql(table, columnsWith('name'));
        const rows = (await (await connection.query(`FROM (${sql}) ORDER BY id`)).table()).toArray();
        expect({ seed, round, rows: rows.map(({ id, name }) => [Number(id), Number(name)]) }).toEqual({
          seed,
          round,
          rows: expected.map(({ id, time }) => [id, time]).sort(([a = 0], [b = 0]) => a - b),
        });
      }
    }
  },
  120_000,
);

/** Reads files where they are. */
const open = {
  read: <T>({ source }: TableFile, use: (copy: ByteReader) => Promise<T>): Promise<T> =>
    use(bytesReader(readFileSync(source.kind === 'object' ? source.uri : source.name))),
};

/** Copies of committed files with the column "is current", which is false for the rows that uncommitted ones replace. */
async function withoutReplaced(
  cold: readonly LocalFile[],
  hot: readonly LocalFile[],
  keys: TableKeys,
): Promise<LocalFile[] | undefined> {
  const deleted = cold.map(
    ({ path }, i) => `
      SELECT ${i} AS file, file_row_number AS row FROM read_parquet('${path}', file_row_number = true) WHERE NOT "is kept"`,
  );
  const kept = new KeptRowsBuilder(cold);
  for (const { file, row } of (await (await connection.query(deleted.join(' UNION ALL '))).table()).toArray())
    kept.remove(file, Number(row));
  const newer = { hot, contested: contestedFiles(keys, hot, cold), key: columnsWith('name').slice(0, 2) };
  const current = await new KeyIndexes().withoutReplaced(open, cold, kept.build(), newer);
  if (current === undefined) return undefined;
  const copies: LocalFile[] = [];
  for (const [i, { path, info }] of cold.entries()) {
    const bits = current[i]?.bits ?? [255, 255, 255];
    const rows = Array.from({ length: info.rows }, (_, row) => row).filter((row) => bits[row >> 3]! & (1 << (row & 7)));
    const sql = `SELECT * EXCLUDE file_row_number, file_row_number IN (${[-1, ...rows].join(', ')}) AS "is current"
      FROM read_parquet('${path}', file_row_number = true)`;
    copies.push(await fileOf(sql, 'object'));
  }
  return copies;
}

/** The rows of all files that are at other places. */
async function rowsBeside({ files, sql }: ReplacedRows, last: string): Promise<string[]> {
  const all = files.map(
    ({ path }, i) => `
      SELECT *, ${i} AS "number of the file", row_number() OVER () - 1 AS "number of the row"
      FROM read_parquet('${path}')`,
  );
  const places = `(${sql}) gone(file, pos) ON file = "number of the file" AND pos = "number of the row"`;
  const found = await connection.query(`FROM (${all.join(' UNION ALL BY NAME ')}) ANTI JOIN ${places} ORDER BY ALL`);
  return (await found.table()).toArray().map((row) => `${row.region}${row.id} ${row[last]}`);
}

interface PlanNode {
  readonly operator_cardinality?: number;
  readonly children?: readonly PlanNode[];
}

const mostRowsOf = ({ operator_cardinality: rows = 0, children = [] }: PlanNode): number =>
  Math.max(rows, ...children.map(mostRowsOf));

it.each([false, true])('no step of a query has more rows than the table; several logs: %s', async (isContested) => {
  const [stored, changed] = [2000, 1000];
  const rows = (count: number, time: number) => `SELECT 'a' AS region, range AS id, 'name' AS name,
    ${time}::BIGINT AS _signaldb_time, 1::BIGINT AS _signaldb_lsn, range::INTEGER AS _signaldb_row, false AS _signaldb_deleted
    FROM range(${count})`;
  const byPosition: DeletedRows = { uri: join(dir, `positions-${isContested}`), bytes: 1 };
  const equalColumns = columnsWith('name').slice(0, 2);
  const byValue: DeletedRows = { uri: join(dir, `values-${isContested}`), bytes: 1, equalColumns };
  const cold = await fileOf(rows(stored, 10), 'object', [byPosition, byValue]);
  const deletes = new Map([
    [byPosition, await fileOf(`SELECT '${cold.path}' AS file_path, 1999::BIGINT AS pos`, 'object')],
    [byValue, await fileOf(`SELECT 'a' AS region, 1998::BIGINT AS id`, 'object')],
  ]);
  const hot = await fileOf(rows(changed, 20), 'hot');
  const sql = currentRowsSql(
    { files: [hot, cold], deletes, keys: { uuid: 'table', columns: ['region', 'id'], isContested } },
    columnsWith('name'),
  );
  const counted = (await (await connection.query(`SELECT count(*)::INTEGER AS rows FROM (${sql})`)).table()).toArray();
  expect(counted.map((row) => row.rows)).toEqual([stored - 2]);
  const [plan] = (await (await connection.query(`EXPLAIN (ANALYZE, FORMAT json) ${sql}`)).table()).toArray();
  expect(mostRowsOf(JSON.parse(plan!.explain_value))).toBeLessThanOrEqual(stored + changed);
});

it('a hash table is built of uncommitted rows, not of a large file that follows a small one', async () => {
  const rows = (count: number) => `SELECT 'a' AS region, range AS id, 'name' AS name, 1::BIGINT AS _signaldb_time,
    1::BIGINT AS _signaldb_lsn, range::INTEGER AS _signaldb_row, false AS _signaldb_deleted FROM range(${count})`;
  const cold = [await fileOf(rows(1), 'object'), await fileOf(rows(10_000), 'object')];
  const table = {
    files: [await fileOf(rows(5000), 'hot'), ...cold],
    deletes: new Map(),
    keys: { uuid: 'table', columns: ['region', 'id'], isContested: false },
    marks: { columns: new Map(cold.map((file) => [file, undefined])), areReplacedLeftOut: false },
  };
  const sql = `EXPLAIN (FORMAT json) ${currentRowsSql(table, columnsWith('name'))}`;
  const [plan] = (await (await connection.query(sql)).table()).toArray();
  expect(plan!.explain_value).toContain('"Join Type": "ANTI"');
});

it('an empty list and a struct of nulls are not null, even if a file has no other values', async () => {
  const file = await fileOf(
    `SELECT []::INTEGER[] AS list, {'a': NULL::INTEGER} AS struct, NULL::INTEGER AS n`,
    'object',
  );
  const columns = [
    { name: 'list', fieldId: 1, type: 'INTEGER[]' },
    { name: 'struct', fieldId: 2, type: 'STRUCT(a INTEGER)' },
    { name: 'n', fieldId: 3, type: 'INTEGER' },
  ];
  const sql = currentRowsSql({ files: [file], deletes: new Map(), keys: undefined }, columns);
  const query = `SELECT list IS NULL AS list, struct IS NULL AS struct, n IS NULL AS n FROM (${sql})`;
  const [row] = (await (await connection.query(query)).table()).toArray();
  expect({ ...row }).toEqual({ list: false, struct: false, n: true });
});
