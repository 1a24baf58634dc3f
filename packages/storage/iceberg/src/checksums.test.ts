import { expect, it } from '@jest/globals';
import { readAvroFile, writeAvroFile } from './avro/avro-file.ts';
import { hasWrongChecksum, withChecksum } from './metadata/json-checksum.ts';

const flipped = (bytes: Uint8Array, at: number) => Buffer.from(bytes.with(at, bytes[at]! ^ (1 << (at % 8))));

it('an Avro file with a changed byte or without its end is rejected', async () => {
  const records = [...Array(150).keys()];
  const file = await writeAvroFile({ schema: 'int', metadata: { content: 'data' }, records });
  expect((await readAvroFile(file)).records).toEqual(records);
  const damaged = [...file.keys()].flatMap((at) => [flipped(file, at), file.subarray(0, at)]);
  const results = await Promise.allSettled(damaged.map((bytes) => readAvroFile(bytes)));
  expect(results.filter(({ status }) => status === 'fulfilled')).toEqual([]);
});

it('JSON with a checksum is the same JSON, and a changed byte shows', () => {
  const json = '{"name":"größe","id":12}';
  const file = Buffer.from(withChecksum(json));
  expect(JSON.parse(String(file))).toEqual(JSON.parse(json));
  expect([json, String(file)].map(hasWrongChecksum)).toEqual([false, false]);
  for (const at of Buffer.from(json).keys()) expect(hasWrongChecksum(String(flipped(file, at)))).toBe(true);
});
