import { expect, test } from '@jest/globals';
import { type Needs, parseLogQuery } from '@signaldb/logql';
import { searchLogs } from '../../search/search-logs.ts';
import { storeLines } from '../../testing/store-lines.ts';
import { impliedFilters } from './implied-filters.ts';

const textOf = (needs: Needs): string =>
  'of' in needs ? needs.of.map(textOf).join(` ${needs.type} `) : needs.type === 'text' ? needs.text : '';

test.each([
  ['json | level="error"', ['error or \\u']],
  ['pattern "<a> <b>" | a=~"GET|POST" | b="/api/cart x"', ['GET or POST', 'cart']],
  ['logfmt | a="one" or b="two"', ['one or two or \\u']],
  ['logfmt | drop b | a="one" and n > 5', ['one or \\u']],
  ['logfmt | a="one" or n > 5', []],
  ['json | a=~"one|"', []],
  [`json | ${Array.from({ length: 17 }, (_, i) => `a${i}="one"`).join(' or ')}`, []],
  ['json | a!="one" | a=~"one.*" | a="é"', []],
  ['json | __error__="JSONParserErr" | a_extracted="one"', []],
  ['json | label_format a="one" | a="one"', []],
  ['json | label_format a=b | a="one"', []],
  ['line_format "a=one" | logfmt | a="one"', []],
  ['decolorize | logfmt | a="one"', []],
])('%s', (pipeline, expected) => {
  const { stages } = parseLogQuery(`{app="a"} | ${pipeline}`);
  expect(impliedFilters(stages).map(({ needs }) => textOf(needs))).toEqual(expected);
});

test('lines pass whose value has escapes, or is a stored label', async () => {
  const lines = ['{"a":"one/two"}', '{"a":"\\u006fne\\/t\\u0077o"}', '{"a":"one\\/two"}', '{"a":"x","b":"one/two"}'];
  const groups = await storeLines([
    { labels: { app: 'a' }, entries: lines.map((line, i) => [BigInt(1e18) + BigInt(i), line] as const) },
    { labels: { app: 'a', a: 'one/two' }, entries: [[BigInt(1e18) + 9n, '{}']] },
  ]);
  const options = { groups, startNs: 0n, endNs: BigInt(2e18), limit: 10, direction: 'forward' } as const;
  const found = await searchLogs(parseLogQuery('{app="a"} | json | a="one/two"'), options);
  expect(found.map(({ line }) => line)).toEqual([...lines.slice(0, 3), '{}']);
});
