// Reads Parquet with DuckDB, and rejects what would change: tables hold timestamps with a time zone in microseconds,
// and DuckDB turns decimals of more than 38 digits into doubles.
import { readFileFooter } from '@signaldb/parquet';
import { PermanentError } from '@signaldb/pipeline';
import { type FileEngine, parquetScan } from './file-engine.ts';
import type { ConvertedColumn, Group } from './file-rows.ts';

/** The rows after the first `skip`, each once in `batches` or in `bad`. */
export async function* readParquetFile(path: string, engine: FileEngine, skip: number): AsyncGenerator<Group> {
  const { schema } = await readFileFooter(path);
  const long = schema.find(({ precision = 0 }) => precision > 38);
  if (long) throw new PermanentError(`"${long.name}" is a decimal of more than 38 digits. Write it as a string`);
  const scan = parquetScan(path);
  const hasNanoseconds = schema.some(
    ({ logicalType: type }) => type?.TIMESTAMP?.isAdjustedToUTC && type.TIMESTAMP.unit.NANOS,
  );
  const columns = hasNanoseconds && inMicroseconds(await engine.types(scan));
  let first = skip;
  for await (const batch of engine.scan(scan, { skip })) {
    const before = first;
    first += batch.numRows;
    yield {
      count: batch.numRows,
      async read(start, end) {
        const originOf = (row: number) => ({ line: before + start + row + 1, text: '' });
        const rows = batch.slice(start, end);
        return columns ? engine.convert(rows, columns, originOf) : { batches: [rows], bad: [], originOf };
      },
    };
  }
}

function inMicroseconds(types: ReadonlyMap<string, string>): ConvertedColumn[] {
  return [...types].map(([name, type], i) => {
    const stored = type.replaceAll(/\bTIMESTAMPTZ_NS\b/g, 'TIMESTAMPTZ');
    if (stored === type) return { name, value: `c${i}` };
    const check = {
      isBad: () => `c${i}::${stored}::${type} IS DISTINCT FROM c${i}`,
      reason: 'has nanoseconds, but a timestamp with a time zone holds microseconds',
      hint: '. Round it, or write it without a time zone',
    };
    return { name, value: `c${i}::${stored}`, check };
  });
}
