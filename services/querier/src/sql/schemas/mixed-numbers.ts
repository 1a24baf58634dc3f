// JavaScript sends 10 as an integer and 19.5 as a double. The column of such an attribute stores the type that came
// first, and the overflow column stores the other numbers, so that a trace comes back as it was sent. SQL shows all of
// them in the attribute's column, which is then DOUBLE.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import type { TableColumn } from '../../columns/table-columns.ts';
import type { LocalFile } from '../../files/file-access.ts';
import { NumberKind, type NumberKinds, overflowColumnOf } from './overflow-numbers.ts';

const { integer, double, integers, doubles } = NumberKind;

interface NumberType {
  /** The kinds of numbers that the type can show. */
  readonly kinds: number;
  /** The type that shows doubles too. */
  readonly wider: string;
  /** SQL that converts OTLP's JSON to the type. The result is NULL for other kinds of values. */
  readonly ofJson: (json: string) => string;
}

const ofInteger = (json: string): string => `TRY_CAST(${json} ->> '$.intValue' AS BIGINT)`;
const ofNumber = (json: string): string =>
  `TRY_CAST(coalesce(${json} ->> '$.doubleValue', ${json} ->> '$.intValue') AS DOUBLE)`;

/** An array is shown only if all of its elements can be. */
function ofArray(ofElement: (json: string) => string): (json: string) => string {
  return (json) => {
    const numbers = `list_transform(json_extract(${json}, '$.arrayValue.values[*]'), lambda element: ${ofElement('element')})`;
    return `list_filter([${numbers}], lambda numbers: len(numbers) > 0 AND list_count(numbers) = len(numbers))[1]`;
  };
}

const numberTypes: ReadonlyMap<string, NumberType> = new Map([
  ['BIGINT', { kinds: integer, wider: 'DOUBLE', ofJson: ofInteger }],
  ['DOUBLE', { kinds: integer | double, wider: 'DOUBLE', ofJson: ofNumber }],
  ['BIGINT[]', { kinds: integers, wider: 'DOUBLE[]', ofJson: ofArray(ofInteger) }],
  ['DOUBLE[]', { kinds: integers | doubles, wider: 'DOUBLE[]', ofJson: ofArray(ofNumber) }],
]);

/** Whether a column of a signal's table is that of an attribute with numbers. */
export const isNumberAttribute = ({ name, type }: TableColumn): boolean => name.includes('.') && numberTypes.has(type);

/** What is known about the numbers of a table. */
export interface FoundNumbers {
  readonly overflow: NumberKinds;
  /** Files that aren't committed yet. If they come from several writers, a column may have another type in each. */
  readonly uncommitted: readonly LocalFile[];
}

/** The column with the type that can show all of its numbers. */
export function widened(column: TableColumn, { overflow, uncommitted }: FoundNumbers): TableColumn {
  const { name, type } = column;
  const { kinds, wider } = numberTypes.get(type)!;
  const hasDoubles =
    ((overflow.get(name) ?? 0) & numberTypes.get(wider)!.kinds & ~kinds) !== 0 ||
    uncommitted.some(({ info }) => info.columns.get(name)?.type === wider);
  return hasDoubles ? withType(column, wider) : column;
}

/** The column with another type, to which the values in files are cast. */
export function withType(column: TableColumn, type: string): TableColumn {
  return type === column.type ? column : { ...column, type };
}

/**
 * The column with those numbers of the overflow column that its type can show. Without such numbers it stays as it is,
 * so that DuckDB can skip row groups by its statistics.
 */
export function withOverflow(column: TableColumn, overflow: NumberKinds): TableColumn {
  const { name, type } = column;
  const numberType = numberTypes.get(type);
  if (numberType === undefined || ((overflow.get(name) ?? 0) & numberType.kinds) === 0) return column;
  const entries = quoteIdentifier(overflowColumnOf(name));
  const sent = `list_filter(${entries}, lambda entry: entry.key = ${quoteLiteral(name.slice(name.indexOf('.') + 1))})[1].value`;
  // DuckDB reads the JSON number -0 as an integer, which has no sign.
  const json = `replace(${sent}, ':-0}', ':-0.0}')`;
  return { ...column, shown: { type, expression: (stored) => `coalesce(${stored}, ${numberType.ofJson(json)})` } };
}
