import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { bytesReader, ParquetError } from '@signaldb/parquet';
import { integer, randomOf } from '@signaldb/parquet/testing/random-table';
import { Cache } from '@signaldb/runtime/cache';
import { openRowGroups } from './index.ts';
import { plain, plainRows } from './testing/plain-rows.ts';

/** Written by pyarrow (testdata/make.py): each compression, both versions of pages, and each encoding at least once. */
const dir = join(import.meta.dirname, 'testdata');
const files = readdirSync(dir).filter((name) => name.endsWith('.parquet'));
const golden = JSON.parse(readFileSync(join(dir, 'golden.json'), 'utf8')) as { names: string[]; rows: unknown[][] };
const expected = golden.rows.map((row) => row.map(plain));

const open = (bytes: Uint8Array) =>
  openRowGroups(bytesReader(bytes), { cache: new Cache({ bytesMax: 1 << 30 }), key: 'file' });

describe('files of pyarrow', () => {
  it.each(files)('%s is read as it was written', async (name) => {
    const [group] = await open(readFileSync(join(dir, name)));
    expect(await plainRows(group!, golden.names)).toEqual(expected);
  });

  it('have their bounds, as far as those are of integers', async () => {
    const [group] = await open(readFileSync(join(dir, 'snappy-v1.parquet')));
    expect(group!.range('time')).toEqual({ min: 1767225600000000000n, max: 1767225600398993217n });
    expect(group!.range('small')).toEqual({ min: -397n, max: 398n });
    expect(['unsigned', 'double', 'text', 'decimal', 'missing'].map((name) => group!.range(name))).toEqual(
      new Array(5).fill(undefined),
    );
  });
});

describe('damaged files (SEED=n repeats one)', () => {
  const seeds = process.env.SEED ? [Number(process.env.SEED)] : Array.from({ length: 60 }, (_, i) => i + 1);
  it('are read or rejected, and nothing else', async () => {
    let refused = 0;
    for (const seed of seeds) {
      const random = randomOf(seed);
      const bytes = readFileSync(join(dir, files[seed % files.length]!));
      for (let i = integer(random, 20); i >= 0; i--) bytes[integer(random, bytes.length)] = integer(random, 256);
      const failures = await failuresOf(bytes);
      for (const error of failures)
        if (!(error instanceof ParquetError)) throw new Error(`seed ${seed}`, { cause: error });
      if (failures.length > 0) refused++;
    }
    expect(refused).toBeGreaterThan(seeds.length / 4);
  });

  async function failuresOf(bytes: Uint8Array): Promise<unknown[]> {
    const failures: unknown[] = [];
    const groups = await open(bytes).catch((error) => {
      failures.push(error);
      return [];
    });
    for (const group of groups)
      for (const path of group.leaves.keys())
        try {
          const column = (await group.read([path])).get(path)!;
          expect(column.codes.length).toBe(column.length);
          expect(column.values.count).toBeGreaterThanOrEqual(0);
        } catch (error) {
          failures.push(error);
        }
    return failures;
  }
});
