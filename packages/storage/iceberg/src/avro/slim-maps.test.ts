import { describe, expect, it } from '@jest/globals';
import { ByteSink } from '@signaldb/codecs';
import { AvroCursor } from './avro-cursor.ts';
import { AvroError } from './avro-error.ts';
import { avroType } from './avro-type.ts';
import { SlimMaps } from './slim-maps.ts';

const keys = [0, 1, 63, 64, 65, 9000, 2_147_483_546];
const kept = [1, 64, 9000];

describe.each([
  ['long', (i: number) => (i === 5 ? 2n ** 62n : 100 ** i)],
  ['bytes', (i: number) => Buffer.alloc(70 * Math.abs(i - 1), 200 + i)],
] as const)('a slim map of %s', (type, valueAt) => {
  const fields = [
    { name: 'key', type: 'int' },
    { name: 'value', type },
  ];
  const schema = { type: 'array', logicalType: 'map', items: { type: 'record', name: 'pair', fields } };
  const whole = new Map(keys.map((key, i) => [key, valueAt(i)]));
  const sink = new ByteSink();
  avroType(schema).write(sink, whole);
  const bytes = Buffer.from(sink.written);
  const slim = avroType(schema, { names: new Map(), slim: new SlimMaps([...kept, 7]) });

  it('has the chosen keys, also after the shared buffer has grown', () => {
    for (const map of Array.from({ length: 30 }, () => slim.read(new AvroCursor(bytes)) as typeof whole)) {
      expect([...map]).toEqual(kept.map((key) => [key, whole.get(key)]));
      expect([map.get(9000), map.has(1), map.has(7), map.has(63)]).toEqual([whole.get(9000), true, false, false]);
    }
  });

  it('is rejected if it is cut at any byte', () => {
    for (let end = 0; end < bytes.length; end++)
      expect(() => slim.read(new AvroCursor(bytes.subarray(0, end)))).toThrow(AvroError);
  });
});
