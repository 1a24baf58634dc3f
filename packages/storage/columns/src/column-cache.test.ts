import { describe, expect, it } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { Int64, Utf8 } from 'apache-arrow';
import { openRowGroups, rowGroupOfBatch } from './index.ts';

describe('the cache', () => {
  it('counts columns as they are decoded, and those that went can still be read', async () => {
    const rows = Array.from({ length: 5000 }, (_, i) => i);
    const batch = batchOf({
      id: [new Utf8(), rows.map((i) => `id ${i}`)],
      time: [new Int64(), rows.map((i) => BigInt(i) * 1_000_003n)],
    });
    const { bytes } = encode([batch])[0]!;
    let reads = 0;
    const file = {
      size: bytes.length,
      read: (start: number, end: number) => {
        reads++;
        return bytesReader(bytes).read(start, end);
      },
    };
    let picks = 0;
    const cache = new Cache({ bytesMax: 200_000, random: () => 0.99 * (picks++ % 2) }); // compares the ends of its list
    const [group] = await openRowGroups(file, { cache, key: 'file' });
    expect(reads).toBe(1);
    const [first, second] = await Promise.all([group!.read(['id', 'time', 'none']), group!.read(['time', 'id'])]);
    expect(reads).toBe(2); // chunks that lie together are read in one go, and once
    expect([...first.keys()]).toEqual(['id', 'time']);
    expect(second.get('id')).toBe(first.get('id'));
    const before = cache.bytes;
    expect(first.get('time')!.values.count).toBe(5000);
    expect(cache.bytes).toBeGreaterThan(before);
    const { values } = first.get('id')!;
    if (values.kind !== 'text') throw new Error(values.kind);
    expect(values.bytes.toString('utf8', values.starts[4711], values.ends[4711])).toBe('id 4710');
    cache.set('large', 0, 190_000);
    expect(first.get('time')!.isIdentity).toBe(true);
    expect(first.get('time')!.codes[4999]).toBe(5000);
    expect(cache.bytes).toBeLessThanOrEqual(200_000);
    await group!.read(['id']);
    expect(reads).toBe(3);
  });

  it('counts text that it keeps in the memory of a batch', async () => {
    const cache = new Cache({ bytesMax: 1_000_000 });
    const batch = batchOf({ id: [new Utf8(), Array.from({ length: 100 }, (_, i) => String(i).padStart(1000))] });
    await rowGroupOfBatch(batch, { cache, key: 'batch' }).read(['id']);
    expect(cache.bytes).toBeGreaterThan(100_000);
    expect(cache.bytes).toBeLessThan(110_000);
  });

  it('stops waiting when a signal says so', async () => {
    const { bytes } = encode([batchOf({ id: [new Utf8(), ['x']] })])[0]!;
    let isOpen = false;
    const file = {
      size: bytes.length,
      read: (start: number, end: number) =>
        isOpen ? new Promise<Uint8Array>(() => {}) : bytesReader(bytes).read(start, end),
    };
    const [group] = await openRowGroups(file, { cache: new Cache({ bytesMax: 1000 }), key: 'file' });
    isOpen = true;
    const controller = new AbortController();
    const reading = group!.read(['id'], controller.signal);
    controller.abort(new Error('enough'));
    await expect(reading).rejects.toThrow('enough');
  });
});
