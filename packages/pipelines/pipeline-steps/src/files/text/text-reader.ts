// Reads CSV and JSON files. Records become columns of strings, and DuckDB converts those to their types.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { PermanentError, stringRows } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import type { FileSourceConfig } from '../file-config.ts';
import type { FileEngine } from '../file-engine.ts';
import { fieldKind, fieldOf, Kind, observeJson, type Shape, sqlTypeOf } from './column-types.ts';
import { csvParser } from './csv.ts';
import { csvLayoutOf, uniqueNames } from './csv-layout.ts';
import { encodingOf } from './encodings.ts';
import { readContent } from './file-bytes.ts';
import { type JsonRow, jsonParser, jsonText } from './json.ts';
import type { RecordParser, TextFile, TextPlace, TextRecord } from './records.ts';

type Row = readonly string[] | JsonRow;

/** A file whose encoding and layout are known. */
export interface OpenText extends TextFile<Row> {
  readonly start: TextPlace;
  /** Undefined for JSON. */
  readonly names: readonly string[] | undefined;
  readonly titles: readonly string[];
}

export interface BadLine {
  readonly line: number;
  readonly text: string;
  readonly reason: string;
}

/** The encoding and the layout of a file follow from this many of its first bytes. */
export const headBytesMax = 256 << 10;
const columnsMax = 2000;
/** What `fieldKind` ignores around a value. */
const blanks = String.fromCharCode(...Array(0x3001).keys(), 0xfeff).replace(/\S/g, '');

/** The values of a column. Undefined is null. */
type Strings = (string | undefined)[];

export class TextReader {
  /** The columns that have been seen in all files. */
  shape: Shape = { kinds: 0 };
  readonly #config: FileSourceConfig;
  readonly #engine: FileEngine;
  #declared: ReadonlyMap<string, string> | undefined;

  constructor(config: FileSourceConfig, engine: FileEngine) {
    this.#config = config;
    this.#engine = engine;
  }

  /** Undefined if the file has no header yet. */
  async open(path: string, format: 'csv' | 'jsonl', headBytes: number): Promise<OpenText | undefined> {
    const head = await readContent(path, 0, headBytes);
    if (/^(504b0304|d0cf11e0)/.test(head.toString('hex', 0, 4)))
      throw new PermanentError('it is a ZIP archive or a workbook. Unpack it, or save it as CSV');
    const encoding = encodingOf(head, this.#config.encoding);
    if (format === 'jsonl') {
      const parse = jsonParser(encoding.raw(head.subarray(encoding.markBytes)));
      return { path, encoding, parse, start: { offset: 0, line: 0 }, names: undefined, titles: [] };
    }
    const layout = csvLayoutOf(head, { encoding, isWhole: head.length < headBytesMax }, this.#config);
    if (!layout && head.length === headBytesMax)
      throw new PermanentError(
        `its first ${headBytesMax >> 10} KiB have no header. Check config.format and config.skip_lines`,
      );
    if (!layout) return undefined;
    if (layout.names.length > columnsMax) throw new PermanentError(`it has more than ${columnsMax} columns`);
    const absent = Object.keys(this.#config.columns).find((name) => !layout.names.includes(name));
    if (absent !== undefined)
      throw new PermanentError(`config.columns names "${absent}", but it has: ${layout.names.join(', ')}`);
    return { ...layout, path, encoding, parse: csvParser(layout) as RecordParser<Row> };
  }

  /** Widens the types for these records. */
  async observe(file: OpenText, records: readonly TextRecord<Row>[]): Promise<void> {
    await this.#columnsOf(file, records, []);
  }

  /** The rows of these records, and the lines that can't be rows. */
  async convert(
    file: OpenText,
    records: readonly TextRecord<Row>[],
  ): Promise<{ batches: RecordBatch[]; bad: BadLine[] }> {
    const bad: BadLine[] = [];
    const { good, columns } = await this.#columnsOf(file, records, bad);
    if (good.length === 0) return { batches: [], bad };
    if (columns.size === 0) {
      const empty = good.map(({ line, parsed }) => ({ line, text: parsed.text, reason: 'it has no fields' }));
      return { batches: [], bad: [...bad, ...empty] };
    }
    const declared = await this.#declaredTypes();
    const names = uniqueNames([...columns.keys()]);
    const conversions = [...columns.keys()].map((name, i) => {
      const type = declared.get(name) ?? sqlTypeOf(fieldOf(this.shape, name));
      const value = this.#conversion(`c${i}`, type, file.names !== undefined);
      const problem = `WHEN trim(c${i}) <> '' AND ${value} IS NULL THEN ${quoteLiteral(`"${name}" is not a value of the type ${type}`)}`;
      return { value: `${value} AS ${quoteIdentifier(names[i]!)}`, problems: declared.has(name) ? [problem] : [] };
    });
    const strings = stringRows([...columns.values()].map((values, i) => [`c${i}`, values]));
    const problems = conversions.flatMap((conversion) => conversion.problems);
    const problem = problems.length > 0 ? `CASE ${problems.join(' ')} END` : undefined;
    const reasons = problem ? await this.#engine.column<string | null>(strings, problem) : [];
    for (const [row, reason] of reasons.entries())
      if (reason !== null) bad.push({ line: good[row]!.line, text: good[row]!.parsed.text, reason });
    const list = conversions.map(({ value }) => value).join(', ');
    return { batches: await this.#engine.select(strings, list, problem && `${problem} IS NULL`), bad };
  }

  /** The good records as strings by column. Of JSON, these are all columns that any record has had. */
  async #columnsOf(file: OpenText, records: readonly TextRecord<Row>[], bad: BadLine[]) {
    const { shape } = this;
    const { decimal_separator: separator, columns: declared } = this.#config;
    const good: TextRecord<Row>[] = [];
    const rows: Row[] = [];
    const onlyDeclared = !file.names && Object.keys(declared).length > 0;
    for (const record of records) {
      const { parsed, line } = record;
      if (parsed.kind === 'bad') bad.push({ line, text: parsed.text, reason: parsed.reason });
      if (parsed.kind !== 'row') continue;
      if (file.names || onlyDeclared || this.#observeObject(parsed.row as JsonRow)) {
        good.push(record);
        rows.push(parsed.row);
      } else bad.push({ line, text: parsed.text, reason: `its keys would make more than ${columnsMax} columns` });
    }
    const columns = new Map<string, Strings>();
    for (const [i, name] of (
      file.names ?? (onlyDeclared ? Object.keys(declared) : [...(shape.fields?.keys() ?? [])])
    ).entries()) {
      const values = file.names
        ? rows.map((row) => (row as string[])[i] || undefined)
        : rows.map((row) => (Object.hasOwn(row, name) ? jsonText((row as JsonRow)[name]) : undefined));
      columns.set(name, values);
      if (Object.hasOwn(declared, name)) continue;
      const column = fieldOf(shape, name);
      if (file.names)
        for (let row = 0; row < values.length && !(column.kinds & Kind.string); row++)
          column.kinds |= fieldKind(values[row] ?? '', separator);
      await this.#observeTimes(column, values);
    }
    return { good, columns };
  }

  #observeObject(row: JsonRow): boolean {
    const names = Object.keys(row);
    const known = this.shape.fields ?? new Map();
    if (
      known.size + names.length > columnsMax &&
      known.size + names.filter((name) => !known.has(name)).length > columnsMax
    )
      return false;
    for (const name of names) observeJson(fieldOf(this.shape, name), row[name]);
    return true;
  }

  /** Strings in one of the configured formats are dates or timestamps. */
  async #observeTimes(column: Shape, values: Strings): Promise<void> {
    const { date_format: date, timestamp_format: timestamp } = this.#config;
    if (!(date || timestamp) || !(column.kinds & Kind.string) || column.kinds & Kind.otherString) return;
    const matches = (format: string | undefined) =>
      format ? `try_strptime(trim(c), ${quoteLiteral(format)}) IS NOT NULL` : 'false';
    const timestampKind = /%z/i.test(timestamp ?? '') ? Kind.zonedTimestamp : Kind.timestamp;
    const kinds = `bit_or(CASE WHEN coalesce(trim(c), '') = '' THEN 0 WHEN ${matches(date)} THEN ${Kind.date}
      WHEN ${matches(timestamp)} THEN ${timestampKind} ELSE ${Kind.string | Kind.otherString} END)`;
    const [found] = await this.#engine.column<number>(stringRows([['c', values]]), kinds);
    column.kinds = (column.kinds & ~Kind.string) | found!;
  }

  /** SQL that converts a column of strings. It gives null if the type can't hold the value. */
  #conversion(column: string, type: string, isCsv: boolean): string {
    const { date_format: date, timestamp_format: timestamp, decimal_separator: separator } = this.#config;
    if (type === 'VARCHAR') return column;
    if (/^(STRUCT|MAP)|\]$/.test(type) && !isCsv)
      return `TRY(from_json(${column}, ${quoteLiteral(JSON.stringify(type))}))`;
    const value = `trim(${column}, '${blanks}')`;
    const cast = (text: string) => `TRY_CAST(${text} AS ${type})`;
    if (/^(DATE|TIMESTAMP)[^[]*$/.test(type)) {
      const parsed = [date, timestamp].flatMap((format) =>
        format ? cast(`try_strptime(${value}, ${quoteLiteral(format)})`) : [],
      );
      // DuckDB reads no space before an offset or Z, and needs one before UTC.
      const joined = String.raw`regexp_replace(replace(${value}, 'UTC', 'Z'), ' ([-+Z])', '\1')`;
      const zoned = /TZ|ZONE/.test(type) ? [cast(joined)] : [];
      return `coalesce(${[...parsed, cast(value), ...zoned].join(', ')})`;
    }
    if (!/^(DECIMAL\(\d+,\d+\)|DOUBLE|FLOAT|\w*INT(EGER)?)$/.test(type)) return cast(value);
    const number = isCsv && separator === ',' ? `replace(replace(${value}, '.', '?'), ',', '.')` : value;
    if (type === 'DOUBLE' || type === 'FLOAT') return cast(number);
    // A cast would round further decimal places.
    const scale = /,(\d+)\)/.exec(type)?.[1] ?? 0;
    const isRounded = String.raw`contains(${number}, '.') AND regexp_matches(${number}, '\.\d{${scale}}\d*[1-9]\d*$')`;
    return `CASE WHEN NOT (${isRounded}) THEN ${cast(number)} END`;
  }

  /** DuckDB reads the types from string literals and writes them again, so that no text of the file runs as SQL. */
  async #declaredTypes(): Promise<ReadonlyMap<string, string>> {
    if (this.#declared) return this.#declared;
    const declared = new Map<string, string>();
    for (const [name, type] of Object.entries(this.#config.columns)) {
      const sql = `typeof(from_json(c, ${quoteLiteral(JSON.stringify(type))}))`;
      declared.set(name, (await this.#engine.column<string>(stringRows([['c', ['null']]]), sql))[0]!);
    }
    this.#declared = declared;
    return declared;
  }
}
