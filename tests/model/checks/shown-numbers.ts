// SQL shows the integers and doubles of an attribute in one column, while the overflow column keeps those that it
// stores. Other checks compare the types and the repetitions that this hides.
import { spellDouble } from '../expected/any-value.ts';
import type { Row } from '../expected/row.ts';
import type { PlainObject } from './arrow-values.ts';

const number = String.raw`(?:-?\d+n|(?:NaN|-?Infinity|[-+.\de]+)d)`;
const numberEntry = new RegExp(String.raw`^("(?:[^"\\]|\\.)*"): (${number}|\[${number}(?:, ${number})*\])$`);

/**
 * Returns a function that puts the attributes of a row into a form for comparisons: a number for which there is a
 * column counts once, and has the type of that column.
 * @param rows of `SELECT *` of a signal table
 */
export function withShownNumbers(rows: readonly PlainObject[]): (row: Row) => Row {
  const typeOf = (column: string): string => {
    const value = rows.find((row) => row[column] != null)?.[column];
    return Array.isArray(value) ? `${typeof value[0]}[]` : typeof value;
  };
  const types = new Map(Object.keys(rows[0] ?? {}).map((column) => [column, typeOf(column)]));
  const shown = (scope: string, entries: readonly string[]): string[] => {
    const numbers = new Set<string>();
    const others: string[] = [];
    for (const entry of entries) {
      const [, key, value = ''] = numberEntry.exec(entry) ?? [];
      const type = key && types.get(`${scope}.${JSON.parse(key)}`);
      const list = value.startsWith('[') ? '[]' : '';
      if (type === `number${list}`)
        numbers.add(`${key}: ${value.replace(/(-?\d+)n/g, (_, n) => spellDouble(Number(n)))}`);
      else if (type === `bigint${list}`) numbers.add(entry);
      else others.push(entry);
    }
    return [...numbers, ...others].sort();
  };
  const isScope = (name: string): boolean => ['resource', 'scope', 'span', 'log', 'metric'].includes(name);
  return (row) =>
    Object.fromEntries(
      Object.entries(row).map(([name, value]) => [name, isScope(name) ? shown(name, value as string[]) : value]),
    );
}
