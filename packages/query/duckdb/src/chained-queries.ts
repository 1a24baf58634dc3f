// A table function that returns the rows of several queries, one after another. Each query is asked for when the one
// before it has ended, runs on a second connection, and passes its vectors on without a copy.
// https://duckdb.org/docs/stable/clients/c/table_functions
import koffi from 'koffi';
import { DuckDbError, parseError } from './error.ts';
import { library, type Pointer, resultBytes, resultStruct } from './ffi/library.ts';
import { cell, cString, pointerIn } from './ffi/memory.ts';
import { quoteIdentifier } from './quote.ts';

export interface ChainedTable {
  /** A scan that needs no column reads the first one. */
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  /** An estimate, by which DuckDB orders joins. */
  readonly rows: number;
}

/** One pass over a table. A statement may make several at the same time. */
export interface ChainedScan {
  readonly id: number;
  /** The positions of the table, and of the columns that the scan reads. */
  readonly table: number;
  readonly columns: readonly number[];
}

export interface QuerySource {
  readonly tables: readonly ChainedTable[];
  /** A query that has the scan's columns, or undefined after the last one. It may block the thread. */
  nextQuery(scan: ChainedScan): string | undefined;
  /** Called once for each scan that has asked for a query. */
  onEnd(scan: ChainedScan): void;
  /** DuckDB passes only the message on to the statement. */
  onError(error: unknown): void;
}

const withInfo = koffi.pointer(koffi.proto('void', ['void *']));
const withChunk = koffi.pointer(koffi.proto('void', ['void *', 'void *']));
const bigintTypeId = 5;

function connect(database: Pointer): { readonly pointer: Pointer } & Disposable {
  const connection = cell();
  if (library().connect(database, connection) !== 0) throw new DuckDbError('INTERNAL', 'DuckDB rejected a connection');
  return { pointer: pointerIn(connection), [Symbol.dispose]: () => library().disconnect(connection) };
}

/** The chunks of a query. Each is valid until the next one is taken. @throws DuckDbError */
function* chunksOf(connection: Pointer, sql: string): Generator<Pointer, void> {
  const lib = library();
  const statement = cell();
  const result = Buffer.alloc(resultBytes);
  try {
    if (lib.prepare(connection, cString(sql), statement) !== 0)
      throw parseError(lib.prepare_error(pointerIn(statement)));
    if (lib.execute_prepared_streaming(pointerIn(statement), result) !== 0) throw parseError(lib.result_error(result));
    const byValue = koffi.decode(result, resultStruct);
    for (let chunk = lib.fetch_chunk(byValue); chunk; chunk = lib.fetch_chunk(byValue)) {
      try {
        if (lib.data_chunk_get_size(chunk) > 0) yield chunk;
      } finally {
        lib.destroy_data_chunk(cell(chunk));
      }
    }
    const reason = lib.result_error(result);
    if (reason) throw parseError(reason);
  } finally {
    lib.destroy_result(result);
    lib.destroy_prepare(statement);
  }
}

function* chunksOfScan(database: Pointer, source: QuerySource, scan: ChainedScan): Generator<Pointer, void> {
  const columns = scan.columns.map((i) => source.tables[scan.table]!.columns[i]!);
  // A vector of another type would crash the process.
  const typed = columns.map(({ name, type }) => `${quoteIdentifier(name)}::${type}`).join(', ');
  try {
    using connection = connect(database);
    for (let sql = source.nextQuery(scan); sql !== undefined; sql = source.nextQuery(scan))
      yield* chunksOf(connection.pointer, `SELECT ${typed} FROM (${sql})`);
  } finally {
    source.onEnd(scan);
  }
}

/**
 * The function `name(table)`. DuckDB's calls reach it through the event loop of the thread that has created it, so that
 * thread must not run the statement itself. A function can't be removed, so the thread has to outlive the database.
 */
export class ChainedQueries {
  readonly #definition: Pointer;
  readonly #scans = new Map<number, { readonly width: number; readonly chunks: Generator<Pointer, void> }>();
  readonly #onScanFreed: unknown;
  #served: { readonly database: Pointer; readonly source: QuerySource } | undefined;
  #lastId = 0;

  constructor(name: string) {
    const lib = library();
    const definition = lib.create_table_function();
    const parameter = lib.create_logical_type(bigintTypeId);
    lib.table_function_set_name(definition, cString(name));
    lib.table_function_add_parameter(definition, parameter);
    lib.destroy_logical_type(cell(parameter));
    lib.table_function_supports_projection_pushdown(definition, true);
    const bind = (info: Pointer) => this.#reporting(info, lib.bind_set_error, () => this.#bind(info));
    const init = (info: Pointer) => this.#reporting(info, lib.init_set_error, () => this.#init(info));
    const fill = (info: Pointer, chunk: Pointer) =>
      this.#reporting(info, lib.function_set_error, () => this.#fill(info, chunk));
    lib.table_function_set_bind(definition, koffi.register(bind, withInfo));
    lib.table_function_set_init(definition, koffi.register(init, withInfo));
    lib.table_function_set_function(definition, koffi.register(fill, withChunk));
    this.#onScanFreed = koffi.register((id: Pointer) => this.#endScan(Number(id)), withInfo);
    this.#definition = definition;
  }

  /** Adds the function to the database with this `address`. Call it once for each database. @throws DuckDbError */
  register(database: Pointer): void {
    using connection = connect(database);
    if (library().register_table_function(connection.pointer, this.#definition) !== 0)
      throw new DuckDbError('INTERNAL', 'DuckDB rejected a table function');
  }

  /** Serves the tables of a source until `end`. */
  begin(database: Pointer, source: QuerySource): void {
    this.#served = { database, source };
  }

  /** Closes all connections of the function. Call it when no statement uses the function any more. */
  end(): void {
    for (const id of this.#scans.keys()) this.#endScan(id);
    this.#served = undefined;
  }

  #reporting(info: Pointer, setError: (info: Pointer, message: Buffer) => void, step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#served?.source.onError(error);
      setError(info, cString(String(error)));
    }
  }

  #bind(info: Pointer): void {
    const lib = library();
    const { database, source } = this.#served!;
    const argument = lib.bind_get_parameter(info, 0);
    const table = Number(lib.get_int64(argument));
    lib.destroy_value(cell(argument));
    const { columns, rows } = source.tables[table]!;
    using connection = connect(database);
    // The C interface can't parse the name of a type.
    for (const nulls of chunksOf(connection.pointer, `SELECT ${columns.map(({ type }) => `NULL::${type}`).join()}`)) {
      for (const [i, { name }] of columns.entries()) {
        const type = lib.vector_get_column_type(lib.data_chunk_get_vector(nulls, i));
        lib.bind_add_result_column(info, cString(name), type);
        lib.destroy_logical_type(cell(type));
      }
    }
    lib.bind_set_cardinality(info, rows, false);
    lib.bind_set_bind_data(info, table, null);
  }

  #init(info: Pointer): void {
    const lib = library();
    const { database, source } = this.#served!;
    const width = Number(lib.init_get_column_count(info));
    const columns = Array.from({ length: width }, (_, i) => Number(lib.init_get_column_index(info, i)));
    const scan = { id: ++this.#lastId, table: Number(lib.init_get_bind_data(info)), columns };
    this.#scans.set(scan.id, { width, chunks: chunksOfScan(database, source, scan) });
    lib.init_set_init_data(info, scan.id, this.#onScanFreed);
  }

  #fill(info: Pointer, output: Pointer): void {
    const lib = library();
    const { width, chunks } = this.#scans.get(Number(lib.function_get_init_data(info)))!;
    const { done, value: chunk } = chunks.next();
    if (done) return;
    for (let i = 0; i < width; i++)
      lib.vector_reference_vector(lib.data_chunk_get_vector(output, i), lib.data_chunk_get_vector(chunk, i));
    lib.data_chunk_set_size(output, lib.data_chunk_get_size(chunk));
  }

  #endScan(id: number): void {
    this.#scans.get(id)?.chunks.return();
    this.#scans.delete(id);
  }
}
