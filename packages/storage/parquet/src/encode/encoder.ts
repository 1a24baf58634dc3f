import { Task } from '@signaldb/runtime/scheduler';
import { LazyThread } from '@signaldb/runtime/threads';
import { type Field, type RecordBatch, Schema } from 'apache-arrow';
import pLimit from 'p-limit';
import { ParquetError } from '../format/footer.ts';
import type { EncodedFile, EncodeOptions } from './encode.ts';
import { layoutOf, type PackedColumn, type PackedRows, packColumns } from './pack.ts';
import { type Allocator, freshMemory, SharedPackingBuffer } from './packing-buffer.ts';
import { encodeWithSideFiles, type SideFileFunctions } from './with-side-files.ts';

export interface EncoderOptions {
  /** The number of threads that encode. 0 means the calling thread. Default 1. */
  readonly workers?: number;
  /** A thread ends after so long without a call, which frees about 15 MB. Default 75 s, so it stays for a call a minute. */
  readonly idleMsMax?: number;
  /** How to build side files. Default: none are built. */
  readonly sideFiles?: SideFileBuilder;
}

export interface SideFileBuilder extends SideFileFunctions {
  /** The module for the threads. It must call `serveEncoder` with the same functions. Not needed without threads. */
  readonly worker?: URL;
}

export interface EncoderInput {
  readonly schema?: Schema;
  /**
   * Further columns, whose values many rows share: each row has those of the row `rowOf[row]` of these batches. Other
   * options can't name these columns.
   */
  readonly shared?: { readonly batches: readonly RecordBatch[]; readonly rowOf: Int32Array };
}

/** Batches with the columns that are taken from them. */
interface Input {
  readonly batches: readonly RecordBatch[];
  readonly schema: Schema;
}

/**
 * Encodes batches without blocking the event loop. They are copied for the threads column by column (about 0.2 µs per
 * row of 70 columns) while others work too, so they must not change until the call has ended. Calls run concurrently if
 * there are several threads; others wait in order.
 */
export interface Encoder {
  /**
   * Encodes the rows of all batches into files. `schema` determines the columns (default: the columns of all batches,
   * in order of appearance), of which batches may lack some. Throws ParquetError for types that can't be stored. Any
   * other error means that the thread has crashed; the next call starts a new one.
   */
  encode(batches: readonly RecordBatch[], options?: EncodeOptions & EncoderInput): Promise<EncodedFile[]>;
  /** Waits for running calls. May be called twice. */
  close(): Promise<void>;
}

/** What the thread offers. */
export interface EncoderProcedures {
  encode(request: { readonly packed: PackedRows; readonly options: EncodeOptions }): Promise<EncodedFile[]>;
}

/** The columns of all batches, in order of appearance. Throws ParquetError if a column has different types. */
export function unionSchema(batches: readonly RecordBatch[]): Schema {
  const fields = new Map<string, Field>();
  for (const { schema } of batches) {
    for (const field of schema.fields) {
      const known = fields.get(field.name);
      if (!known) fields.set(field.name, field);
      else if (known !== field && String(known.type) !== String(field.type))
        throw new ParquetError(
          `column ${field.name} has the type ${known.type} in one batch and ${field.type} in another`,
        );
    }
  }
  return new Schema([...fields.values()]);
}

// The file is next to this one: as source code during development, compiled in a container image.
const plainWorker = new URL(
  import.meta.url.endsWith('.ts') ? './encode-worker.ts' : './encode-worker.js',
  import.meta.url,
);

export function createEncoder({ workers = 1, idleMsMax = 75_000, sideFiles }: EncoderOptions = {}): Encoder {
  const threads = Array.from({ length: workers }, () => new EncodeThread(sideFiles?.worker ?? plainWorker, idleMsMax));
  let closed = false;
  return {
    async encode(batches, { schema, shared, ...options } = {}) {
      if (closed) throw new Error('the encoder is closed');
      const inputs = [{ batches, schema: schema ?? unionSchema(batches) }];
      if (shared) inputs.push({ batches: shared.batches, schema: unionSchema(shared.batches) });
      const pack = (memory: Allocator) => packInputs(inputs, shared?.rowOf, memory, threads.length > 0);
      if (threads.length === 0) return encodeWithSideFiles(await pack(freshMemory), options, sideFiles);
      return threads.reduce((a, b) => (b.pending < a.pending ? b : a)).run(pack, options);
    },
    async close() {
      closed = true;
      await Promise.all(threads.map((thread) => thread.close()));
    },
  };
}

/** @param inputs the rows, and then those that they share */
async function packInputs(
  inputs: readonly Input[],
  rowOf: Int32Array | undefined,
  memory: Allocator,
  mayYield: boolean,
): Promise<PackedRows> {
  const data: PackedColumn[] = [];
  const task = new Task(['commits', 'rows']);
  for (const { batches, schema } of inputs)
    for (const column of packColumns(batches, schema, memory)) {
      data.push(column);
      if (mayYield) await task.pause();
    }
  const layouts = inputs.map(({ batches, schema }) => layoutOf(batches, schema));
  const shared = rowOf && { firstColumn: layouts[0]!.columns.length, rowOf };
  return {
    rows: layouts[0]!.rows,
    columns: layouts.flatMap(({ columns }) => columns),
    data,
    ...(shared && { shared }),
  };
}

/** At a light load, the packing buffer would hold a minute of rows all the time, for one call a minute. */
const bufferIdleMsMax = 10_000;

/** A worker thread, which takes one call at a time. It starts with a call, and ends when it has long been idle. */
class EncodeThread {
  readonly #thread: LazyThread<EncoderProcedures>;
  readonly #inTurn = pLimit(1);
  readonly #idleTimers: readonly NodeJS.Timeout[];
  #memory = new SharedPackingBuffer();

  constructor(module: URL, idleMsMax: number) {
    this.#thread = new LazyThread(module, ParquetError);
    const whenIdle = (ms: number, release: () => unknown) => setTimeout(() => this.pending || release(), ms).unref();
    this.#idleTimers = [
      whenIdle(bufferIdleMsMax, () => (this.#memory = new SharedPackingBuffer())),
      whenIdle(idleMsMax, () => this.#end()),
    ];
  }

  get pending(): number {
    return this.#inTurn.activeCount + this.#inTurn.pendingCount;
  }

  run(pack: (memory: Allocator) => Promise<PackedRows>, options: EncodeOptions): Promise<EncodedFile[]> {
    return this.#inTurn(async () => {
      const memory = this.#memory.take();
      const packed = await pack(memory);
      this.#memory.note(memory);
      return this.#thread.call('encode', { packed, options }).finally(() => {
        for (const timer of this.#idleTimers) timer.refresh();
      });
    });
  }

  /** The next call starts a new thread. */
  #end(): Promise<void> {
    return this.#inTurn(() => this.#thread.close());
  }

  close(): Promise<void> {
    for (const timer of this.#idleTimers) clearTimeout(timer);
    return this.#end();
  }
}
