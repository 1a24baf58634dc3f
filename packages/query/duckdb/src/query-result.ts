import { type Data, makeData, RecordBatch, type Schema, Struct, Table } from 'apache-arrow';
import koffi from 'koffi';
import { arrayLayout, releaseStruct } from './arrow/c-schema.ts';
import { ColumnCopier } from './arrow/column-copier.ts';
import { resultSchema, throwIfError } from './arrow/result-schema.ts';
import { DuckDbError, parseError } from './error.ts';
import type { Calls } from './ffi/calls.ts';
import { library, type Pointer, resultStruct } from './ffi/library.ts';
import { addressOf, cell, wordAt } from './ffi/memory.ts';
import type { Lease } from './lease.ts';
import type { StatementType } from './statement-type.ts';

/** Limits on the size of a result's batches. */
export interface BatchLimits {
  /** Rows per batch (default 65 536). The first batches are smaller, so that the first rows arrive early. */
  readonly batchRows?: number;
  /** A batch that reaches this size is returned even if it has fewer rows (default 16 MiB). */
  readonly batchBytesMax?: number;
  /**
   * Reuses each batch's memory for the next one. Set it only if a batch is no longer needed when the next one is
   * requested.
   */
  readonly reuseMemory?: boolean;
}

/** What a result needs from its query. */
export interface ResultOwner {
  readonly calls: Calls;
  readonly lease: Lease;
  /** Called once, when the C side of the result is freed. */
  readonly onFree: () => void;
  readonly streaming: boolean;
  readonly statementType: StatementType;
  readonly sql: string;
  readonly limits: BatchLimits;
}

const firstBatchRows = 4096;
/** If a chunk has at least this many cells (rows × columns), it is converted on another thread. */
const cellsForThread = 8192;

/**
 * The result of a query, which can be read once. Batches are returned while the query runs. The result occupies the
 * connection until its last batch was read or it was closed. Batches are in JavaScript's memory and stay valid
 * afterwards, unless `reuseMemory` is set.
 */
export class QueryResult implements AsyncIterable<RecordBatch>, AsyncDisposable {
  readonly schema: Schema;
  readonly statementType: StatementType;
  /** The number of rows that an INSERT, UPDATE or DELETE changed. */
  readonly rowsChanged: number;
  readonly #owner: ResultOwner;
  readonly #result: Buffer;
  readonly #byValue: unknown;
  readonly #arrowOptions: Pointer;
  readonly #copiers: readonly ColumnCopier[];
  readonly #batchRows: number;
  readonly #batchBytesMax: number;
  readonly #array = Buffer.allocUnsafeSlow(arrayLayout.bytes);
  #rows = 0;
  #nextBatchRows: number;
  #reading: Promise<unknown> | undefined;
  #state: 'open' | 'ended' | 'closed' = 'open';
  #failure: unknown;

  /** Takes ownership of the `duckdb_result`. */
  constructor(owner: ResultOwner, result: Buffer) {
    const lib = library();
    this.#owner = owner;
    this.#result = result;
    this.#byValue = koffi.decode(result, resultStruct);
    this.#arrowOptions = lib.result_get_arrow_options(result);
    this.statementType = owner.statementType;
    // Asking the library for the changed rows would read a streamed result like a complete one.
    this.rowsChanged = owner.streaming ? 0 : Number(lib.rows_changed(result));
    this.#batchRows = Math.max(1, owner.limits.batchRows ?? 65_536);
    this.#batchBytesMax = owner.limits.batchBytesMax ?? 16 << 20;
    this.#nextBatchRows = Math.min(this.#batchRows, firstBatchRows);
    try {
      this.schema = resultSchema(result, this.#arrowOptions);
      this.#copiers = this.schema.fields.map((field) => new ColumnCopier(field.type, owner.limits.reuseMemory));
    } catch (error) {
      this.#free();
      throw error;
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<RecordBatch> {
    try {
      for (let batch = await this.next(); batch !== undefined; batch = await this.next()) yield batch;
    } finally {
      await this.close();
    }
  }

  /** The next batch, or undefined at the end. */
  async next(): Promise<RecordBatch | undefined> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#state === 'ended') return undefined;
    if (this.#state === 'closed') throw new DuckDbError('Closed', 'the result is closed');
    if (this.#reading !== undefined) throw new DuckDbError('Busy', 'another batch of this result is still being read');
    const reading = this.#read().catch((error: unknown) => Promise.reject(this.#owner.lease.explain(error)));
    this.#reading = reading.catch(() => {});
    try {
      return await reading;
    } catch (error) {
      this.#failure = error;
      this.#end('ended');
      throw this.#failure;
    } finally {
      this.#reading = undefined;
    }
  }

  async #read(): Promise<RecordBatch | undefined> {
    for (;;) {
      this.#owner.lease.throwIfStopped();
      const chunk = await this.#fetch();
      if (chunk === undefined) break;
      try {
        await this.#append(chunk);
      } finally {
        library().destroy_data_chunk(cell(chunk));
      }
      if (
        this.#rows >= this.#nextBatchRows ||
        this.#copiers.reduce((sum, c) => sum + c.bytes, 0) >= this.#batchBytesMax
      ) {
        return this.#takeBatch();
      }
    }
    this.#owner.lease.throwIfStopped();
    const last = this.#rows > 0 ? this.#takeBatch() : undefined;
    this.#end('ended');
    return last;
  }

  async #fetch(): Promise<Pointer | undefined> {
    const lib = library();
    const chunk = (
      this.#owner.streaming
        ? await this.#owner.calls.call(lib.fetch_chunk, this.#byValue)
        : lib.fetch_chunk(this.#byValue)
    ) as Pointer | null;
    if (chunk !== null && chunk !== 0n) return chunk;
    const reason = lib.result_error(this.#result) as string | null;
    if (reason !== null && reason !== '') {
      this.#owner.lease.throwIfStopped();
      throw parseError(reason, this.#owner.sql);
    }
    return undefined;
  }

  async #append(chunk: Pointer): Promise<void> {
    const lib = library();
    const rows = Number(lib.data_chunk_get_size(chunk));
    if (rows === 0) return;
    const large = rows * this.#copiers.length > cellsForThread;
    this.#array.fill(0);
    throwIfError(
      large
        ? await this.#owner.calls.call(lib.data_chunk_to_arrow, this.#arrowOptions, chunk, this.#array)
        : lib.data_chunk_to_arrow(this.#arrowOptions, chunk, this.#array),
    );
    const array = addressOf(this.#array);
    try {
      const children = wordAt(array + arrayLayout.children);
      this.#copiers.forEach((copier, i) => {
        copier.append(wordAt(children + 8 * i), rows);
      });
      this.#rows += rows;
    } finally {
      releaseStruct(array, arrayLayout.release);
    }
  }

  #takeBatch(): RecordBatch {
    const children = this.#copiers.map((copier) => copier.take());
    const batch = batchOf(this.schema, children, this.#rows);
    this.#rows = 0;
    this.#nextBatchRows = Math.min(this.#batchRows, this.#nextBatchRows * 4);
    return batch;
  }

  /** Reads all remaining batches. */
  async batches(): Promise<RecordBatch[]> {
    const all: RecordBatch[] = [];
    for await (const batch of this) all.push(batch);
    return all;
  }

  /** Reads all remaining rows as one table. It has the schema even if there are no rows. */
  async table(): Promise<Table> {
    return new Table(this.schema, await this.batches());
  }

  /** Stops the query if it is running, and frees its resources. May be called twice. */
  async close(): Promise<void> {
    if (this.#state !== 'open') {
      await this.#reading;
      return;
    }
    if (this.#reading !== undefined) {
      this.#owner.lease.interrupt();
      await this.#reading;
    }
    this.#end('closed');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #end(state: 'ended' | 'closed'): void {
    if (this.#state !== 'open') return;
    this.#state = state;
    this.#free();
  }

  #free(): void {
    const lib = library();
    if (this.#arrowOptions !== null) lib.destroy_arrow_options(cell(this.#arrowOptions));
    lib.destroy_result(this.#result);
    this.#owner.onFree();
  }
}

/**
 * Creates a batch with exactly this schema. The constructor of apache-arrow would merge columns with the same name,
 * which SQL allows.
 */
function batchOf(schema: Schema, children: Data[], length: number): RecordBatch {
  const data = makeData({ type: new Struct(schema.fields), length, nullCount: 0, children });
  return Object.assign(Object.create(RecordBatch.prototype), { schema, data, _metadata: new Map() }) as RecordBatch;
}
