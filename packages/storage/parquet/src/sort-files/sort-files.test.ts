import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Field, Float64, Int32, Int64, List, type RecordBatch, Table, Utf8 } from 'apache-arrow';
import { columnsOfArrow } from '../encode/arrow-columns.ts';
import { encodePacked } from '../encode/encode.ts';
import { unionSchema } from '../encode/encoder.ts';
import { packBatches } from '../encode/pack.ts';
import { concatFiles, readConcatPart } from '../files/concat.ts';
import type { ColumnNode } from '../format/column-tree.ts';
import { bytesReader, ParquetError } from '../format/footer.ts';
import { batchOf, encode } from '../testing/batches.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb-reader.ts';
import { integer, randomOf, randomTable } from '../testing/random-table.ts';
import { regroupFiles } from './regroup-files.ts';
import { sortFiles } from './sort-files.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

const order = { seriesBy: ['name', 'label'], time: 'time' };

/** Files in memory, with the columns of a table. */
class Files {
  readonly columns: ColumnNode[];
  readonly bytes = new Map<string, Uint8Array>();
  #count = 0;

  constructor(batches: readonly RecordBatch[]) {
    let id = 0;
    const withIds = (node: ColumnNode): ColumnNode => ({
      ...node,
      fieldId: ++id,
      children: node.children.map(withIds),
    });
    this.columns = columnsOfArrow(unionSchema(batches)).map(withIds);
  }

  open = async (name: string) => bytesReader(this.bytes.get(name)!);
  remove = async (name: string) => void this.bytes.delete(name);
  write = async (bytes: Uint8Array) => {
    this.bytes.set(String(++this.#count), bytes);
    return String(this.#count);
  };

  add(batch: RecordBatch, rowGroupRowsMax = 100_000): Promise<string> {
    const packed = packBatches([batch], batch.schema);
    const columns = packed.columns.map((node) => this.columns.find(({ name }) => name === node.name)!);
    return this.write(encodePacked({ ...packed, columns }, { rowGroupRowsMax })[0]!.bytes);
  }

  sort(sorted: readonly (readonly string[])[], unsorted: readonly string[], bytesMax: number) {
    return sortFiles(this, { sorted, unsorted, columns: this.columns, order, bytesMax });
  }

  async joined(names: readonly string[]): Promise<Buffer> {
    const parts = await Promise.all(names.map(async (name) => readConcatPart(await this.open(name))));
    return buffer(concatFiles(parts, this.columns).bytes());
  }

  async rows(names: readonly string[], sql?: string): Promise<unknown[][]> {
    return reader.query(await this.joined(names), sql);
  }
}

/** Random columns of all kinds, with series and times. Some batches lack a label. */
function randomPoints(seed: number): RecordBatch[] {
  const random = randomOf(seed);
  let id = 0;
  return randomTable(seed).batches.flatMap((batch) => {
    const each = <T>(make: () => T) => Array.from({ length: batch.numRows }, make);
    const own = batchOf({
      id: [new Int32(), each(() => id++)],
      time: [new Int64(), each(() => BigInt(integer(random, 20) - 5) * 10n ** 17n)],
      name: [new Utf8(), each(() => ['b', 'a', 'ab', '', null][integer(random, 5)])],
      ...(random() < 0.7 && { label_b: [new Int32(), each(() => integer(random, 3))] as const }),
      label_a: [new Utf8(), each(() => (random() < 0.5 ? null : `v${integer(random, 9)}`))],
    });
    return batch.numRows === 0 ? [] : new Table([own]).assign(new Table([batch])).batches;
  });
}

const inOrder = 'FROM FILE ORDER BY name NULLS FIRST, label_a NULLS FIRST, label_b NULLS FIRST, time, id';
const seeds = process.env.SEED ? [Number(process.env.SEED)] : [1, 2, 3];

it.each(seeds)('sorts random files in portions, and merges them with an earlier result (SEED=%i)', async (seed) => {
  const batches = randomPoints(seed);
  const files = new Files([...batches, batchOf({ label_b: [new Int32(), []] })]);
  const given = await Promise.all(batches.map((batch) => files.add(batch, 150)));
  const bytesMax = [5000, 50_000, 1e9][seed % 3]! * 2;
  const first = await files.sort([], given.slice(0, 1), bytesMax);
  const result = await files.sort([first], given.slice(1), bytesMax);
  const expected = await files.rows(given, inOrder);
  expect(await files.rows(result)).toEqual(expected);
  expect([...files.bytes.keys()]).toEqual([...given, ...first, ...result]);
});

it.each([
  [6000, [0, 6000, 12_000, 16_384]],
  [1000, [0, 16_384]],
])('begins the pages of series with %i values at the rows %j', async (length, firstRows) => {
  const rows = Array.from({ length: 18_000 }, (_, i) => i);
  const batch = batchOf({
    label: [new Int32(), rows.map((i) => Math.floor(i / length))],
    time: [new Int64(), rows.map(BigInt)],
    value: [new Float64(), rows],
  });
  const files = new Files([batch]);
  const [sorted] = await files.sort([], [await files.add(batch)], 1e9);
  const [, time, value] = (await readConcatPart(await files.open(sorted!))).pages![0]!;
  expect(value!.map((page) => page.first_row_index)).toEqual(firstRows);
  expect(time).toHaveLength(2);
  expect(await files.rows([sorted!], 'SELECT count(*)::INT FROM FILE WHERE value = time')).toEqual([[rows.length]]);
});

it('keeps each row once if files are not in the order that they claim', async () => {
  const batches = randomPoints(2);
  const files = new Files(batches);
  const given = await Promise.all(batches.map((batch) => files.add(batch)));
  const result = await files.sort(
    given.map((name) => [name]),
    [],
    10_000,
  );
  expect(result.length).toBeGreaterThan(1);
  expect(await files.rows(result, inOrder)).toEqual(await files.rows(given, inOrder));
});

it('merges many runs and long ones, reading lists across pages and keeping the bits of numbers', async () => {
  const rows = Array.from({ length: 9000 }, (_, i) => i);
  const batch = batchOf({
    time: [new Int64(), rows.map((i) => BigInt(i % 7))],
    name: [new Utf8(), rows.map((i) => `m${(i * 7919) % 1000}`)],
    value: [new Float64(), rows.map((i) => [Number.NaN, -0, 0, i / 7][i % 4])],
    counts: [
      new List(new Field('item', new Int32(), true)),
      rows.map((i) => [null, [], [null], [i, -i, 2 * i]][i % 4]),
    ],
  });
  const files = new Files([batch]);
  const given = [await files.add(batch)];
  const result = await files.sort([], given, 45_000);
  const checksum = 'SELECT md5(string_agg(concat_ws(name, time, value, counts), chr(10) ORDER BY ORDER)) FROM FILE';
  const sql = (by: string) =>
    checksum.replace('ORDER)', `${by})`).replace('FILE', 'read_parquet(FILE, file_row_number = true)');
  expect(result.length).toBeGreaterThan(16);
  expect(await files.rows(result, sql('file_row_number'))).toEqual(
    await files.rows(given, sql('name, time, file_row_number')),
  );
});

it('merges runs whose labels have long stretches, with nulls, late samples and columns that change within a series', async () => {
  const runOf = (run: number) => {
    const series = Array.from({ length: 3000 }, (_, i) => i).filter((i) => (i + run) % 7 !== 0);
    const rows = series.flatMap((i) => Array.from({ length: 6 }, (_, k) => [i, 6 * (i % 50 ? run : 2 - run) + k]));
    const each = <T>(make: (series: number, time: number) => T) => rows.map(([i, time]) => make(i!, time!));
    return batchOf({
      time: [new Int64(), each((_, time) => BigInt(time))],
      name: [new Utf8(), each((i) => `m${i >> 10}`)],
      label_a: [new Utf8(), each((i) => (i % 1024 < 100 ? null : `pod-${String(i >> 1).padStart(4, '0')}`))],
      label_b: [new Int32(), each((i) => i)],
      flags: [new Int32(), each((i, time) => (i % 500 === 1 ? [1, null, 0][time % 3] : 0))],
      value: [new Float64(), each((i, time) => (i % 9 === 0 ? null : i + time / 7))],
    });
  };
  const batches = [0, 1, 2].map(runOf);
  const files = new Files(batches);
  const given = await Promise.all(batches.map((batch) => files.add(batch, 9001)));
  const checksum = (by: string) =>
    `SELECT md5(string_agg(concat_ws(' ', name, label_a, label_b, time, flags, value), chr(10) ORDER BY ${by}))
     FROM read_parquet(FILE, file_row_number = true)`;
  const expected = await files.rows(given, checksum('name, label_a NULLS FIRST, label_b, time'));
  const runs = given.map((name) => [name]);
  for (const bytesMax of [1e6, 1e9])
    expect(await files.rows(await files.sort(runs, [], bytesMax), checksum('file_row_number'))).toEqual(expected);
});

it('keeps series together that differ only in a list, as the encoder does', async () => {
  const lists = [['a', 'b'], null, ['b', 'a'], ['a']];
  const rows = Array.from({ length: 40 }, (_, i) => i);
  const batch = batchOf({
    time: [new Int64(), rows.map((i) => BigInt(-i))],
    labels: [new List(new Field('item', new Utf8(), true)), rows.map((i) => lists[i % 4])],
  });
  const files = new Files([batch]);
  const sorted = await files.rows(await files.sort([], [await files.add(batch)], 2000));
  expect(sorted.filter(([, list], i) => String(list) !== String(sorted[i - 1]?.[1]))).toHaveLength(4);
  expect(await reader.query(encode([batch], { order })[0]!.bytes)).toEqual(sorted);
});

it('rejects a file with a column of another type', async () => {
  const files = new Files([batchOf({ time: [new Int64(), [1n]], name: [new Int32(), [1]] })]);
  const given = await files.add(batchOf({ time: [new Int64(), [1n]], name: [new Int32(), [1]] }));
  files.columns[1] = { ...files.columns[0]!, name: 'name', fieldId: 2 };
  await expect(files.sort([], [given], 1e6)).rejects.toThrow(ParquetError);
});

it.each(seeds)('regroups files by their key in steps, and keeps each row (SEED=%i)', async (seed) => {
  const batches = randomPoints(seed);
  const files = new Files(batches);
  const added = await Promise.all(batches.map((batch) => files.add(batch, 50)));
  // It expects sorted files, but must not lose rows of others.
  const inputs = await Promise.all(added.map(async (name, i) => (i === 0 ? [name] : files.sort([], [name], Infinity))));
  const compression = { zstdLevel: 1, randomColumns: [] };
  const regroup = (bytesMax: number) =>
    regroupFiles(files, { files: inputs.flat(), columns: files.columns, order, bytesMax, compression });
  expect(await files.rows(await regroup(Infinity))).toEqual(await files.rows(added, inOrder));
  const steps = await regroup(8000);
  expect(steps.length).toBeGreaterThan(1);
  expect(await files.rows(steps, inOrder)).toEqual(await files.rows(added, inOrder));
  expect(await files.rows(steps, 'SELECT name FROM FILE')).toEqual(
    await files.rows(added, 'SELECT name FROM FILE ORDER BY name NULLS FIRST'),
  );
});
