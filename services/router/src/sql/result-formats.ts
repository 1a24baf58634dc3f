// The formats in which `POST /api/sql` sends rows.

import { setImmediate } from 'node:timers/promises';
import { encodeIpcStream } from '@signaldb/flight';
import type { QueryResult } from '@signaldb/flight-sql';
import { type JsonOfRow, jsonOfColumn } from '@signaldb/protocol';
import { DataType, type RecordBatch, type Schema } from 'apache-arrow';
import { refuse } from '../http/params.ts';

export type Chunks = AsyncGenerator<string | Uint8Array>;

export interface FormatOptions {
  /** Whether texts in CSV stay unchanged, although a spreadsheet would run some of them as formulas. */
  readonly isRaw: boolean;
}

export const formats = {
  json: { mediaType: 'application/json', write: json },
  csv: { mediaType: 'text/csv', write: csv },
  arrow: { mediaType: 'application/vnd.apache.arrow.stream', write: arrow },
  parquet: { mediaType: 'application/vnd.apache.parquet', write: parquet },
} satisfies Record<string, { mediaType: string; write(result: QueryResult, options: FormatOptions): Chunks }>;

/** After this many rows of text, other requests get a turn. */
const rowsAtOnce = 1024;
/** A Parquet file is made in memory, from rows of at most this size. */
const parquetBytesMax = 64 << 20;

/** The text of each row, joined in chunks. `line` is called with each batch's columns. */
async function* lines(batches: QueryResult['batches'], line: (columns: JsonOfRow[]) => JsonOfRow): Chunks {
  for await (const { schema, data, numRows } of batches) {
    const textOf = line(data.children.map((column, i) => jsonOfColumn(column, schema.fields[i]!)));
    for (let first = 0; first < numRows; first += rowsAtOnce) {
      if (first > 0) await setImmediate();
      yield Array.from({ length: Math.min(rowsAtOnce, numRows - first) }, (_, i) => textOf(first + i)).join('');
    }
  }
}

/** The names of the columns. A repeated name gets a number, as in `a`, `a_1`. */
function uniqueNames({ fields }: Schema): string[] {
  const used = new Set<string>();
  return fields.map(({ name }) => {
    let unique = name;
    for (let n = 1; used.has(unique); n++) unique = `${name}_${n}`;
    used.add(unique);
    return unique;
  });
}

async function* json({ schema, batches }: QueryResult): Chunks {
  const names = uniqueNames(schema);
  const keys = names.map((name) => `${JSON.stringify(name)}:`);
  const columns = schema.fields.map(({ type }, i) => ({ name: names[i], type: String(type) }));
  yield `{"columns":${JSON.stringify(columns)},"rows":[`;
  let count = 0;
  yield* lines(
    batches,
    (values) => (row) => `${count++ === 0 ? '' : ','}\n{${values.map((value, i) => keys[i] + value(row)).join()}}`,
  );
  yield '\n]}\n';
}

/** RFC 4180. NULL is an empty field, and an empty text is `""`. */
async function* csv({ schema, batches }: QueryResult, { isRaw }: FormatOptions): Chunks {
  const field = (text: string, isText: boolean) => {
    const safe = isText && !isRaw && /^\s*[=+\-@＝＋－＠]|^[\t\r\n]/.test(text) ? `'${text}` : text;
    return safe === '' || /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
  };
  const isNumber = schema.fields.map(({ type }) => DataType.isFloat(type));
  const cell = (value: string, column: number) => {
    if (value === 'null') return '';
    return value.startsWith('"') ? field(JSON.parse(value), !isNumber[column]) : field(value, false);
  };
  yield `${schema.fields.map(({ name }) => field(name, true)).join()}\r\n`;
  yield* lines(batches, (values) => (row) => `${values.map((value, i) => cell(value(row), i)).join()}\r\n`);
}

async function* arrow({ schema, batches }: QueryResult): Chunks {
  const [head, end] = encodeIpcStream({ schema, batches: [] });
  yield head!;
  for await (const batch of batches) yield* encodeIpcStream({ schema, batches: [batch] }).slice(1, -1);
  yield end!;
}

async function* parquet({ schema, batches }: QueryResult): Chunks {
  const { createEncoder, ParquetError } = await import('@signaldb/parquet');
  const reject = (reason: string) =>
    refuse(`cannot write Parquet: ${reason}. Change the query, or use the format arrow`);
  if (uniqueNames(schema).some((name, i) => name !== schema.fields[i]!.name)) reject('two columns have the same name');
  const all: RecordBatch[] = [];
  let bytes = 0;
  for await (const batch of batches) {
    bytes += batch.data.byteLength;
    if (bytes > parquetBytesMax) reject(`the rows have more than ${parquetBytesMax >> 20} MiB`);
    all.push(batch);
  }
  const encoder = createEncoder({ workers: 0 });
  try {
    const [file] = await encoder.encode(all, { schema });
    if (!file) return reject('the result has no rows');
    yield file.bytes;
  } catch (error) {
    throw error instanceof ParquetError ? reject(error.message) : error;
  } finally {
    await encoder.close();
  }
}
