import { expect, it } from '@jest/globals';
import { repeatedSpans, withoutRepeats } from './repeated-spans.ts';
import { spanTimes } from './span-times.ts';
import { spanTree } from './span-tree.ts';

const idOf = (n: number) => String(n).padStart(16, '0');
const span = (n: number, parent: number, name: string, more = {}) => ({
  ...{ spanId: idOf(n), parentSpanId: parent ? idOf(parent) : '', name },
  ...{ startTimeUnixNano: String(n), endTimeUnixNano: '1000', ...more },
});
const query = (n: number, stringValue: string) =>
  span(n, 1, 'SELECT', { attributes: [{ key: 'db.statement', value: { stringValue } }] });

// A loop alternates a query and a call with a child. The child of the last call fails.
const loop = [10, 20, 30, 40, 50, 60].flatMap((n) => [
  query(n, `SELECT a FROM b WHERE c = ${n}`),
  span(n + 1, 1, 'call'),
  span(n + 2, n + 1, 'child', n === 60 ? { status: { code: 2 } } : {}),
]);
const spans = [span(1, 0, 'root'), ...loop, query(70, 'SELECT other')];
const { rows } = spanTree({ resourceSpans: [{ scopeSpans: [{ spans }] }] });
const repeats = repeatedSpans(rows, spanTimes(rows).parents);
const rowOf = (n: number) => rows.find(({ id }) => id === idOf(n))!;

it.each<[string, number[], number[], number[]]>([
  ['the first of equal siblings, and all failures', [], [], [1, 10, 11, 12, 61, 62, 70]],
  ['the sibling with the chosen span', [], [32, 31, 1], [1, 10, 31, 32, 61, 62, 70]],
  ['all of an opened set', [10], [], [1, 10, 11, 12, 20, 30, 40, 50, 60, 61, 62, 70]],
])('shows %s', (_, open, path, shown) => {
  const opened = new Set(open.map((n) => repeats.get(rowOf(n))!));
  expect(withoutRepeats(rows, repeats, { opened, path: path.map(rowOf) }).map(({ id }) => Number(id))).toEqual(shown);
});
