import { quoteIdentifier } from '@signaldb/duckdb';
import { hourColumn, replacedValuesSql, signalTableOf, successorIdOf } from '@signaldb/tables';
import type { TableColumn } from './table-columns.ts';

/** SQL for the end of a span. Start and duration are 64-bit integers that wrap around, and so does their sum. */
const endTime = `coalesce(TRY_CAST(start_time::HUGEINT + duration_ns AS BIGINT),
  (start_time::HUGEINT + duration_ns - sign(start_time) * 18446744073709551616)::BIGINT)`;

/** A column as SQL shows it. */
export interface ShownColumn extends TableColumn {
  /** SQL that calculates the column, if it isn't stored. */
  readonly expression?: string;
}

/**
 * The columns of a table as SQL shows them. The partition column of the signals' tables is left out, because it follows
 * from the row's time. The end of spans is added, which is calculated.
 */
export function shownColumns(table: string, stored: readonly TableColumn[]): ShownColumn[] {
  const signal = signalTableOf(table);
  if (signal === undefined) return withReplacedValues(stored.map(shownColumn));
  return stored
    .filter(({ name }) => name !== hourColumn)
    .map((column) => shownColumn(signal.alwaysSet.includes(column.name) ? { ...column, isRequired: true } : column))
    .flatMap((column) => (table === 'traces' && column.name === 'start_time' ? [column, endOf(column)] : [column]));
}

/** SQL for columns, for use after SELECT. A query needs at least one. */
export function selectList(columns: readonly ShownColumn[]): string {
  const list = columns.map(
    ({ name, expression }) => `${expression ?? quoteIdentifier(name)} AS ${quoteIdentifier(name)}`,
  );
  return list.join(', ') || 'NULL';
}

/** A column that may be shown otherwise than it is stored, for example with the type that a user created it with. */
function shownColumn(column: TableColumn): ShownColumn {
  const { name, shown } = column;
  if (shown === undefined) return column;
  return { ...column, type: shown.type, expression: shown.expression(quoteIdentifier(name)) };
}

/** Shows the values of replaced columns in their successors, and leaves the replaced columns out. */
function withReplacedValues(columns: ShownColumn[]): ShownColumn[] {
  const replaced = Map.groupBy(columns, ({ name }) => successorIdOf(name));
  replaced.delete(undefined);
  if (replaced.size === 0) return columns;
  const hidden = new Set(columns.flatMap(({ fieldId }) => replaced.get(fieldId) ?? []));
  const sqlOf = ({ name, expression }: ShownColumn) => expression ?? quoteIdentifier(name);
  return columns
    .filter((column) => !hidden.has(column))
    .map((column) => {
      const older = replaced.get(column.fieldId)?.map((old) => replacedValuesSql(sqlOf(old), old.type, column.type));
      return older ? { ...column, expression: `coalesce(${sqlOf(column)}, ${older.join(', ')})` } : column;
    });
}

function endOf({ type }: TableColumn): ShownColumn {
  return {
    name: 'end_time',
    fieldId: undefined,
    type,
    isRequired: true,
    comment: 'When the span ended: nanoseconds since 1970-01-01 UTC',
    expression: endTime,
  };
}
