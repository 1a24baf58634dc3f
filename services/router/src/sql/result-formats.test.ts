import { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { Field, Int8, List, Schema, Struct, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { formats } from './result-formats.ts';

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

it('numbers repeated names', async () => {
  const schema = new Schema(['a', 'a_1', 'a', 'a', 'a_1'].map((name) => new Field(name, new Int8())));
  const { columns } = JSON.parse((await chunksOf('json', { schema, batches: [] })).join(''));
  expect(columns.map(({ name }: Field) => name)).toEqual(['a', 'a_1', 'a_2', 'a_3', 'a_1_1']);
});
