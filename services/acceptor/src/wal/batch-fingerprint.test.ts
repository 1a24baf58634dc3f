import { describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import {
  Binary,
  Bool,
  Data,
  type DataType,
  Decimal,
  Field,
  FixedSizeBinary,
  FixedSizeList,
  Float64,
  Int32,
  Int64,
  List,
  Map_,
  type RecordBatch,
  Schema,
  Struct,
  TimestampMicrosecond,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { batchFingerprint } from './batch-fingerprint.ts';

function one(type: DataType, values: readonly unknown[]): RecordBatch {
  const vector = vectorFromArray([...values], type);
  return recordBatchOf(new Schema([new Field('c', type, true)]), [vector.data[0]!], values.length);
}

const words = (value: number) => Uint32Array.of(value, 0, 0, 0);
const element = (type: DataType) => new Field('element', type, true);
const struct = new Struct([new Field('a', new Utf8(), true), new Field('b', new Int32(), true)]);
const map = new Map_(
  new Field('entries', new Struct([new Field('key', new Utf8()), new Field('value', new Int32())])) as never,
);

describe('batchFingerprint', () => {
  it.each<[string, DataType, unknown[], unknown]>([
    ['booleans', new Bool(), [true, null, false, true], false],
    ['integers', new Int32(), [1, null, 3, 4], 5],
    ['long integers', new Int64(), [1n, null, 3n, 4n], 5n],
    ['doubles', new Float64(), [1.5, null, Number.NaN, 4], 5],
    ['decimals', new Decimal(2, 20, 128), [words(1), null, words(3), words(4)], words(5)],
    ['timestamps', new TimestampMicrosecond(), [1, null, 3, 4], 5],
    ['texts', new Utf8(), ['a', null, '', 'bc'], 'b'],
    ['bytes', new Binary(), [Buffer.from('a'), null, Buffer.from(''), Buffer.from('bc')], Buffer.from('b')],
    [
      'fixed bytes',
      new FixedSizeBinary(2),
      [Buffer.from('ab'), null, Buffer.from('cd'), Buffer.from('ef')],
      Buffer.from('xy'),
    ],
    ['structs', struct, [{ a: 'x', b: 1 }, null, { a: null, b: 2 }, { a: 'y', b: null }], { a: 'y', b: 3 }],
    ['lists', new List(element(new Utf8())), [['a', 'b'], null, [], ['c', null]], ['c']],
    ['fixed lists', new FixedSizeList(2, element(new Int32())), [[1, 2], null, [3, null], [5, 6]], [5, 7]],
    ['maps', map, [new Map([['a', 1]]), null, new Map(), new Map([['b', 2]])], new Map([['b', 3]])],
  ])('tells %s apart by their values, not by where they lie', (_name, type, values, other) => {
    const expected = batchFingerprint(one(type, values));
    expect(batchFingerprint(one(type, values))).toBe(expected);
    const longer = one(type, [other, other, other, ...values, other]);
    expect(batchFingerprint(longer.slice(3, 3 + values.length) as RecordBatch)).toBe(expected);
    for (const [i, value] of values.entries()) {
      for (const changed of [other, null]) {
        if (changed === value) continue;
        const all = values.with(i, changed);
        expect([i, changed, batchFingerprint(one(type, all)) === expected]).toEqual([i, changed, false]);
      }
    }
  });

  it('ignores what stands under nulls', () => {
    const rows = (under: number) => {
      const data = new Data(new Int32(), 0, 3, 1, [
        undefined,
        Int32Array.of(1, under, 3),
        Uint8Array.of(0b101),
      ] as never);
      return recordBatchOf(new Schema([new Field('c', new Int32(), true)]), [data], 3);
    };
    expect(batchFingerprint(rows(7))).toBe(batchFingerprint(rows(8)));
  });

  it('tells apart texts that are cut elsewhere, columns in another order, and numbers of rows', () => {
    const distinct = [
      one(new Utf8(), ['ab', 'c']),
      one(new Utf8(), ['a', 'bc']),
      one(new Utf8(), ['abc', '']),
      one(new Utf8(), ['abc']),
      one(new Utf8(), [null, null]),
      one(new Utf8(), [null]),
    ];
    expect(new Set(distinct.map(batchFingerprint)).size).toBe(distinct.length);
  });
});
