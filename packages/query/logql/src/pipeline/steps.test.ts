import { expect, test } from '@jest/globals';
import { withKeptBytes } from '@signaldb/query-kit/testing';
import { parseLogQuery } from '../parse/parse.ts';
import { plainEntry } from '../testing/plain-logs.ts';
import { compileEntries } from './entries.ts';
import { extractFields } from './extract-fields.ts';

const run = (stages: string, line: string) =>
  compileEntries(parseLogQuery(`{app="s"} ${stages}`).stages, 0n)(plainEntry(`1 {app="s"} {m="meta"} ${line}`));
const jsonError = (details: string) => ({
  __error__: 'JSONParserErr',
  __error_details__: expect.stringContaining(details),
});

test.each<[string, string, object]>([
  ['| json', '{"a":{"b c":1.50,"9":true},"n":null,"l":[1],"e":""}', { a_b_c: '1.50', a_9: 'true', e: '' }],
  ['| json', '{" 9é ":"\\u00e9\\n","a":"\\q","a":"2"} rest', { _9_: 'é\n', a: '' }],
  ['| json', '{"app":"p","m":"q"}', { app_extracted: 'p', m_extracted: 'q' }],
  ['| json', '{"a":"x","b":"cut', { a: 'x', ...jsonError('Value is string') }],
  ['| json', '{"a":tru}', jsonError('Unknown value type')],
  ['| json', '[1]', jsonError('Value looks like object')],
  [
    '| json x="a.b[1]", y=`a["c d"]`, z="a.b", app, w',
    '{"a":{"b":[1, "2"],"c d":null}}',
    { x: '2', y: '', z: '[1, "2"]', w: '' },
  ],
  ['| json x="a.b"', '{"a":{"b":1,"c":"cu', { x: '1' }],
  ['| json a', 'text', { __error__: 'JSONParserErr' }],
  ['| logfmt', 'a=1 a=2 b="x\\"y" c d= =e f=g=h i.j=2', { a: '1', b: 'x"y', i_j: '2' }],
  ['| logfmt x="a", y="b", b="c"', 'x=1 b=2', { x: '1', y: '2', b: '' }],
  ['| logfmt x="a", x="b"', 'b=1 a=2', { x: '1' }],
  ['| json x="b", x="a"', '{"a":1,"b":2}', { x: '2' }],
  ['| logfmt --keep-empty', 'c d=', { c: '', d: '' }],
  [
    '| logfmt --strict',
    'a=1 b=c=d e=2',
    { a: '1', __error__: 'LogfmtParserErr', __error_details__: "logfmt syntax error at pos 8 : unexpected '='" },
  ],
  ['| logfmt x="a", y, m', 'a=1 a=2', { x: '2', y: '' }],
  ['| logfmt | line_format "a=2 b=3" | logfmt', 'a=1', { a: '1', b: '3' }],
  ['| drop app, m | logfmt', 'app=1 m=2', { app_extracted: '1', m: '2' }],
  ['| pattern "<a> <_> <b>|<c>"', 'x y z', { a: 'x', b: 'z' }],
  ['| pattern "x<a>"', 'yx1', {}],
  ['| regexp "(?P<a>o+)(?P<b>x)?"', 'foo', { a: 'oo', b: '' }],
  ['| unpack | logfmt', '{"a":"1","n":2,"_entry":"b=2"}', { a: '1', b: '2' }],
  ['| unpack', '{"a":"1"}', {}],
  ['| label_format a=app, b="{{.a}}-{{.app}}", c="{{.b}}", d=absent', '', { a: 's', b: 's-', c: '' }],
  [
    '| json | keep a | label_format e="{{.__error__}}" | drop __error_details__',
    'x',
    { __error__: 'JSONParserErr', e: 'JSONParserErr' },
  ],
  ['| logfmt | drop a="1", b="1" | keep a, b, c=~"4"', 'a=1 b=2 c=3', { b: '2' }],
  ['| m > 1s', '', { __error__: 'LabelFilterErr', __error_details__: 'time: invalid duration "meta"' }],
])('%s of %j', (stages, line, parsed) => {
  expect(Object.fromEntries(run(stages, line)!.parsed)).toEqual(parsed);
});

test.each([
  ['|~ "a.b"', ['a b'], ['a\nb']],
  ['!= "a" or "b"', ['c'], ['a', 'b']],
  ['|> "<_>foo<_>"', ['a foo b'], ['foo b', 'a foo']],
  ['|> "foo"', ['foo'], ['foo ']],
  ['|= ip("10.0.0.0/30")', ['x10.0.0.3:80'], ['110.0.0.1', '10.0.0.1.5', '10.0.0.4', '::ffff:10.0.0.1']],
  ['|= ip("2001:db8::1-2001:db8::8")', ['[2001:DB8::5]:80', 'addr:2001:db8::8'], ['2001:db8::9']],
  ['| logfmt | v != ip("::1")', ['v=::2', 'v=x'], ['v=::1', 'w=1']],
  ['| logfmt | v > 1 | __error__=""', ['v=1e3', 'v=Inf', 'v=0x1p4'], ['v=1', 'v=NaN', 'v=0x10', 'w=2']],
  ['| logfmt | v >= 1d', ['v=24h', 'v=bad'], ['v=23h59m59.9s', 'v=0']],
  ['| logfmt | v == 1KB | __error__=""', ['v=1k', 'v=1,000B', 'v="1 kb"'], ['v=1KiB', 'v=1XB']],
  ['| logfmt | v=~"a.*"', ['v=ab', 'v="a\\nb"'], ['v=ba']],
  ['| logfmt | v=~"a.b"', ['v=a-b'], ['v="a\\nb"']],
  ['| logfmt | v=~""', ['v=a', ''], []],
  ['| json | __error__ > 0', [], ['x', '{}']],
  ['| decolorize |> "red x"', ['\x1b[1;31mred\x1b[0m x'], ['red  x']],
])('%s', (stages, kept, removed) => {
  expect([...kept, ...removed].filter((line) => run(stages, line))).toEqual(kept);
});

test('deep objects and long names are skipped', () => {
  const deep = `${'{"a":'.repeat(20_000)}1${'}'.repeat(20_000)}`;
  const wide = `{"${'k'.repeat(2000)}":{${'"x":1,'.repeat(1000)}"y":1},"z":2}`;
  expect([deep, wide].map((line) => [...run('| json', line)!.parsed])).toEqual([[], [['z', '2']]]);
});

test('lines with ever new keys keep their own labels', () => {
  const extract = compileEntries(parseLogQuery('{app="s"} | logfmt | a="1"').stages, 0n);
  for (let line = 0; line < 4; line++) {
    const pairs = Array.from({ length: 4000 }, (_, i) => `k${line}_${i}=1`).join(' ');
    const { parsed } = extract(plainEntry(`1 {app="s"} {} a=1 app=2 ${pairs}`))!;
    expect([parsed.size, parsed.get('app_extracted')]).toEqual([4002, '2']);
  }
});

test('extractFields recognizes the format', () => {
  expect(['{"a":{"b.c":1}}', 'a=1 b', 'plain text'].map(extractFields)).toEqual([
    { parser: 'json', fields: [{ name: 'a_b_c', value: '1', path: ['a', 'b.c'] }] },
    { parser: 'logfmt', fields: [{ name: 'a', value: '1' }] },
    undefined,
  ]);
});

test('keeps nothing of the long strings that a line or a label is cut from', async () => {
  const long = '{{ repeat 250000 "x" | print __line__ }}';
  const cut = long.replace('}}', '| trunc 30 }}');
  const pipelines = [
    `| line_format \`${cut}\``,
    `| label_format a=\`${cut}\``,
    `| line_format \`${long}\` | regexp "(?P<a>.{30})" | line_format "short"`,
  ];
  const { result, keptBytes } = await withKeptBytes(() =>
    pipelines.flatMap((stages) => Array.from({ length: 100 }, (_, i) => run(stages, `line ${i}`))),
  );
  expect(result.map((entry) => entry?.line.length).slice(0, 100)).toEqual(Array(100).fill(30));
  expect(keptBytes).toBeLessThan(12 << 20);
});

test('counts the search among many variables as work', () => {
  const template = `{{ $a := 1 }}${'{{ $b := 1 }}'.repeat(900)}{{ range 2000 }}{{ $a }}{{ end }}`;
  expect(() => run(`| line_format "${template}"`, '')).toThrow(/use fewer loops/);
});
