// A test of an attribute on all of its values: that of its column, and those in the overflow column. Senders disagree
// about types, so tests of equality compare the values as text: the id 42 is the id '42'.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import type { Predicate, ValueKind } from '../../retention-condition.ts';

export interface Attribute {
  /** As the condition has it. */
  readonly name: string;
  /** Undefined if the table has no column for it. */
  readonly column: string | undefined;
  /** Of the column's values. */
  readonly kind: ValueKind | undefined;
  /** SQL for a list of keys and values, such as the name of the overflow column. */
  readonly overflow: string;
  /** In lower case. */
  readonly key: string;
}

/** The attribute's values in the overflow column, in OTLP's JSON. */
const valuesSql = ({ overflow, key }: Attribute): string =>
  `[entry.value FOR entry IN ${overflow} IF lower(entry.key) = ${quoteLiteral(key)}]`;

/** SQL that is true for the rows that have the attribute in the overflow column, and false for all others. */
export const hasOverflowSql = (attribute: Attribute): string => `(coalesce(len(${valuesSql(attribute)}), 0) > 0)`;

/** Whether a test depends on the order of values, which differs between strings and numbers. */
export const isRange = (test: string): boolean => /^(?:(?:NOT )?BETWEEN|[<>]=?) /i.test(test);
/** Whether a test holds for the values that it doesn't name. */
export const isNegative = (test: string): boolean => /^(?:!=|<>|NOT|IS DISTINCT|IS NULL)/i.test(test);

/** The test with its numbers and booleans as strings. */
function onText({ kind, test }: Predicate): string {
  if (kind === 'boolean') return test.replace(/true|false/gi, (word) => `'${word.toLowerCase()}'`);
  if (kind !== 'number') return test;
  return test.replace(/(-?\d+)(?:\.(\d+))?/g, (_, whole: string, fraction = '') =>
    quoteLiteral(`${whole}.${fraction}`.replace(/\.?0*$/, '')),
  );
}

/** SQL that is NULL if the result depends on a value that can't be tested, such as a list that contains a match. */
export function attributeTestSql(attribute: Attribute, predicate: Predicate): string {
  const own = columnTestSql(attribute, predicate);
  const ofColumn = attribute.column && `CASE WHEN ${quoteIdentifier(attribute.column)} IS NOT NULL THEN [${own}] END`;
  const ofOverflow = `[${valueTestSql(predicate)} FOR sent IN ${valuesSql(attribute)}]`;
  const results = ofColumn ? `list_concat(${ofColumn}, ${ofOverflow})` : ofOverflow;
  // One value is enough for `=`, whereas `!=` has to hold for all.
  const decisive = !isNegative(predicate.test);
  return `(CASE WHEN NOT ${hasOverflowSql(attribute)} THEN ${own}
    WHEN list_contains(${results}, ${decisive}) THEN ${decisive}
    WHEN list_count(${results}) = len(${results}) THEN ${!decisive} END)`;
}

function columnTestSql({ column, kind }: Attribute, predicate: Predicate): string {
  const { test } = predicate;
  if (column === undefined) return isRange(test) ? 'NULL::BOOLEAN' : `(NULL::VARCHAR ${onText(predicate)})`;
  const name = quoteIdentifier(column);
  if (kind === undefined || kind === (predicate.kind ?? kind) || isRange(test)) return `(${name} ${test})`;
  const text = kind === 'number' ? `regexp_replace(${name}::VARCHAR, '[.]0$', '')` : `${name}::VARCHAR`;
  return `(${text} ${onText(predicate)})`;
}

const fieldSql = (name: string): string => `json_extract_string(sent, '${name}Value')`;
const textSql = `coalesce(${['string', 'int', 'double', 'bool'].map(fieldSql).join(', ')})`;
/** A key or a plain value within a list or a map. */
const leaf = String.raw`"(?:key|stringValue|intValue|doubleValue|boolValue)":("(?:[^"\\]|\\.)*"|[^,}]+)`;

/** The test of the value `sent`. */
function valueTestSql(predicate: Predicate): string {
  const { kind, test } = predicate;
  if (kind === undefined) return `(sent ${test})`;
  if (isRange(test))
    return `(${kind === 'number' ? `TRY_CAST(${textSql} AS DECIMAL(38, 12))` : fieldSql(kind === 'string' ? kind : 'bool')} ${test})`;
  const passes = (text: string) => `(${text} ${onText(predicate)})`;
  const leaves = `[${passes("json_extract_string(leaf, '$')")} FOR leaf IN regexp_extract_all(sent, ${quoteLiteral(leaf)}, 1)]`;
  const isUnrelated = `NOT contains(sent, '"bytesValue"') AND NOT list_contains(${leaves}, ${!isNegative(test)})`;
  return `(CASE WHEN ${textSql} IS NOT NULL THEN ${passes(textSql)} WHEN ${isUnrelated} THEN ${isNegative(test)} END)`;
}
