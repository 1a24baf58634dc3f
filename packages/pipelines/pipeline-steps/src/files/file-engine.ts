import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { quoteLiteral } from '@signaldb/duckdb';
import type { ArrowSettings } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import type { FileMemory } from './file-memory.ts';

/** Reads and writes files with DuckDB. */
export class FileEngine {
  readonly memory: FileMemory;

  constructor(memory: FileMemory) {
    this.memory = memory;
  }

  /** The rows of a table function, in the order of the file. */
  async *scan(from: string, { skip = 0, batchRows = 65_536 } = {}): AsyncGenerator<RecordBatch> {
    await using connection = await this.memory.connect();
    yield* await connection.query(`SELECT * FROM ${from} OFFSET ${skip}`, { batchRows, batchBytesMax: 4 << 20 });
  }

  /** The values of SQL expressions for the rows of a batch that meet a condition. */
  async select(rows: RecordBatch, list: string, condition = 'true'): Promise<RecordBatch[]> {
    await using connection = await this.memory.connect();
    connection.registerBatches('batches', [rows]);
    return await Readable.from(
      await connection.query(`SELECT ${list} FROM batches AS signaldb_row WHERE ${condition}`),
    ).toArray();
  }

  async column<T>(rows: RecordBatch, expression: string): Promise<T[]> {
    return (await this.select(rows, expression)).flatMap((batch) => [...batch.getChildAt(0)!]);
  }

  /** Writes batches with the same schema to a Parquet file. */
  async writeParquet(path: string, batches: readonly RecordBatch[], codec: ArrowSettings['compression']) {
    await using connection = await this.memory.connect();
    connection.registerBatches('batches', batches);
    const compression = codec === 'none' ? 'uncompressed' : (codec ?? 'zstd');
    await connection.run(`COPY batches TO ${quoteLiteral(path)} (FORMAT parquet, COMPRESSION ${compression})`);
  }

  async encodeParquet(batch: RecordBatch, codec: ArrowSettings['compression']): Promise<Buffer> {
    await using directory = await temporaryDirectory();
    await this.writeParquet(join(directory.path, eventFile), [batch], codec);
    return await readFile(join(directory.path, eventFile));
  }

  async decodeParquet(bytes: Uint8Array, use: (batch: RecordBatch) => Promise<void>): Promise<void> {
    await using directory = await temporaryDirectory();
    await writeFile(join(directory.path, eventFile), bytes);
    for await (const batch of this.scan(parquetScan(join(directory.path, eventFile)))) await use(batch);
  }

  /** Each row as a JSON object. */
  jsonLines(batch: RecordBatch): Promise<string[]> {
    return this.column(batch, 'to_json(signaldb_row)::VARCHAR');
  }
}

/** A path as SQL. DuckDB takes every path as a pattern, so the characters of patterns are escaped. */
const pathLiteral = (path: string): string => quoteLiteral(path.replace(/[*?[]/g, '[$&]'));

export const parquetScan = (path: string): string => `read_parquet(${pathLiteral(path)}, hive_partitioning = false)`;

const eventFile = 'event.parquet';
const temporaryDirectory = () => mkdtempDisposable(join(tmpdir(), 'signaldb-event-'));
