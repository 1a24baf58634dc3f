// Loads files into a table: all rows, or none.
import { createHash, randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { changeColumn, fitRows, MisfitError } from '@signaldb/fit-rows';
import { storeColumns, userColumns } from '@signaldb/iceberg';
import { noRows, PermanentError, sliceRows } from '@signaldb/pipeline';
import { Field, type RecordBatch, Schema } from 'apache-arrow';
import { FileEngine } from '../files/file-engine.ts';
import type { FileMemory } from '../files/file-memory.ts';
import { beginning, type FilePart, FileReader, isText, unlimited } from '../files/file-reader.ts';
import type { BadLine, FileRows } from '../files/file-rows.ts';
import { fieldsOf } from '../files/text/conversions.ts';
import { fileIdOf } from './inputs.ts';
import type { LoadOptions } from './load-options.ts';
import type { LoadTarget, TableColumns } from './load-target.ts';

export interface LoadProgress {
  readonly step: 'checking' | 'loading';
  readonly file: string;
  readonly rows: number;
  /** The share of the step that is done, from 0 to 1. Within a file, it is known only for uncompressed text. */
  readonly done: number;
}

export interface Load {
  readonly target: LoadTarget;
  readonly files: readonly FilePart[];
  readonly options: LoadOptions;
  readonly memory: FileMemory;
  onProgress?(progress: LoadProgress): void;
  /** Gets each skipped row, and each title above a header. */
  onNote?(note: string): void;
}

export interface LoadResult {
  readonly action: 'created' | 'appended' | 'upserted' | 'replaced';
  readonly rows: number;
  readonly badRows: number;
  /** The names of the files that the table had already. */
  readonly knownFiles: readonly string[];
}

const shownRowsMax = 10;

/** @throws PermanentError for a fault of the files or the options, and GrpcError */
export async function loadFiles(load: Load): Promise<LoadResult> {
  const { target, options } = load;
  const existing = await target.describe();
  const key = keyOf(existing, target.name, options);
  const isReplaced = options.mode === 'replace';
  const ids = new Map<FilePart, string>();
  // An upsert can't store a row twice, and may be meant to bring back earlier values.
  if (!isReplaced && key.length === 0) for (const file of load.files) ids.set(file, await fileIdOf(file));
  const known = existing && ids.size > 0 && !options.again ? await target.loadedFiles() : undefined;
  const isKnown = (file: FilePart) => known?.has(ids.get(file)!) ?? false;
  const files = load.files.filter((file) => !isKnown(file));

  // DuckDB would be closed while it has no connection, and opening it again takes longer than reading a chunk.
  await using _ = await load.memory.connect();
  await using run = new LoadRun({ ...load, files });
  await run.reader.useTable(existing?.schema);
  const table = existing && !isReplaced ? existing : await run.findColumns(key);
  if (isReplaced) await target.replace(table, run.batches(table, 'loading'));
  else if (files.length > 0) {
    // Without declared types and a key, finding the types has shown that all lines of text fit.
    const mayFail = options.columns !== undefined || key.length > 0 || !files.every(isText);
    const checked = !existing && mayFail && !options.skipBadRows ? await run.check(table) : undefined;
    if (!existing) await target.create(table);
    const fileIds = files.flatMap((file) => ids.get(file) ?? []);
    const isUnique = options.again || key.length > 0;
    const id = isUnique ? randomUUID() : createHash('sha256').update(fileIds.join()).digest('base64url').slice(0, 16);
    await target.add({ id, files: fileIds }, checked ?? run.batches(table, 'loading'));
  }
  return {
    action: !existing ? 'created' : isReplaced ? 'replaced' : key.length > 0 ? 'upserted' : 'appended',
    ...run.counts,
    knownFiles: load.files.filter(isKnown).map(({ name }) => name),
  };
}

/** The primary key with which the rows are written. */
function keyOf(table: TableColumns | undefined, name: string, { mode, key: given }: LoadOptions): readonly string[] {
  if (table && mode === 'create') throw new PermanentError(`the table ${name} exists. Use the mode append or replace`);
  const key = !table || (mode === 'replace' && given.length > 0) ? given : table.key;
  const shown = (columns: readonly string[]) =>
    columns
      .map((column) => column.toLowerCase())
      .sort()
      .join(', ');
  const has = `the table ${name} has ${key.length > 0 ? `the primary key (${shown(key)})` : 'no primary key'}`;
  if (given.length > 0 && shown(given) !== shown(key))
    throw new PermanentError(`${has}. Leave out config.key, or change the key with the mode replace`);
  if (mode === 'upsert' && key.length === 0)
    throw new PermanentError(
      `an upsert needs a key, but ${has}. Name one with config.key when you create or replace it`,
    );
  if (mode === 'append' && key.length > 0)
    throw new PermanentError(`${has}, so rows replace each other. Use the mode upsert`);
  return key;
}

class LoadRun implements AsyncDisposable {
  readonly reader: FileReader;
  counts = { rows: 0, badRows: 0 };
  readonly #load: Load;
  readonly #declared: readonly string[];
  readonly #bytes: number;
  #keptBytes = 0;

  constructor(load: Load) {
    const { options } = load;
    const columns = Object.fromEntries(fieldsOf(options.columns ?? '').map(({ name, type }) => [name, type]));
    const textOptions = {
      columns,
      readsAllKeys: true,
      delimiter: options.delimiter,
      header: options.header,
      skip_lines: options.skipLines,
      decimal_separator: options.decimalSeparator,
      date_format: options.dateFormat,
      timestamp_format: options.timestampFormat,
      encoding: options.encoding,
    };
    this.reader = new FileReader(textOptions, new FileEngine(load.memory));
    for (const { name } of load.files) this.reader.observeFolders(name);
    this.#load = load;
    this.#declared = Object.keys(columns);
    this.#bytes = load.files.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** The columns of all files. Text is read to its end, so that no later value needs a wider type. */
  async findColumns(key: readonly string[]): Promise<TableColumns> {
    const { files, options, onProgress } = this.#load;
    let before = 0;
    for (const file of files) {
      onProgress?.({ step: 'checking', file: file.name, rows: 0, done: before / this.#bytes });
      before += file.bytes;
      if (isText(file))
        await this.reader.survey(file, Infinity, (bad) => options.skipBadRows || this.#reject(file, bad));
    }
    const isIn = (names: readonly string[], name: string) =>
      names.some((one) => one.toLowerCase() === name.toLowerCase());
    const fields = new Map<string, Field>();
    for (const file of files)
      for (const { name, type, metadata } of (await this.reader.schemaOf(file))?.fields ?? [])
        if (!fields.has(name.toLowerCase()))
          fields.set(name.toLowerCase(), new Field(name, type, !isIn(key, name), metadata));
    if (key.length > 0) fields.delete(changeColumn);
    if (fields.size === 0) throw new PermanentError('the files have no columns');
    const schema = new Schema([...fields.values()]);
    const absent =
      key.find((name) => !fields.has(name.toLowerCase())) ??
      this.#declared.find((name) => !schema.names.includes(name));
    if (absent !== undefined)
      throw new PermanentError(`the files have no column "${absent}". They have: ${schema.names.join(', ')}`);
    return { schema, key: key.map((name) => fields.get(name.toLowerCase())!.name) };
  }

  /** Reads all files, and throws if a row doesn't fit. Returns the rows if they fit into memory, to save reading them again. */
  async check(table: TableColumns): Promise<AsyncIterable<RecordBatch> | undefined> {
    const { files, memory } = this.#load;
    // The titles of text files are reported while they are loaded.
    let kept: RecordBatch[] | undefined = files.some(isText) ? undefined : [];
    for await (const batch of this.batches(table, 'checking')) {
      if (memory.waitingBytes + batch.data.byteLength > memory.bytesMax / 4) kept = undefined;
      kept?.push(batch);
      this.#keep(kept ? this.#keptBytes + batch.data.byteLength : 0);
    }
    return kept && Readable.from(kept);
  }

  /** The rows of all files that fit the table. */
  async *batches({ schema, key }: TableColumns, step: LoadProgress['step']): AsyncGenerator<RecordBatch> {
    const { files, onProgress, onNote } = this.#load;
    const { schema: stored, sqlTypes } = storeColumns(schema);
    const keys = schema.fields
      .map(({ name }) => name)
      .filter((name) => key.some((one) => one.toLowerCase() === name.toLowerCase()));
    const table = { columns: userColumns(stored, sqlTypes), keys: keys.length > 0 ? keys : undefined };
    if (step === 'loading')
      this.reader.onTitles = (name, titles) =>
        onNote?.(`${name}: left out the title ${JSON.stringify(titles.join(' '))}`);
    this.counts = { rows: 0, badRows: 0 };
    let before = 0;
    for (const file of files) {
      for (let place = beginning, isAtEnd = false; !isAtEnd;) {
        const batches: RecordBatch[] = [];
        // Any rows reach this limit, so each call reads one chunk.
        ({ end: place, isAtEnd } = await this.reader.read(file, place, { ...unlimited, bytesMax: 1 }, async (rows) => {
          const { good, bad } = fitting(file, rows, (batch) => fitRows(batch, table));
          if (bad.length > 0) this.#reject(file, bad);
          batches.push(...good);
        }));
        yield* batches;
        this.counts.rows += batches.reduce((sum, { numRows }) => sum + numRows, 0);
        const within = isAtEnd ? file.bytes : /\.[cjnt]\w+$/i.test(file.name) ? Math.min(place.offset, file.bytes) : 0;
        onProgress?.({ step, file: file.name, rows: this.counts.rows, done: (before + within) / this.#bytes });
      }
      before += file.bytes;
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#keep(0);
    return this.reader.close();
  }

  #keep(bytes: number): void {
    this.#load.memory.waitingBytes += bytes - this.#keptBytes;
    this.#keptBytes = bytes;
  }

  #reject(file: FilePart, bad: readonly BadLine[]): void {
    const notes = bad.map(({ line, reason }) => `${file.name}, ${isText(file) ? 'line' : 'row'} ${line}: ${reason}`);
    if (!this.#load.options.skipBadRows)
      throw new PermanentError(
        `${notes.slice(0, shownRowsMax).join('\n')}\nNothing was loaded. Correct the file, or set config.skip_bad_rows`,
      );
    this.counts.badRows += bad.length;
    for (const note of notes) this.#load.onNote?.(note);
  }
}

/** Finds the rows that the table would reject, by halving the batches that have some. */
function fitting(file: FilePart, rows: FileRows, fit: (batch: RecordBatch) => unknown) {
  const good: RecordBatch[] = [];
  const bad = [...rows.bad];
  const misfitOf = (batch: RecordBatch): string | undefined => {
    try {
      return void fit(batch);
    } catch (error) {
      if (error instanceof MisfitError) return error.message;
      throw error;
    }
  };
  function add(batch: RecordBatch, first: number): void {
    const misfit = misfitOf(batch);
    const half = batch.numRows >> 1;
    if (misfit === undefined) good.push(batch);
    else if (half === 0) bad.push({ ...rows.originOf(first), reason: misfit.replace(/ in row 0\b/, '') });
    else {
      add(sliceRows(batch, 0, half), first);
      add(sliceRows(batch, half, batch.numRows), first + half);
    }
  }
  let first = 0;
  for (const batch of rows.batches) {
    const misfit = misfitOf(noRows(batch.schema));
    if (misfit) throw new PermanentError(`${file.name} doesn't fit the table: ${misfit}`);
    if (batch.numRows > 0) add(batch, first);
    first += batch.numRows;
  }
  return { good, bad: bad.sort((a, b) => a.line - b.line) };
}
