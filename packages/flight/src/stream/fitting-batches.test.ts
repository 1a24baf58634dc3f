import { expect, it } from '@jest/globals';
import {
  Bool,
  type DataType,
  Dictionary,
  Field,
  FixedSizeList,
  Int32,
  List,
  Map_,
  type RecordBatch,
  Struct,
  Table,
  Utf8,
  Utf8View,
  vectorFromArray,
} from 'apache-arrow';
import { FlightDataDecoder } from './decode.ts';
import { FlightDataEncoder } from './encode.ts';
import { fittingBatches } from './fitting-batches.ts';

const bytesMax = 4000;
/** The part of a message that doesn't depend on the columns. */
const frameBytes = 256;
const rows = Array.from({ length: 300 }, (_, i) => i);
/** Nearly all bytes are in a few rows at the end. */
const textAt = (i: number) => (i % 7 === 0 ? null : String(i).repeat(i > 280 ? 500 : 1));
const item = (type: DataType) => new Field('item', type, true);
const entries = new Struct([new Field('key', new Utf8(), false), new Field('value', new Utf8(), true)]);

const batchOf = (type: DataType, values: unknown[]) =>
  new Table({ c: vectorFromArray(values, type) }).batches[0] as RecordBatch;

it.each<[string, DataType, (i: number) => unknown]>([
  ['texts', new Utf8(), textAt],
  ['lists', new List(item(new Utf8())), (i) => (i % 5 === 0 ? null : [textAt(i), 'x'])],
  ['lists of booleans', new List(item(new Bool())), (i) => rows.slice(i % 9).map((n) => n % 3 === 0)],
  ['fixed-size lists', new FixedSizeList(2, item(new Utf8())), (i) => [textAt(i), 'x']],
  ['structs', new Struct([item(new List(item(new Utf8())))]), (i) => ({ item: [textAt(i)] })],
  ['maps', new Map_(new Field('entries', entries, false) as never), (i) => new Map([['k', textAt(i)]])],
  ['lists of a dictionary', new List(item(new Dictionary(new Utf8(), new Int32()))), (i) => Array(9).fill(`${i % 3}`)],
])('%s arrive whole, in messages that fit', (_name, type, valueAt) => {
  const batch = batchOf(type, rows.map(valueAt));
  const [encoder, decoder] = [new FlightDataEncoder(), new FlightDataDecoder()];
  const pieces = fittingBatches(batch, bytesMax);
  const messages = pieces.flatMap((piece) => encoder.encode({ batch: piece })).map((parts) => Buffer.concat(parts));
  expect(pieces.length).toBeGreaterThan(2);
  expect(Math.max(...messages.map(({ length }) => length))).toBeLessThanOrEqual(bytesMax + frameBytes);
  const arrived = messages.flatMap((message) => decoder.decode(message)).flatMap((message) => message?.batch ?? []);
  expect(JSON.stringify(arrived.flatMap((piece) => piece.toArray()))).toBe(JSON.stringify(batch.toArray()));
});

it('a row that is too large gets a message of its own', () => {
  const pieces = fittingBatches(batchOf(new Utf8(), ['a', 'b'.repeat(9000), 'c']), bytesMax);
  expect(pieces.map(({ numRows }) => numRows)).toEqual([1, 1, 1]);
});

it.each<[string, RecordBatch]>([
  ['a batch that fits', batchOf(new Utf8(), ['a', 'b'])],
  ['views, which share their bytes', batchOf(new Utf8View(), rows.map(textAt))],
])('%s stays as it is', (_name, batch) => {
  const [first, ...others] = fittingBatches(batch, bytesMax);
  expect([first === batch, others.length]).toEqual([true, 0]);
});
