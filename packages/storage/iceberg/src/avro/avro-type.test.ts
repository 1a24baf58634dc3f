import { inflateRawSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { ByteSink } from '@signaldb/codecs';
import { golden } from '../testing/golden.ts';
import { AvroCursor } from './avro-cursor.ts';
import { AvroError } from './avro-error.ts';
import { readAvroFile } from './avro-file.ts';
import { avroType } from './avro-type.ts';

function encode(schema: unknown, ...values: readonly unknown[]): Buffer {
  const sink = new ByteSink();
  for (const value of values) avroType(schema).write(sink, value);
  return Buffer.from(sink.written);
}

const headerType = { type: 'map', values: 'bytes' };
const record = (...fields: [name: string, type: unknown][]) => ({
  type: 'record',
  name: 'r',
  fields: fields.map(([name, type]) => ({ name, type })),
});
const suit = { type: 'enum', name: 'suit', symbols: ['hearts', 'spades'] };
const pair = { type: 'fixed', name: 'pair', size: 2 };

it.each(['manifest-list', 'manifest-0', 'manifest-1', 'manifest-2'])(
  'writes the records of %s with the bytes that PyIceberg wrote',
  async (name) => {
    const file = Buffer.from(golden(`${name}.avro`));
    const { schema, metadata, records } = await readAvroFile(file);
    const cursor = new AvroCursor(file, 4);
    avroType(headerType).read(cursor);
    const blocks: Buffer[] = [];
    for (cursor.skip(16); cursor.remaining > 0; cursor.skip(16)) {
      cursor.size();
      const block = cursor.take(cursor.size());
      blocks.push(String(metadata.get('avro.codec')) === 'deflate' ? inflateRawSync(block) : block);
    }
    expect(records.length).toBeGreaterThan(0);
    expect(encode(schema, ...records)).toEqual(Buffer.concat(blocks));
  },
);

it.each([
  ['boolean', true, '01'],
  ['int', -(2 ** 31), 'ffffffff0f'],
  ['float', -0, '00000080'],
  ['double', 1.5, '000000000000f83f'],
  ['string', 'ä', '04c3a4'],
  [suit, 'spades', '02'],
  [pair, Buffer.of(1, 2), '0102'],
  [['null', 'int'], null, '00'],
  [['int', 'null'], null, '02'],
  [['int', 'null'], 0, '0000'],
  [{ type: 'array', items: 'long' }, [3, 27], '04063600'],
  [{ type: 'array', items: 'long' }, [], '00'],
  [{ type: 'map', values: 'int' }, new Map([['a', 1]]), '0202610200'],
  [record(['next', ['null', 'r']]), { next: { next: null } }, '0200'],
])('reads and writes %j: %p', (schema, value, hex) => {
  expect(encode(schema, value).toString('hex')).toBe(hex);
  expect(avroType(schema).read(new AvroCursor(Buffer.from(hex, 'hex')))).toEqual(value);
});

it.each([
  ['int', 2 ** 31],
  ['int', 1.5],
  ['long', undefined],
  ['long', Number.NaN],
  ['long', 2n ** 63n],
  ['double', 1n],
  ['boolean', 1],
  ['string', 1],
  ['bytes', 'a'],
  [suit, 'clubs'],
  [pair, Buffer.of(1)],
  [['null', 'int', 'long'], 1],
  [record(['a', 'int'], ['a', 'int']), { a: 1 }],
])('rejects a value that does not fit %j: %p', (schema, value) => {
  expect(() => encode(schema, value)).toThrow(AvroError);
});

it('reads a file without compression', async () => {
  const sync = Buffer.alloc(16);
  const header = encode(headerType, new Map([['avro.schema', Buffer.from('"int"')]]));
  const file = Buffer.concat([Buffer.from('Obj\x01'), header, sync, encode('int', 2, 2, 5, -7), sync]);
  expect((await readAvroFile(file)).records).toEqual([5, -7]);
});

it.each(['bytes', pair])('reads a value of %j that keeps no other bytes in memory', (schema) => {
  const value = avroType(schema).read(new AvroCursor(encode(schema, Uint8Array.of(1, 2)), 0)) as Uint8Array;
  expect([...value, value.buffer.byteLength]).toEqual([1, 2, 2]);
});
