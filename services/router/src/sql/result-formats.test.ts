import { Readable } from 'node:stream';
import { expect, it, jest } from '@jest/globals';
import {
  Field,
  Int8,
  Int64,
  LargeUtf8,
  List,
  makeData,
  makeVector,
  Schema,
  Struct,
  Table,
  TimestampSecond,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { formats } from './result-formats.ts';
import { TextChunk } from './text-chunk.ts';

const chunksOf = (format: 'json' | 'csv', { schema, batches }: Pick<Table, 'schema' | 'batches'>): Promise<string[]> =>
  Readable.from(formats[format].write({ schema, batches: Readable.from(batches) }, { isRaw: false })).toArray();
const longName = 'n'.repeat(100_000);

it('writes rows that repeat a long name in chunks of bounded size', async () => {
  const chunks = await chunksOf('json', new Table({ [longName]: vectorFromArray(Array(50).fill(1), new Int8()) }));
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(2 << 20);
  expect(JSON.parse(chunks.join('')).rows).toHaveLength(50);
});

it.each(['json', 'csv'] as const)(
  'rejects a row that is too large for %s, however small its data is',
  async (format) => {
    const list = new List(new Field('item', new Struct([new Field(longName, new Int8())])));
    const columns = [
      vectorFromArray(['\x01'.repeat(3 << 20)], new Utf8()),
      vectorFromArray([Array(200).fill({ [longName]: 1 })], list),
    ];
    for (const a of columns)
      await expect(chunksOf(format, new Table({ a }))).rejects.toThrow(/more than 16 MiB as text/);
  },
);

const characters = [...Array.from({ length: 128 }, (_, code) => String.fromCharCode(code)), 'ü', '＝', '😀'];
const texts = [null, '', 'null', ...characters.flatMap((one) => [`${one}a`, `a${one}`, ` ${one}`, one.repeat(60)])];

it.each(['json', 'csv'] as const)('writes a copied string in %s as it writes a converted one', async (format) => {
  const rowsOf = async (type: Utf8 | LargeUtf8) => {
    const a = vectorFromArray(['cut off', ...texts], type).slice(1);
    return (await chunksOf(format, new Table({ a, b: a }))).slice(1).join('');
  };
  const rows = await rowsOf(new Utf8());
  expect(rows).toBe(await rowsOf(new LargeUtf8()));
  if (format === 'json') expect(JSON.parse(`{"rows":[${rows}`).rows).toEqual(texts.map((a) => ({ a, b: a })));
  else expect(rows).toContain(`\r\n'=a,'=a\r\na=,a=\r\n' =,' =\r\n`);
});

it.each(['json', 'csv'] as const)('converts only the strings that need it for %s', async (format) => {
  const a = vectorFromArray([...Array(2000).fill('GET /orders'), 'a "b"'], new Utf8());
  using added = jest.spyOn(TextChunk.prototype, 'add');
  await chunksOf(format, new Table({ a }));
  expect(added.mock.calls.filter(([text]) => /GET|b/.test(text))).toHaveLength(1);
});

it.each([
  [
    'json',
    '\n{"a":-5,"b":"1969-12-31T23:59:55"},\n{"a":null,"b":null},\n{"a":-99999999999,"b":"-001199-02-15T14:13:21"}',
  ],
  ['csv', "-5,1969-12-31T23:59:55\r\n,\r\n-99999999999,'-001199-02-15T14:13:21\r\n"],
] as const)('writes integers and times in %s without making strings of them', async (format, expected) => {
  const values = { length: 3, data: BigInt64Array.of(-5n, 0n, -99_999_999_999n), nullBitmap: Uint8Array.of(0b101) };
  const a = makeVector(makeData({ type: new Int64(), ...values }));
  const b = makeVector(makeData({ type: new TimestampSecond(), ...values }));
  using added = jest.spyOn(TextChunk.prototype, 'add');
  expect(String((await chunksOf(format, new Table({ a, b })))[1])).toBe(expected);
  expect(added.mock.calls.filter(([text]) => text.includes('5') && !text.startsWith("'"))).toEqual([]);
});

it('numbers repeated names', async () => {
  const schema = new Schema(['a', 'a_1', 'a', 'a', 'a_1'].map((name) => new Field(name, new Int8())));
  const { columns } = JSON.parse((await chunksOf('json', { schema, batches: [] })).join(''));
  expect(columns.map(({ name }: Field) => name)).toEqual(['a', 'a_1', 'a_2', 'a_3', 'a_1_1']);
});
