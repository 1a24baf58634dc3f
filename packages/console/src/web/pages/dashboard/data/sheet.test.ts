import type { DataFrame } from '@grafana/data';
import { expect, it } from '@jest/globals';
import { csvOf, sheetOf } from './sheet.ts';

const frame = (...fields: [name: string, type: string, ...values: unknown[]][]) =>
  ({
    length: fields[0]!.length - 2,
    fields: fields.map(([name, type, ...values]) => ({ name, type, values, config: {} })),
  }) as DataFrame;
const lines = (...frames: DataFrame[]) => csvOf(sheetOf(frames)).slice(1, -2).split('\r\n');

it('joins series by time, also those with one name', () => {
  expect(
    lines(
      frame(['t', 'time', 2000], ['a', 'number', -1.5]),
      frame(['t', 'time', 1000, 2000], ['a', 'number', 0, null]),
    ),
  ).toEqual(['"Time","a","a"', '1970-01-01T00:00:01.000Z,,0', '1970-01-01T00:00:02.000Z,-1.5,']);
});

it('keeps rows with one time, and the rows of all tables', () => {
  expect(sheetOf([frame(['t', 'time', 1, 1], ['n', 'number', 2, 3])]).rows).toEqual([
    [1, 2],
    [1, 3],
  ]);
  expect(lines(frame(['a', 'string', 'x']), frame(['b', 'number', 1], ['a', 'string', 'y']))).toEqual([
    '"a","b"',
    '"x",',
    '"y",1',
  ]);
});

it.each([
  ['=1+1', `"'=1+1"`],
  [' @SUM(A1)', `"' @SUM(A1)"`],
  ['-2', `"'-2"`],
  ['007', '"007"'],
  ['a,"b"\nü', '"a,""b""\nü"'],
])('keeps %j as text, in a cell and in a title', (text, written) => {
  expect(lines(frame([text, 'string', text]))).toEqual([written, written]);
});
