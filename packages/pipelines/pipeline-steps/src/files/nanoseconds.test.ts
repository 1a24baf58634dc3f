import { afterAll, expect, it } from '@jest/globals';
import { openDatabase, quoteLiteral } from '@signaldb/duckdb';
import { FileEngine, temporaryFile } from './file-engine.ts';
import type { FileMemory } from './file-memory.ts';
import { readParquetFile } from './parquet-file.ts';
import { conversion } from './text/conversions.ts';

const database = openDatabase({ threads: 1 });
const spelling = { decimal_separator: '.' } as const;
afterAll(() => database.close());

it.each([
  ['2026-01-01T02:00:00.123456789+02:00', '2026-01-01 00:00:00.123456789'],
  ['2026-01-01 00:00 -0130', '2026-01-01 01:30:00'],
  ['2026-01-01 00:00:00.000000001', '2026-01-01 00:00:00.000000001'],
  ['2300-01-01 00:00:00+02', null],
])('a TIMESTAMP_NS reads the text %s as %s', async (text, time) => {
  await using connection = database.connect();
  const result = await connection.query(
    `SELECT (${conversion(quoteLiteral(text), 'TIMESTAMP_NS', spelling)})::VARCHAR`,
  );
  expect((await result.table()).getChildAt(0)!.get(0)).toBe(time);
});

it('reads zoned nanoseconds of Parquet as microseconds, and rejects the rows that would be rounded', async () => {
  await using file = await temporaryFile('a.parquet');
  await using connection = database.connect();
  const times = "unnest(['1970-01-01 00:00:01Z', '1970-01-01 00:00:01.000000999Z'])::TIMESTAMPTZ_NS";
  await connection.run(`COPY (SELECT ${times} AS t, [t] AS list) TO ${quoteLiteral(file.path)}`);
  const engine = new FileEngine({ connect: async () => database.connect() } as FileMemory);
  const [group] = await Array.fromAsync(readParquetFile(file.path, engine, 0));
  const { batches, bad } = await group!.read(0, 2);
  expect(String(batches[0]!.schema)).toMatch(/t: Timestamp<MICROSECOND, UTC>.*List<Timestamp<MICROSECOND, UTC>>/);
  expect(batches.flatMap((batch) => [...batch.getChild('t')!])).toEqual([1000]);
  expect(JSON.stringify(bad)).toMatch(/has nanoseconds/);
});
