import { describe, expect, it } from '@jest/globals';
import { bytesReader, columnsOfIceberg, concatFiles, ParquetError, readConcatPart } from '@signaldb/parquet';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { Field, Float64, Int64, List, Utf8 } from 'apache-arrow';
import { openRowGroups } from './index.ts';
import { plain, toRecordBatch } from './testing/plain-rows.ts';

const rows = Array.from({ length: 20_000 }, (_, i) => i);
const values = {
  id: rows.map((i) => `id ${i * 7919}`),
  service: rows.map((i) => `service ${Math.floor(i / 13) % 17}`),
  time: rows.map((i) => BigInt(i) * 1_000_003n),
  sparse: rows.map((i) => (i % 3 === 0 ? i / 7 : null)),
  tags: rows.map((i) => (i % 4 === 0 ? null : Array.from({ length: i % 4 }, (_, k) => `tag ${i} ${k}`))),
};
const names = Object.keys(values) as (keyof typeof values)[];
const file = encode(
  [
    batchOf({
      id: [new Utf8(), values.id],
      service: [new Utf8(), values.service],
      time: [new Int64(), values.time],
      sparse: [new Float64(), values.sparse],
      tags: [new List(new Field('element', new Utf8(), true)), values.tags],
    }),
  ],
  { rowGroupRowsMax: 10_000 },
)[0]!.bytes;

/** Opens a file and notes what is read of it. */
async function openCounted(bytes: Uint8Array, gapBytesMax = 0) {
  const reads: number[] = [];
  const reader = {
    size: bytes.length,
    read: (start: number, end: number) => {
      reads.push(end - start);
      return bytesReader(bytes).read(start, end);
    },
  };
  const cache = new Cache({ bytesMax: 1 << 30 });
  const groups = await openRowGroups(reader, { cache, key: 'file', gapBytesMax });
  return { groups, reads, cache };
}

async function rowsIn(group: Awaited<ReturnType<typeof openRowGroups>>[number], from: number, to: number) {
  const batch = toRecordBatch(await group.readRows(names, from, to), to - from);
  return Array.from({ length: to - from }, (_, row) => names.map((name) => plain(batch.getChild(name)!.get(row))));
}
const expected = (from: number, to: number) =>
  rows.slice(from, to).map((row) => names.map((name) => plain(values[name][row])));

describe('some rows of a row group', () => {
  it.each([
    [0, 1],
    [0, 0],
    [4090, 4100],
    [4096, 8192],
    [8191, 10_000],
    [9999, 10_000],
    [0, 10_000],
  ])('from %i to %i are what they are in the whole', async (from, to) => {
    const { groups } = await openCounted(file);
    expect(await rowsIn(groups[1]!, from, to)).toEqual(expected(10_000 + from, 10_000 + to));
  });

  it('can be decoded page by page into one buffer, if they are text without a dictionary', async () => {
    const { groups } = await openCounted(file);
    const memory = Buffer.alloc(1 << 17);
    const pages = (await groups[1]!.readPages!('id', 4000, [97, 5000]))!;
    expect(pages.map(({ from, to }) => `${from}-${to}`)).toEqual(['4096-8192', '8192-10000']);
    for (const { from, to, decode } of pages) {
      const batch = toRecordBatch(new Map([['id', decode(() => memory)]]), to - from);
      expect(batch.getChild('id')!.toArray()).toEqual(values.id.slice(10_000 + from, 10_000 + to));
      expect(memory.includes(values.id[10_000 + from]!)).toBe(true);
    }
    const apart = (await groups[1]!.readPages!('id', 0, [4095, 8192]))!;
    expect(apart.map(({ from, to }) => `${from}-${to}`)).toEqual(['0-4096', '8192-10000']);
    for (const path of ['service', 'time', 'tags', 'absent'])
      expect(await groups[1]!.readPages!(path, 0, [0, 9999])).toBeUndefined();
  });

  it('cost few and small reads', async () => {
    const { groups, reads, cache } = await openCounted(file);
    expect(reads).toHaveLength(1);
    await groups[0]!.readRows(names, 5000, 5010);
    // The offset indexes, which lie together; a page of each column. The column `service` is too small to be divided.
    expect(reads).toHaveLength(2 + names.length);
    expect(reads.slice(2).reduce((sum, size) => sum + size, 0)).toBeLessThan(file.length / 3);
    const whole = await openCounted(file);
    for (const column of (await whole.groups[0]!.read(names)).values()) expect(column.codes).toBeDefined();
    expect(cache.bytes).toBeLessThan(whole.cache.bytes / 2);
    reads.length = 0;
    await groups[0]!.readRows(names, 5020, 5030);
    expect(reads).toHaveLength(0); // They are in the same pages.
    await groups[0]!.readRows(names, 100, 110);
    expect(reads).toHaveLength(names.length - 1);
    const near = await openCounted(file, 1 << 20);
    await near.groups[0]!.readRows(names, 5000, 5010);
    expect(near.reads).toHaveLength(4);
  });

  it('come from the cache if it has their columns', async () => {
    const { groups, reads } = await openCounted(file);
    for (const column of (await groups[0]!.read(names)).values()) column.codes;
    reads.length = 0;
    expect(await rowsIn(groups[0]!, 5000, 5010)).toEqual(expected(5000, 5010));
    expect(reads).toEqual([]);
  });

  it('are found in a file that was put together', async () => {
    const fields = [
      { id: 1, name: 'id', required: false, type: 'string' },
      { id: 2, name: 'service', required: false, type: 'string' },
      { id: 3, name: 'time', required: false, type: 'long' },
      { id: 4, name: 'sparse', required: false, type: 'double' },
      {
        id: 5,
        name: 'tags',
        required: false,
        type: { type: 'list' as const, 'element-id': 6, 'element-required': false, element: 'string' },
      },
      { id: 7, name: 'new', required: false, type: 'long' },
    ] as const;
    const part = await readConcatPart(bytesReader(file));
    const { pages: _, ...withoutPages } = part;
    const whole = concatFiles([part, withoutPages, part], columnsOfIceberg([...fields]));
    const chunks: Uint8Array[] = [];
    for await (const chunk of whole.bytes()) chunks.push(chunk);
    const bytes = Buffer.concat(chunks);
    expect(bytes.length).toBe(whole.size);
    const { groups, reads } = await openCounted(bytes);
    expect(groups).toHaveLength(6);
    for (const [i, group] of groups.entries()) {
      const first = 10_000 * (i % 2);
      reads.length = 0;
      expect(await rowsIn(group, 5000, 5010)).toEqual(expected(first + 5000, first + 5010));
      const size = reads.reduce((sum, read) => sum + read, 0);
      const isPaged = i < 2 || i > 3;
      expect(size < file.length / 4).toBe(isPaged);
    }
  });

  it('must be there, and so must the pages that an offset index names', async () => {
    const { groups } = await openCounted(file);
    await expect(groups[0]!.readRows(names, 5, 10_001)).rejects.toThrow(
      'rows 5 to 10001 of a row group with 10000 rows',
    );
    const part = await readConcatPart(bytesReader(file));
    const damaged = file.slice();
    const { offset_index_offset: at } = part.footer.row_groups[0]!.columns[0]!;
    damaged.fill(0xff, at! + 4, at! + 8);
    const opened = await openCounted(damaged);
    await expect(opened.groups[0]!.readRows(['id'], 5000, 5010)).rejects.toThrow(ParquetError);
  });
});
