import { describe, expect, it } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Int64, Utf8 } from 'apache-arrow';
import { ColumnCache, openRowGroups, rowGroupOfBatch } from './index.ts';

describe('the cache', () => {
  const randomFrom = (seed: number) => () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  const bytes = 10;
  const use = (cache: ColumnCache, key: string) => cache.derived(key, () => ({ value: key, bytes }));

  it('keeps most of what is used again and again, however much is read once', () => {
    const cache = new ColumnCache({ bytesMax: 100 * bytes, random: randomFrom(1) });
    let misses = 0;
    for (let i = 0; i < 10_000; i++) {
      use(cache, `once ${i}`);
      const before = cache.misses;
      use(cache, `again ${i % 10}`);
      misses += cache.misses - before;
    }
    expect(cache.bytes).toBe(100 * bytes);
    expect(misses).toBeLessThan(500);
  });

  it('keeps a part of what is read in turn if not all of it fits', () => {
    const cache = new ColumnCache({ bytesMax: 100 * bytes, random: randomFrom(2) });
    for (let i = 0; i < 120 * 100; i++) use(cache, `${i % 120}`);
    expect(cache.hits / (cache.hits + cache.misses)).toBeGreaterThan(0.5);
  });

  it('counts an entry once that is added a second time', () => {
    const cache = new ColumnCache({ bytesMax: 100 });
    const add = () => cache.add('a', (charge) => charge(40));
    add();
    add();
    expect([cache.bytes, cache.hits, cache.misses]).toEqual([40, 0, 0]);
  });

  it('counts what a value takes later, and forgets what went', () => {
    const cache = new ColumnCache({ bytesMax: 100 });
    let grow = (_: number): void => {};
    cache.add('a', (charge) => {
      grow = charge;
    });
    grow(60);
    expect(cache.bytes).toBe(60);
    grow(60);
    expect(cache.bytes).toBe(0);
    grow(60);
    expect(cache.bytes).toBe(0);
  });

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
    const cache = new ColumnCache({ bytesMax: 200_000, random: () => 0.99 * (picks++ % 2) }); // compares the ends of its list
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
    cache.derived('large', () => ({ value: 0, bytes: 190_000 }));
    expect(first.get('time')!.isIdentity).toBe(true);
    expect(first.get('time')!.codes[4999]).toBe(5000);
    expect(cache.bytes).toBeLessThanOrEqual(200_000);
    await group!.read(['id']);
    expect(reads).toBe(3);
  });

  it('counts text that it keeps in the memory of a batch', async () => {
    const cache = new ColumnCache({ bytesMax: 1_000_000 });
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
    const [group] = await openRowGroups(file, { cache: new ColumnCache({ bytesMax: 1000 }), key: 'file' });
    isOpen = true;
    const controller = new AbortController();
    const reading = group!.read(['id'], controller.signal);
    controller.abort(new Error('enough'));
    await expect(reading).rejects.toThrow('enough');
  });
});
