import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { encode } from '../testing/batches.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb-reader.ts';
import { integer, randomOf, randomTable } from '../testing/random-table.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

const seeds = process.env.SEED ? [Number(process.env.SEED)] : Array.from({ length: 40 }, (_, i) => i + 1);

describe('random tables come back from DuckDB (SEED=n repeats one)', () => {
  it.each(seeds)('seed %i', async (seed) => {
    const { batches, rows } = randomTable(seed);
    const [file] = encode(batches, { rowGroupRowsMax: 1 + integer(randomOf(seed), 900) });
    if (rows.length === 0) expect(file).toBeUndefined();
    else expect(await reader.query(file!.bytes)).toEqual(rows);
  });
});
