// The column of an attribute stores the type that came first, and the overflow column stores the other values, so that
// a trace comes back as it was sent. But JavaScript sends 10 as an integer and 19.5 as a double, and some senders send
// the status 500 as a string. So SQL shows each value in the attribute's column if its type can hold it.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import type { TableColumn } from '../../columns/table-columns.ts';
import type { LocalFile } from '../../files/file-access.ts';
import { type AttributeKinds, overflowColumnOf, ValueKind } from './overflow-kinds.ts';

const { integer, double, integers, doubles, boolean, string, numeral } = ValueKind;

interface AttributeType {
  /** The kinds of values that the type stands for. */
  readonly kinds: number;
  /** Further kinds, of which it can show some values. */
  readonly converted?: number;
  /** The type that shows doubles too. */
  readonly wider?: string;
  /** SQL that converts OTLP's JSON to the type. The result is NULL for other values. */
  readonly ofJson: (json: string) => string;
}

const fieldOf = (json: string, kind: string): string => `(${json} ->> '$.${kind}Value')`;
/** A cast alone would round `1.5` to an integer, and take `t` for true. */
const stringLike = (json: string, pattern: string): string =>
  `nullif(regexp_extract(${fieldOf(json, 'string')}, '^(?:${pattern})$'), '')`;
const firstAs = (type: string, ...texts: string[]): string => `TRY_CAST(coalesce(${texts.join(', ')}) AS ${type})`;

const ofInteger = (json: string, ...others: string[]): string => firstAs('BIGINT', fieldOf(json, 'int'), ...others);
const ofNumber = (json: string, ...others: string[]): string =>
  firstAs('DOUBLE', fieldOf(json, 'double'), fieldOf(json, 'int'), ...others);
/** A number keeps the digits with which it is stored. */
const ofScalar = (json: string): string =>
  `coalesce(${fieldOf(json, 'string')}, nullif(regexp_extract(${json}, '^[{]"(?:int|double|bool)Value":"?([^"}]*)', 1), ''))`;

/** An array is shown only if all of its elements can be. */
function ofArray(ofElement: (json: string) => string): (json: string) => string {
  return (json) => {
    const numbers = `list_transform(json_extract(${json}, '$.arrayValue.values[*]'), lambda element: ${ofElement('element')})`;
    return `list_filter([${numbers}], lambda numbers: len(numbers) > 0 AND list_count(numbers) = len(numbers))[1]`;
  };
}

/** DuckDB reads the JSON number -0 as an integer, which has no sign. */
const signed = (json: string): string => `replace(${json}, ':-0}', ':-0.0}')`;

/** The narrowest types come first. */
const attributeTypes: ReadonlyMap<string, AttributeType> = new Map<string, AttributeType>([
  [
    'BIGINT',
    {
      kinds: integer,
      converted: numeral,
      wider: 'DOUBLE',
      ofJson: (json) => ofInteger(json, stringLike(json, '-?[0-9]+')),
    },
  ],
  [
    'DOUBLE',
    {
      kinds: integer | double,
      converted: numeral,
      ofJson: (json) => ofNumber(signed(json), stringLike(json, '-?[0-9]+(?:[.][0-9]+)?')),
    },
  ],
  ['BIGINT[]', { kinds: integers, wider: 'DOUBLE[]', ofJson: ofArray(ofInteger) }],
  ['DOUBLE[]', { kinds: integers | doubles, ofJson: (json) => ofArray(ofNumber)(signed(json)) }],
  [
    'BOOLEAN',
    {
      kinds: boolean,
      converted: string,
      ofJson: (json) => firstAs('BOOLEAN', fieldOf(json, 'bool'), stringLike(json, 'true|false')),
    },
  ],
  ['VARCHAR', { kinds: integer | double | boolean | string | numeral, ofJson: ofScalar }],
]);

/** Whether a column of a signal's table is that of an attribute, and can show values of the overflow column. */
export const showsOverflow = ({ name, type }: TableColumn): boolean => name.includes('.') && attributeTypes.has(type);

/** A column for an attribute that only the overflow column has. Undefined unless one type can show all these kinds. */
export function overflowOnlyColumn(name: string, overflow: AttributeKinds): TableColumn | undefined {
  const found = overflow.get(name);
  const type = found && [...attributeTypes].find(([, { kinds }]) => (found & ~kinds) === 0)?.[0];
  return type ? { name, type, fieldId: undefined } : undefined;
}

/** What is known about the numbers of a table. */
export interface FoundNumbers {
  readonly overflow: AttributeKinds;
  /** Files that aren't committed yet. If they come from several writers, a column may have another type in each. */
  readonly uncommitted: readonly LocalFile[];
}

/** The column with the type that can show all of its numbers. */
export function widened(column: TableColumn, { overflow, uncommitted }: FoundNumbers): TableColumn {
  const { name, type } = column;
  const { kinds, wider } = attributeTypes.get(type)!;
  if (wider === undefined) return column;
  const hasDoubles =
    ((overflow.get(name) ?? 0) & attributeTypes.get(wider)!.kinds & ~kinds) !== 0 ||
    uncommitted.some(({ info }) => info.columns.get(name)?.type === wider);
  return hasDoubles ? withType(column, wider) : column;
}

/** The column with another type, to which the values in files are cast. */
export function withType(column: TableColumn, type: string): TableColumn {
  return type === column.type ? column : { ...column, type };
}

/**
 * The column with those values of the overflow column that its type can show. Without such values it stays as it is,
 * so that DuckDB can skip row groups by its statistics.
 */
export function withOverflow(column: TableColumn, overflow: AttributeKinds): TableColumn {
  const { name, type } = column;
  const { kinds = 0, converted = 0, ofJson } = attributeTypes.get(type) ?? {};
  if (!ofJson || ((overflow.get(name) ?? 0) & (kinds | converted)) === 0) return column;
  const entries = quoteIdentifier(overflowColumnOf(name));
  const sent = `list_filter(${entries}, lambda entry: entry.key = ${quoteLiteral(name.slice(name.indexOf('.') + 1))})[1].value`;
  return { ...column, shown: { type, expression: (stored) => `coalesce(${stored}, ${ofJson(sent)})` } };
}
