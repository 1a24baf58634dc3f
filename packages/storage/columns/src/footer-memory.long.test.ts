import v8 from 'node:v8';
import vm from 'node:vm';
import { expect, it } from '@jest/globals';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { type DataType, Int64, Utf8 } from 'apache-arrow';
import { openRowGroups, type RowGroup } from './index.ts';

it('keeps little of a footer, because queries keep those of tens of thousands of files', async () => {
  const names = Array.from({ length: 100 }, (_, i) => `resource.attribute.${i}`);
  const column = (i: number): [DataType, unknown[]] => (i % 2 ? [new Utf8(), ['text']] : [new Int64(), [1n]]);
  const { bytes } = encode([batchOf(Object.fromEntries(names.map((name, i) => [name, column(i)])))])[0]!;
  const file = { size: bytes.length, read: async (start: number, end: number) => bytes.slice(start, end) };
  const cache = new Cache({ bytesMax: 0 });
  const kept: (readonly RowGroup[])[] = [];
  const open = async (count: number) => {
    for (let i = 0; i < count; i++) kept.push(await openRowGroups(file, { cache, key: `file ${kept.length}` }));
  };
  v8.setFlagsFromString('--expose-gc');
  const collectGarbage = vm.runInNewContext('gc') as () => void;
  const used = () => {
    for (let i = 0; i < 2; i++) collectGarbage();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  await open(20);
  const before = used();
  await open(200);
  expect((used() - before) / 200).toBeLessThan(40 << 10);
  expect(kept).toHaveLength(220);
});
