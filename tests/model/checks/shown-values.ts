// SQL shows all values of an attribute that fit the type of its column, while the overflow column keeps those that it
// stores. Other checks compare the types and the repetitions that this hides.
import { spellDouble } from '../expected/any-value.ts';
import type { Row } from '../expected/row.ts';
import type { PlainObject } from './arrow-values.ts';

const number = String.raw`(?:-?\d+n|(?:NaN|-?Infinity|[-+.\de]+)d)`;
const numbers = new RegExp(String.raw`^(?:${number}|\[${number}(?:, ${number})*\])$`);
const entryParts = /^("(?:[^"\\]|\\.)*"): (.*)$/s;

/** The spelling of a value in a column whose values have this JavaScript type. Undefined if the column can't show it. */
function shownAs(type: string | undefined, value: string): string | undefined {
  const text = value.startsWith('"') ? (JSON.parse(value) as string) : undefined;
  const list = value.startsWith('[') ? '[]' : '';
  if (numbers.test(value)) {
    if (type === `number${list}`) return value.replace(/(-?\d+)n/g, (_, n) => spellDouble(Number(n)));
    if (type === `bigint${list}`) return value;
    return type === 'string' && !list ? JSON.stringify(value.slice(0, -1)) : undefined;
  }
  if (type === 'string') return text !== undefined ? value : /^(true|false)$/.test(value) ? `"${value}"` : undefined;
  if (type === 'boolean') return /^(true|false)$/.test(text ?? value) ? (text ?? value) : undefined;
  if (type === 'bigint' && /^-?\d+$/.test(text ?? '')) return `${BigInt(text!)}n`;
  return type === 'number' && /^-?\d+(\.\d+)?$/.test(text ?? '') ? spellDouble(Number(text)) : undefined;
}

/**
 * Returns a function that puts the attributes of a row into a form for comparisons: a value that a column
 * can show counts once, and has the type of that column.
 * @param rows of `SELECT *` of a signal table
 */
export function withShownValues(rows: readonly PlainObject[]): (row: Row) => Row {
  const typeOf = (column: string): string => {
    const value = rows.find((row) => row[column] != null)?.[column];
    return Array.isArray(value) ? `${typeof value[0]}[]` : typeof value;
  };
  const types = new Map(Object.keys(rows[0] ?? {}).map((column) => [column, typeOf(column)]));
  const shown = (scope: string, entries: readonly string[]): string[] => {
    const converted = new Set<string>();
    const others: string[] = [];
    for (const entry of entries) {
      const [, key, value] = entryParts.exec(entry)!;
      const spelled = shownAs(types.get(`${scope}.${JSON.parse(key!)}`), value!);
      if (spelled === undefined) others.push(entry);
      else converted.add(`${key}: ${spelled}`);
    }
    return [...converted, ...others].sort();
  };
  const isScope = (name: string): boolean => ['resource', 'scope', 'span', 'log', 'metric'].includes(name);
  return (row) =>
    Object.fromEntries(
      Object.entries(row).map(([name, value]) => [name, isScope(name) ? shown(name, value as string[]) : value]),
    );
}
