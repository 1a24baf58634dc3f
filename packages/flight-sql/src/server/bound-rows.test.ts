import { describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import {
  Data,
  Dictionary,
  Field,
  FixedSizeList,
  Int8,
  Int32,
  List,
  Null,
  Schema,
  Struct,
  Utf8,
  Utf8View,
  vectorFromArray,
} from 'apache-arrow';
import { boundRows } from './bound-rows.ts';

const limits = { rowsMax: Number.POSITIVE_INFINITY, bytesMax: 2 ** 20 };

async function bind(data: Data) {
  const schema = new Schema([new Field('a', data.type, true)]);
  const batch = recordBatchOf(schema, [data], data.length);
  return boundRows(
    (async function* () {
      yield { schema, batch };
    })(),
    limits,
  );
}

/** Each row refers to the same value. */
const repeated = (entries: { data: readonly Data[] } & Pick<Data, 'type'>, rows: number) =>
  new Data(
    new Dictionary(entries.type, new Int8()),
    0,
    rows,
    0,
    [undefined, new Int8Array(rows)] as never,
    [],
    entries as never,
  );

const text = vectorFromArray(['x'.repeat(2000)], new Utf8());
const numbers = vectorFromArray([Array(1000).fill(1)], new List(new Field('item', new Int32(), true)));
const views = (rows: number) => {
  const words = Int32Array.from({ length: rows * 4 }, (_, i) => (i % 4 === 0 ? 2000 : 0));
  const buffers = [undefined, new Uint8Array(words.buffer)] as never;
  return new Data(new Utf8View(), 0, rows, 0, buffers, [], undefined, [new Uint8Array(2000)]);
};
const inList = (data: Data) =>
  new Data(new FixedSizeList(data.length, new Field('item', data.type, true)), 0, 1, 0, [] as never, [data]);
const inStruct = (data: Data) =>
  new Data(new Struct([new Field('f', data.type, true)]), 0, data.length, 0, [] as never, [data]);

describe('small messages that stand for large parameters', () => {
  it.each<[string, (rows: number) => Data]>([
    ['a dictionary', (rows) => repeated(text, rows)],
    ['a dictionary of lists', (rows) => repeated(numbers, rows)],
    ['a dictionary in a list', (rows) => inList(repeated(text, rows))],
    ['a dictionary in a struct', (rows) => inStruct(repeated(text, rows))],
    ['views that share bytes', views],
    ['nulls', (rows) => new Data(new Null(), 0, rows * 500, rows * 500)],
  ])('are rejected: %s', async (_name, columnOf) => {
    await expect(bind(columnOf(10))).resolves.toHaveLength(1);
    await expect(bind(columnOf(1000))).rejects.toThrow('at most 1048576 bytes of parameters can be bound at once');
  });
});
