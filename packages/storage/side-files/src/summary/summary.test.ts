import { describe, expect, it } from '@jest/globals';
import type { Column } from '@signaldb/columns';
import { ParquetError } from '@signaldb/parquet/thread';
import { Cache } from '@signaldb/runtime/cache';
import { mergeSummaries, openSummary, writeSummary } from './index.ts';
import { encodePart, Part, type StoredValue } from './part.ts';

function valuesIn({ codes, values }: Column): StoredValue[] {
  return Array.from(codes, (code) => {
    if (code === 0) return undefined;
    if (values.kind === 'text') return values.bytes.toString('utf8', values.starts[code], values.ends[code]);
    if (values.kind === 'bool') return code === 2;
    return values.kind === 'long' ? values.longs[code] : values.doubles[code];
  });
}

describe('a part', () => {
  it.each([0, 255, 256, 2 ** 16, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1])('keeps numbers up to %d', (max) => {
    for (const length of [0, 3, 5000]) {
      const numbers = Float64Array.from({ length }, (_, i) => Math.max(0, max - ((i * i * 7919) % 1009)));
      const part = new Part(encodePart({ before: numbers, numbers }));
      expect(part.numbers('numbers').join()).toBe(numbers.join());
    }
  });

  it.each<[StoredValue[]]>([
    [['a', undefined, '', 'é😀', 'a', '"\0']],
    [['[a, b]', undefined, '', 'é😀', ',']],
    [[1n, -(2n ** 63n), undefined]],
    [[0, -0, Number.NaN, Number.NEGATIVE_INFINITY, 0.1]],
    [[true, undefined, false]],
    [[undefined]],
  ])('keeps the column %p', (values) => {
    expect(valuesIn(new Part(encodePart({ values })).column('values')!)).toEqual(values);
  });
});

describe('a summary', () => {
  const block = (n: number) => ({
    firstRowGroup: n,
    rowGroups: 1,
    info: `block ${n}`,
    parts: { a: { numbers: Uint8Array.of(n) }, b: { numbers: Uint8Array.of(10 + n) } },
  });
  const file = writeSummary([block(0), block(1)]);

  async function readAll(bytes: Uint8Array, onRead = () => {}) {
    const read = async (start: number, end: number) => {
      onRead();
      return bytes.subarray(start, end);
    };
    const place = { cache: new Cache({ bytesMax: 1 << 20 }), key: 'file' };
    const summary = await openSummary<string>(read, place, () => found.push('reported'));
    const found: string[] = summary.blocks.map(({ firstRowGroup, info }) => `${firstRowGroup}: ${info}`);
    for (const name of ['a', 'b', 'a'])
      found.push(`${(await summary.read(name, summary.blocks))?.map((part) => part.numbers('numbers'))}`);
    return found;
  }

  it('has the newer version if a file that is merged has it', async () => {
    const newer = writeSummary([], 2);
    const merge = (...all: Uint8Array[]) => mergeSummaries(all.map((bytes) => ({ bytes, firstRowGroup: 0 })));
    expect([merge(file, file)[4], merge(file, newer)[4]]).toEqual([1, 2]);
    expect(await readAll(merge(file, newer), () => {})).toEqual(await readAll(file, () => {}));
  });

  it('is merged, and read with one request for the directory and one for each name', async () => {
    let reads = 0;
    const merged = mergeSummaries([0, 5].map((firstRowGroup) => ({ bytes: file, firstRowGroup })));
    expect(await readAll(merged, () => reads++)).toEqual([
      ...['0: block 0', '1: block 1', '5: block 0', '6: block 1'],
      ...['0,1,0,1', '10,11,10,11', '0,1,0,1'],
    ]);
    expect(reads).toBe(3);
  });

  it('decodes a part once for queries that fetch it at the same time', async () => {
    const place = { cache: new Cache({ bytesMax: 1 << 20 }), key: 'file' };
    const summary = await openSummary(async (start, end) => file.subarray(start, end), place);
    const [a, b] = await Promise.all([summary.read('a', summary.blocks), summary.read('a', summary.blocks)]);
    expect(a![0]).toBe(b![0]);
  });

  it('notices any damaged or missing byte', async () => {
    for (let at = 0; at < file.length; at += 3) {
      for (const bytes of [file.with(at, file[at]! ^ 1), file.subarray(0, at)]) {
        const found = await readAll(bytes).catch((error) => error instanceof ParquetError && ['undefined', 'reported']);
        expect(found).toEqual(expect.arrayContaining(['undefined', 'reported']));
        expect(() => mergeSummaries([{ bytes, firstRowGroup: 0 }])).toThrow(ParquetError);
      }
    }
  });
});
