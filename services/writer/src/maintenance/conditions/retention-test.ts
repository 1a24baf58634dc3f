// A test of a retention's condition in SQL. Unlike an erasure, retention runs unattended, so a row is kept in any doubt.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import type { IcebergSchema } from '@signaldb/iceberg';
import type { SignalTable } from '@signaldb/tables';
import { attributePrefixOf, icebergKinds, type Predicate, type ValueKind } from '../../retention-condition.ts';
import { isRange } from './attribute-test.ts';
import { guessedLevelSql, levelColumns } from './guessed-level.ts';

const unknown = 'NULL::BOOLEAN';
/** A double would round long integers. */
const sqlTypes = { number: 'DECIMAL(38, 12)', boolean: 'BOOLEAN' } as const;
const jsonFields = { string: ['string'], number: ['int', 'double'], boolean: ['bool'] } as const;

/** The test of a value of some kind. Undefined if it can't be converted to the kind of the test. */
function valueSql({ kind: wanted, test }: Predicate, value: string, kind: ValueKind | undefined): string | undefined {
  if (wanted === undefined || wanted === kind) return `(${value} ${test})`;
  if (kind === undefined) return undefined;
  if (wanted === 'string') {
    // The double 1.10 has lost its last digit, so only whole numbers have one spelling.
    const isExact = kind === 'boolean' ? 'true' : `${value} IS NULL OR ${value} = trunc(${value})`;
    const text = kind === 'boolean' ? `${value}::VARCHAR` : `TRY_CAST(${value} AS HUGEINT)::VARCHAR`;
    return isRange(test)
      ? undefined
      : `CASE WHEN (${isExact}) AND (${value} IS NULL) = (${text} IS NULL) THEN (${text} ${test}) END`;
  }
  const cast = `TRY_CAST(${value} AS ${sqlTypes[wanted]})`;
  return kind === 'string' ? `CASE WHEN (${value} IS NULL) = (${cast} IS NULL) THEN (${cast} ${test}) END` : undefined;
}

/** The test of a value in OTLP's JSON. */
function jsonSql(predicate: Predicate, json: string): string {
  if (predicate.kind === undefined) return `(${json} ${predicate.test})`;
  const cases = (['string', 'number', 'boolean'] as const).map((kind) => {
    const text = `coalesce(${jsonFields[kind].map((field) => `json_extract_string(${json}, '${field}Value')`).join(', ')})`;
    const value = kind === 'string' ? text : `TRY_CAST(${text} AS ${sqlTypes[kind]})`;
    return `WHEN ${value} IS NOT NULL THEN ${valueSql(predicate, value, kind) ?? unknown}`;
  });
  return `CASE ${cases.join(' ')} END`;
}

/**
 * A predicate is unknown (NULL) if the row's value was guessed, can't be converted, or is one of several. If the table
 * has no such column, it is also unknown for rows without the attribute, because the name may be misspelt.
 * @param retired the names of columns that were retired, and so count as null
 */
export function sqlOf(
  predicate: Predicate,
  schema: IcebergSchema,
  table: SignalTable,
  problems: Set<string>,
  retired?: Pick<ReadonlySet<string>, 'has'>,
): string {
  const { column, kind } = predicate;
  const type = schema.fields.find(({ name }) => name === column)?.type;
  const isRetired = type === undefined && retired?.has(column) === true;
  const isKnown = type !== undefined || isRetired;
  const columnKind = isRetired ? kind : icebergKinds[String(type)];
  const stored = type === undefined ? 'NULL' : quoteIdentifier(column);
  if (!isKnown) problems.add(`it has no column ${column}, so only rows with this attribute are tested`);
  else if (kind !== undefined && kind !== columnKind)
    problems.add(`its column ${column} doesn't hold ${kind}s, so only values that can be converted are tested`);
  let sql = (isKnown && valueSql(predicate, stored, columnKind)) || unknown;
  const prefix = attributePrefixOf(column, table);
  if (prefix !== undefined) {
    const key = quoteLiteral(column.slice(prefix.length + 1));
    const values = `[entry.value FOR entry IN ${prefix}_overflow IF entry.key = ${key}]`;
    sql = `CASE WHEN coalesce(len(${values}), 0) = 0 THEN ${sql}
      WHEN len(${values}) = 1 AND ${stored} IS NULL THEN [${jsonSql(predicate, 'sent')} FOR sent IN ${values}][1] END`;
  }
  if (!levelColumns.includes(column)) return sql;
  const isGuessed = guessedLevelSql((wanted) => schema.fields.some(({ name }) => name === wanted));
  return `CASE WHEN ${isGuessed} THEN NULL ELSE ${sql} END`;
}
