// Checks the committed files with other engines.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeIpcStream } from '@signaldb/flight';
import {
  columnByName,
  createRestCatalogClient,
  currentSchema,
  currentSnapshot,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { Venv } from '../../interop/python-venv.ts';
import { userColumns } from '../data/user-table.ts';
import { type Row, spellRow } from '../expected/row.ts';
import { type Condition, holds, partsOf, type Scalar } from '../filters/condition.ts';
import { conditionSql } from '../filters/condition-sql.ts';
import { randomCondition } from '../filters/random-condition.ts';
import { differenceOf } from '../finding.ts';
import { expectedRows, type SignalTable, signalTables } from '../input.ts';
import { userTable } from '../write-user-rows.ts';
import { type PlainObject, plainRows } from './arrow-values.ts';
import { type CheckContext, queryRows } from './context.ts';
import { storedRow } from './stored-row.ts';

/** The questions about a table for readers.py. */
interface AskedTable {
  readonly metadata: string;
  readonly id: string;
  readonly conditions: readonly { readonly tree: unknown; readonly sql: string }[];
}

/**
 * The answers of each reader: a file with all rows, and the ids for each condition. Other texts are errors. Null means
 * that the reader doesn't support the question.
 */
interface ReaderAnswer {
  readonly rows: string;
  readonly conditions: readonly (readonly string[] | string | null)[];
}

interface Expectation {
  readonly rows: readonly PlainObject[];
  readonly conditions: readonly Condition[];
  /** All rows in their canonical spelling. */
  readonly expected: readonly string[];
  readonly spell: (row: PlainObject) => string;
}

/** PyIceberg, pyarrow and DuckDB read every table that has been committed. Each has to return all rows. */
export async function checkFiles(context: CheckContext, venv: Venv, folder: string): Promise<void> {
  const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${context.ports.catalog}` });
  const asked: Record<string, AskedTable> = {};
  const expectations = new Map<string, Expectation>();
  for (const [table, id] of Object.entries({ ...signalTables, [userTable]: 'id' })) {
    const loaded = await catalog.loadTable('default', table);
    if (!currentSnapshot(loaded.metadata)) continue;
    const expectation = await expectationOf(context, table, loaded.metadata);
    expectations.set(table, expectation);
    const conditions = expectation.conditions.map((condition) => ({
      tree: condition,
      sql: conditionSql(condition),
    }));
    asked[table] = { metadata: loaded['metadata-location']!, id, conditions };
  }
  await mkdir(folder, { recursive: true });
  const question = join(folder, 'question.json');
  await writeFile(question, JSON.stringify({ folder, tables: asked }, tagNumbers));
  const script = join(import.meta.dirname, '..', 'readers.py');
  const answers = (await venv.run(script, [question])) as Record<string, Record<string, ReaderAnswer>>;
  for (const [table, readers] of Object.entries(answers)) {
    for (const [reader, answer] of Object.entries(readers))
      await compare(context, `${reader} on the files`, table, asked[table]!, answer, expectations.get(table)!);
  }
}

/** Integers and other numbers are written as text with all of their digits. */
function tagNumbers(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return { int: String(value) };
  if (typeof value !== 'number') return value;
  return Number.isSafeInteger(value) ? { int: String(value) } : { float: String(value) };
}

async function expectationOf(context: CheckContext, table: string, metadata: TableMetadata): Promise<Expectation> {
  const { random, sql, input, userRows, questions } = context;
  const isUsers = table === userTable;
  const id = isUsers ? 'id' : signalTables[table as SignalTable];
  const rows = (await queryRows(sql, `SELECT * FROM ${table}`)).sort((a, b) => (a[id]! < b[id]! ? -1 : 1));
  const columns = Object.keys(rows[0] ?? {}).filter(
    (name) => isPortable(name, rows) && !isWidened(name, rows, metadata),
  );
  const conditions = Array.from({ length: rows.length > 0 ? questions : 0 }, () =>
    portableCondition(() => randomCondition(random, rows, columns)),
  );
  if (isUsers) return { rows, conditions, expected: userRows.map(spellRow), spell: spellRow };
  // Columns that SQL computes aren't stored, and SQL doesn't show the partition column.
  const without = ({ end_time: _end, hour: _hour, ...row }: Row) => spellRow(row);
  const expected = expectedRows(input, table as SignalTable).map(without);
  return { rows, conditions, expected, spell: (row) => without(storedRow(row)) };
}

/** Types of user columns whose values every reader accepts unchanged. */
const portableTypes = ['INTEGER', 'BIGINT', 'DOUBLE', 'VARCHAR', 'BOOLEAN'];

function isPortable(name: string, rows: readonly PlainObject[]): boolean {
  if (name === 'end_time') return false;
  const type = userColumns[name]?.type;
  if (type !== undefined && !portableTypes.includes(type)) return false;
  return rows.some((row) => ['string', 'number', 'bigint', 'boolean'].includes(typeof row[name]));
}

const attributeTypes: Readonly<Record<string, string>> = {
  string: 'string',
  long: 'bigint',
  double: 'number',
  boolean: 'boolean',
};

/** SignalDB's SQL shows an attribute with values of several types in one that holds them all. The files have the first. */
function isWidened(name: string, rows: readonly PlainObject[], metadata: TableMetadata): boolean {
  const field = name.includes('.') ? columnByName(currentSchema(metadata), name) : undefined;
  if (field === undefined) return false;
  const stored = typeof field.type === 'string' ? attributeTypes[field.type] : 'object';
  return rows.some((row) => row[name] !== null && typeof row[name] !== stored);
}

/**
 * Readers disagree about NOT with NaN, and PyIceberg never matches NaN in a comparison. Its `<>` also finds nulls if
 * the value is out of range for the column's type. pyarrow's `isin` distinguishes 0.0 and -0.0.
 */
function portableCondition(make: () => Condition): Condition {
  for (;;) {
    const condition = make();
    if (isPlain(condition)) return condition;
  }
}

function isPlain(condition: Condition): boolean {
  if (condition.node === 'not') return false;
  if (condition.node === 'in' && condition.values.some((value) => value === 0)) return false;
  if (condition.node === 'compare' && condition.operator === '<>' && isBeyondInt32(condition.value)) return false;
  const values = [condition].flatMap((one) => Object.values(one).flat());
  return !values.some((value) => Number.isNaN(value)) && partsOf(condition).every(isPlain);
}

const isBeyondInt32 = (value: Scalar): boolean =>
  (typeof value === 'number' || typeof value === 'bigint') && (value > 2 ** 31 - 1 || value < -(2 ** 31));

async function compare(
  { report }: CheckContext,
  through: string,
  table: string,
  { id }: AskedTable,
  answer: ReaderAnswer,
  { rows, conditions, expected, spell }: Expectation,
): Promise<void> {
  const read = answer.rows.endsWith('.arrow')
    ? decodeIpcStream(await readFile(answer.rows)).batches.flatMap(plainRows)
    : undefined;
  const whole = read ? differenceOf(expected, read.map(spell)) : answer.rows;
  // SignalDB's SQL shows values of the overflow column in their attribute's column. In the files, it has NULL for them.
  const stored = read && table !== userTable ? read : rows;
  if (whole !== undefined) report({ through, question: `all rows of ${table}`, difference: whole });
  answer.conditions.forEach((found, i) => {
    if (found === null) return;
    const condition = conditions[i]!;
    const nan = through.startsWith('DuckDB') ? 'greatest' : 'unordered';
    const matching = stored.filter((row) => holds(condition, row, nan) === true).map((row) => String(row[id]));
    const difference = typeof found === 'string' ? found : differenceOf(matching, found);
    if (difference !== undefined)
      report({ through, question: `${id} of ${table} where ${conditionSql(condition)}`, difference });
  });
}
