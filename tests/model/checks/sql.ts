import { spellRow } from '../expected/row.ts';
import { type Condition, holds, partsOf } from '../filters/condition.ts';
import { conditionSql, type LiteralOf, sqlName } from '../filters/condition-sql.ts';
import { randomCondition } from '../filters/random-condition.ts';
import { differenceOf, narrow } from '../finding.ts';
import { expectedRows, type SignalTable, signalTables } from '../input.ts';
import type { PlainObject } from './arrow-values.ts';
import { type CheckContext, orError, queryRows } from './context.ts';
import { withShownValues } from './shown-values.ts';
import { storedRow } from './stored-row.ts';

const through = 'SQL over Flight SQL';

/** Checks every signal table: first all of its rows, then random conditions. */
export async function checkSignalTables(context: CheckContext): Promise<void> {
  for (const [table, id] of Object.entries(signalTables)) {
    const question = `SELECT * FROM ${table}`;
    let rows: PlainObject[] = [];
    const difference = await orError(async () => {
      rows = await queryRows(context.sql, question);
      const shown = withShownValues(rows);
      const expected = expectedRows(context.input, table as SignalTable)
        .map(shown)
        .map(spellRow);
      return differenceOf(
        expected,
        rows.map((row) => spellRow(shown(storedRow(row)))),
      );
    });
    if (difference !== undefined) context.report({ through, question, difference });
    await checkConditions(context, { table, id, rows });
  }
}

/** A table, and its rows as a query without conditions returns them. */
interface AskedTable {
  readonly table: string;
  /** The column that identifies a row. */
  readonly id: string;
  readonly rows: readonly PlainObject[];
  readonly literal?: LiteralOf;
}

/** Each condition has to find the same rows as a plain filter over all rows of the table. */
export async function checkConditions(
  { random, sql, questions, report }: CheckContext,
  { table, id, literal, ...asked }: AskedTable,
): Promise<void> {
  if (asked.rows.length === 0) return;
  // The same seed has to give the same questions.
  const rows = [...asked.rows].sort((a, b) => (a[id]! < b[id]! ? -1 : 1));
  const columns = Object.keys(rows[0]!).filter((name) => rows.some((row) => isScalar(row[name])));
  const statement = (condition: Condition) => `SELECT ${id} FROM ${table} WHERE ${conditionSql(condition, literal)}`;
  const ask = (condition: Condition) =>
    orError(async () => {
      const found = await queryRows(sql, statement(condition));
      const expected = rows.filter((row) => holds(condition, row, 'greatest') === true);
      return differenceOf(
        expected.map((row) => String(row[id])),
        found.map((row) => String(row[id])),
      );
    });
  for (let i = 0; i < questions; i++) {
    const wrong = await narrow(randomCondition(random, rows, columns), partsOf, ask);
    if (wrong) report({ through, question: statement(wrong.question), difference: wrong.difference });
    const column = random.pick(columns);
    const extremes = await orError(() => checkExtremes(sql, table, column, rows));
    if (extremes !== undefined)
      report({ through, question: `min, max and count of ${column} in ${table}`, difference: extremes });
  }
}

const isScalar = (value: unknown) => ['string', 'number', 'bigint', 'boolean'].includes(typeof value);

/** Aggregates that SignalDB may answer from statistics. */
async function checkExtremes(
  sql: CheckContext['sql'],
  table: string,
  column: string,
  rows: readonly PlainObject[],
): Promise<string | undefined> {
  const name = sqlName(column);
  const [found] = await queryRows(
    sql,
    `SELECT min(${name}) AS a, max(${name}) AS b, count(${name}) AS n FROM ${table}`,
  );
  const present = rows.filter((row) => row[column] !== null);
  const isExtreme = (value: unknown, operator: '<' | '>') =>
    value === null
      ? present.length === 0
      : present.some((row) =>
          holds({ node: 'compare', column, operator: '=', value: value as string }, row, 'greatest'),
        ) &&
        !present.some((row) => holds({ node: 'compare', column, operator, value: value as string }, row, 'greatest'));
  if (isExtreme(found!.a, '<') && isExtreme(found!.b, '>') && Number(found!.n) === present.length) return undefined;
  return `min ${found!.a}, max ${found!.b}, count ${found!.n} of ${present.length} values`;
}
