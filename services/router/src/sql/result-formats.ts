// The formats in which `POST /api/sql` sends rows.

import { setImmediate } from 'node:timers/promises';
import { encodeIpcStream } from '@signaldb/flight';
import type { QueryResult } from '@signaldb/flight-sql';
import { asciiOfIntegers, asciiOfTimes, jsonOfColumn } from '@signaldb/protocol';
import { disposable } from '@signaldb/runtime/async';
import { type Data, DataType, type Field, type Int, type Schema, type Timestamp, type Utf8 } from 'apache-arrow';
import { reject } from '../http/params.ts';
import { fixedText, type PlainBytes, plainBytes, TextChunk } from './text-chunk.ts';

export type Chunks = AsyncGenerator<string | Uint8Array>;

export interface FormatOptions {
  /** Whether texts in CSV stay unchanged, although a spreadsheet would run some of them as formulas. */
  readonly isRaw: boolean;
}

export const formats = {
  json: { mediaType: 'application/json', write: json },
  jsonl: { mediaType: 'application/x-ndjson', write: jsonLines },
  csv: { mediaType: 'text/csv', write: csv },
  arrow: { mediaType: 'application/vnd.apache.arrow.stream', write: arrow },
  parquet: { mediaType: 'application/vnd.apache.parquet', write: parquet },
} satisfies Record<string, { mediaType: string; write(result: QueryResult, options: FormatOptions): Chunks }>;

/** After this many rows or bytes of text, other requests get a turn. */
const rowsAtOnce = 4096;
const bytesAtOnce = 1 << 20;
/** A row is written without a pause. */
const rowCharsMax = 16 << 20;

/** How a format writes rows. */
interface RowSyntax {
  /** What precedes each column's cell, and what follows the last one. */
  readonly before: readonly string[];
  readonly end: string;
  /** What stands between two rows. */
  readonly separator: string;
  /** Converts the JSON of a value. */
  cell(json: string, column: number): string;
  /** The cell of a string of these bytes is the string between two `quote`s, if it begins with one of `plainFirst`. */
  readonly plain: PlainBytes;
  readonly plainFirst: PlainBytes;
  readonly quote: '' | '"';
}

type Spend = (chars: number) => void;
type WriteCell = (row: number) => void;

const anyByte = plainBytes(/./);

/** Integers, times and most strings need no escapes. They go from Arrow's buffers to the chunk without becoming strings. */
function cellWriter(
  out: TextChunk,
  syntax: RowSyntax,
  column: number,
  data: Data,
  field: Field,
  spend: Spend,
): WriteCell {
  const { cell, plain, plainFirst, quote } = syntax;
  const json = jsonOfColumn(data, field, spend);
  const convert: WriteCell = (row) => out.add(cell(json(row), column));
  const { type, nullCount } = data;
  if (DataType.isInt(type) || DataType.isTimestamp(type)) {
    const [ascii, first, around] = DataType.isInt(type)
      ? ([asciiOfIntegers(data as Data<Int>), anyByte, ''] as const)
      : ([asciiOfTimes(data as Data<Timestamp>), plainFirst, quote] as const);
    return (row) => {
      if (!((nullCount === 0 || data.getValid(row)) && out.addAscii(ascii, row, first, around))) convert(row);
    };
  }
  if (!DataType.isUtf8(type)) return convert;
  const { values, valueOffsets } = data as Data<Utf8>;
  return (row) => {
    const from = valueOffsets[row]!;
    const to = valueOffsets[row + 1]!;
    const mayBePlain =
      from < to &&
      to - from <= rowCharsMax &&
      plainFirst[values[from]!] === 1 &&
      (nullCount === 0 || data.getValid(row));
    if (mayBePlain && out.addPlain(values, from, to, plain, quote)) spend(to - from + 2);
    else convert(row);
  };
}

/** The text of all rows, in chunks. */
async function* lines(batches: QueryResult['batches'], syntax: RowSyntax): Chunks {
  const before = syntax.before.map(fixedText);
  const [end, separator] = [fixedText(syntax.end), fixedText(syntax.separator)];
  const out = new TextChunk();
  let rowChars = 0;
  let isFirst = true;
  const spend: Spend = (chars) => {
    rowChars += chars;
    if (rowChars > rowCharsMax)
      reject(`a row has more than ${rowCharsMax >> 20} MiB as text. Shorten its values, or use the format arrow`);
  };
  const addRow = (cells: readonly WriteCell[], row: number): void => {
    if (!isFirst) out.addFixed(separator);
    isFirst = false;
    rowChars = 0;
    for (let i = 0; i < cells.length; i++) {
      out.addFixed(before[i]!);
      cells[i]!(row);
    }
    out.addFixed(end);
  };
  for await (const { schema, data, numRows } of batches) {
    const cells = data.children.map((column, i) => cellWriter(out, syntax, i, column, schema.fields[i]!, spend));
    for (let row = 0; row < numRows;) {
      if (row > 0) await setImmediate();
      const endRow = Math.min(numRows, row + rowsAtOnce);
      while (row < endRow && out.length < bytesAtOnce) addRow(cells, row++);
      yield out.take();
    }
  }
}

const plainInJson = plainBytes(/[ !#-[\]-~]/);

/** Rows as objects. `opening` precedes each, and `closing` follows it. */
function objectSyntax(names: readonly string[], opening: string, closing: string, separator: string): RowSyntax {
  const before = names.map((name, i) => `${i === 0 ? `${opening}{` : ','}${JSON.stringify(name)}:`);
  const end = `${names.length === 0 ? `${opening}{` : ''}}${closing}`;
  return { before, end, separator, cell: (json) => json, plain: plainInJson, plainFirst: plainInJson, quote: '"' };
}

/** The names of the columns. A repeated name gets a number, as in `a`, `a_1`. */
function uniqueNames({ fields }: Schema): string[] {
  /** For each name, the last number that was tried. */
  const used = new Map<string, number>();
  return fields.map(({ name }) => {
    let unique = name;
    while (used.has(unique)) {
      used.set(name, used.get(name)! + 1);
      unique = `${name}_${used.get(name)}`;
    }
    used.set(unique, 0);
    return unique;
  });
}

async function* json({ schema, batches }: QueryResult): Chunks {
  const names = uniqueNames(schema);
  const columns = schema.fields.map(({ type }, i) => ({ name: names[i], type: String(type) }));
  yield `{"columns":${JSON.stringify(columns)},"rows":[`;
  yield* lines(batches, objectSyntax(names, '\n', '', ','));
  yield '\n]}\n';
}

async function* jsonLines({ schema, batches }: QueryResult): Chunks {
  yield* lines(batches, objectSyntax(uniqueNames(schema), '', '\n', ''));
}

const plainInCsv = plainBytes(/[ !#-+\--:<-~]/);
/** No formula begins with one of these. */
const plainFirstInCsv = plainBytes(/[^\s=+\-@]/);

/** RFC 4180. NULL is an empty field, and an empty text is `""`. */
async function* csv({ schema, batches }: QueryResult, { isRaw }: FormatOptions): Chunks {
  const field = (text: string, isText: boolean) => {
    const safe = isText && !isRaw && /^\s*[=+\-@＝＋－＠]|^[\t\r\n]/.test(text) ? `'${text}` : text;
    return safe === '' || /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
  };
  const isNumber = schema.fields.map(({ type }) => DataType.isFloat(type));
  const cell = (value: string, column: number) => {
    if (value === 'null') return '';
    if (value[0] !== '"') return value[0] === '[' || value[0] === '{' ? field(value, false) : value;
    return field(value.includes('\\') ? JSON.parse(value) : value.slice(1, -1), !isNumber[column]);
  };
  yield `${schema.fields.map(({ name }) => field(name, true)).join()}\r\n`;
  const before = schema.fields.map((_, i) => (i === 0 ? '' : ','));
  yield* lines(batches, {
    before,
    end: '\r\n',
    separator: '',
    cell,
    plain: plainInCsv,
    plainFirst: plainFirstInCsv,
    quote: '',
  });
}

async function* arrow({ schema, batches }: QueryResult): Chunks {
  const [head, end] = encodeIpcStream({ schema, batches: [] });
  yield head!;
  for await (const batch of batches) yield* encodeIpcStream({ schema, batches: [batch] }).slice(1, -1);
  yield end!;
}

async function* parquet({ schema, batches }: QueryResult): Chunks {
  const { createEncoder, ParquetError, streamFile } = await import('@signaldb/parquet');
  const cannotWrite = (reason: string) =>
    reject(`cannot write Parquet: ${reason}. Change the query, or use the format arrow`);
  if (uniqueNames(schema).some((name, i) => name !== schema.fields[i]!.name))
    cannotWrite('two columns have the same name');
  await using encoder = disposable(createEncoder({ workers: 0 }));
  try {
    yield* streamFile(encoder, schema, batches);
  } catch (error) {
    throw error instanceof ParquetError ? cannotWrite(error.message) : error;
  }
}
