import { describe, expect, it } from '@jest/globals';
import { decodeIpcStream, encodeIpcStream, recordBatchOf } from '@signaldb/flight';
import {
  Bool,
  type DataType,
  Decimal,
  Dictionary,
  Field,
  FixedSizeBinary,
  FixedSizeList,
  Int8,
  Int64,
  IntervalMonthDayNano,
  LargeUtf8,
  List,
  Map_,
  Null,
  Schema,
  Struct,
  TimestampMicrosecond,
  Utf8,
  Vector,
} from 'apache-arrow';
import { nullsOf } from './null-column.ts';

const field = (type: DataType) => new Field('f', type, true);
const entries = new Field('entries', new Struct([new Field('key', new Utf8(), false), field(new Int8())]), false);

describe('nullsOf', () => {
  it.each<DataType>([
    new Null(),
    new Int64(),
    new Bool(),
    new Decimal(2, 20, 128),
    new TimestampMicrosecond(),
    new IntervalMonthDayNano(),
    new FixedSizeBinary(16),
    new Utf8(),
    new LargeUtf8(),
    new Dictionary(new Utf8(), new Int8()),
    new Struct([field(new Utf8())]),
    new FixedSizeList(3, field(new Int8())),
    new List(field(new List(field(new Int64())))),
    new Map_(entries as never),
  ])('creates valid columns of %s', (type) => {
    const schema = new Schema([field(type)]);
    const batch = recordBatchOf(schema, [nullsOf(type, 9)], 9);
    const [decoded] = decodeIpcStream(Buffer.concat(encodeIpcStream({ schema, batches: [batch] }))).batches;
    expect([...new Vector([decoded!.data.children[0]!])]).toEqual(Array(9).fill(null));
  });
});
