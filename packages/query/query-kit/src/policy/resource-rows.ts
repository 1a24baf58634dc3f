// Tests spans and log records by the attributes of their resources. A record's own attributes never decide.
import type { Column, RowGroup } from '@signaldb/columns';
import { textOfJson, textOfList, textOfValue } from '../label-values/index.ts';
import type { Mask } from '../mask.ts';
import type { LabelTest, Policy } from './policy.ts';

type ColumnAt = (path: string) => Column | undefined;

const [overflowKeys, overflowValues] = ['resource_overflow\0key', 'resource_overflow\0value'];
const [absent, passed, failed] = [0, 1, 2];

/** The column that a resource's attribute has, unless it is in the overflow column. */
export const resourceColumnOf = (key: string): string => (key === 'service.name' ? 'service_name' : `resource.${key}`);

/** The leaf columns that `permittedRows` reads. */
export const resourcePathsOf = ({ selectors }: Policy): string[] => [
  ...new Set(selectors.flat().flatMap(({ resourceKeys }) => resourceKeys.map(resourceColumnOf))),
  overflowKeys,
  overflowValues,
];

const resultOf = ({ matches }: LabelTest, value: string): number =>
  value === '' ? absent : matches(value) ? passed : failed;

function testColumn(test: LabelTest, column: Column, results: Uint8Array): void {
  const { codes, values, lists } = column;
  if (lists.length > 0) {
    for (let row = 0; row < results.length; row++) results[row] ||= resultOf(test, textOfList(column, row));
    return;
  }
  const ofCode = new Uint8Array(values.count + 1).map((_, code) => resultOf(test, textOfValue(values, code)));
  for (let row = 0; row < results.length; row++) results[row] ||= ofCode[codes[row]!]!;
}

function testOverflow(test: LabelTest, key: string, columnAt: ColumnAt, results: Uint8Array): void {
  const [keys, entries] = [columnAt(overflowKeys), columnAt(overflowValues)];
  if (!keys || !entries) return;
  const isKey = new Uint8Array(keys.values.count + 1).map((_, code) => Number(textOfValue(keys.values, code) === key));
  if (!isKey.includes(1)) return;
  const [offsets, keyCodes, { codes, values }] = [keys.lists[0]!, keys.codes, entries];
  const ofCode = new Uint8Array(values.count + 1);
  for (let row = 0; row < results.length; row++)
    for (let at = offsets[row]!; at < offsets[row + 1]! && results[row] === absent; at++) {
      if (isKey[keyCodes[at]!] === 0) continue;
      const code = codes[at]!;
      ofCode[code] ||= resultOf(test, textOfJson(textOfValue(values, code)));
      results[row] = ofCode[code]!;
    }
}

/** For each row: `absent`, `passed` or `failed`. */
function resultsOf(test: LabelTest, rows: number, columnAt: ColumnAt): Uint8Array {
  const results = new Uint8Array(rows);
  for (const key of test.resourceKeys) {
    const column = columnAt(resourceColumnOf(key));
    if (column) testColumn(test, column, results);
    if (!results.includes(absent)) break;
    testOverflow(test, key, columnAt, results);
  }
  return results;
}

/** The rows that a policy permits. */
export function permittedRows({ selectors }: Policy, rows: number, columnAt: ColumnAt): Mask {
  const permitted = new Uint8Array(rows);
  for (const tests of selectors) {
    if (tests.some(({ resourceKeys }) => resourceKeys.length === 0)) continue;
    const [first, ...others] = tests.map((test) => resultsOf(test, rows, columnAt)) as [Uint8Array, ...Uint8Array[]];
    for (const other of others) for (let row = 0; row < rows; row++) first[row]! &= other[row]!;
    for (let row = 0; row < rows; row++) permitted[row]! |= first[row]! & passed;
  }
  return permitted;
}

/** The same for a row group. The mask is cached, so it must not be changed. */
export async function readPermittedRows(policy: Policy, group: RowGroup, signal?: AbortSignal): Promise<Mask> {
  const key = `permitted by ${policy.key}`;
  const known = group.known<Mask>(key);
  if (known) return known.value;
  const columns = await group.read(resourcePathsOf(policy), signal);
  return group.derived(key, () => ({
    value: permittedRows(policy, group.rows, (path) => columns.get(path)),
    bytes: 256 + group.rows,
  }));
}
