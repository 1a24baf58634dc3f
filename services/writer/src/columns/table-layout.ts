import { SchemaError, type TableMetadata } from '@signaldb/iceberg';
import { ConformError } from '@signaldb/otlp-rows';
import { type EncodedFile, type EncodeOptions, type Encoder, ParquetError } from '@signaldb/parquet';
import { encodeOptionsOf, hourColumn, type SignalTable } from '@signaldb/tables';
import type { RecordBatch, Schema } from 'apache-arrow';
import { type Partitioning, type PartitionTuple, partitioningOf, partitionRows } from './partitioning.ts';
import { groupByTypes } from './schema-groups.ts';

export interface EncodedPart {
  readonly encoded: EncodedFile;
  /** The partition spec by which the rows were divided. The table may have another one when they are committed. */
  readonly specId: number;
  readonly partition: PartitionTuple;
}

export interface EncodedRows {
  readonly parts: readonly EncodedPart[];
  /** The columns of the parts. There are several sets if a column has several types. */
  readonly schemas: readonly Schema[];
}

/** How rows of a table become files: the columns, their order, and the division into partitions. */
export class TableLayout {
  readonly #options: EncodeOptions;
  readonly #partitioning: Partitioning;
  readonly #specId: number;

  constructor(signal: SignalTable | undefined, metadata: TableMetadata) {
    this.#specId = metadata['default-spec-id'];
    this.#partitioning = partitioningOf(metadata);
    this.#options = signal ? encodeOptionsOf(signal) : {};
  }

  /**
   * The types of columns may differ between batches if the table was widened in between. Throws ParquetError for values
   * that can't be stored.
   */
  async encode(encoder: Encoder, batches: readonly RecordBatch[]): Promise<EncodedRows> {
    const parts: EncodedPart[] = [];
    const schemas: Schema[] = [];
    for (const { schema, batches: alike } of groupByTypes(batches)) {
      schemas.push(schema);
      parts.push(...(await this.#encodeAlike(encoder, alike, schema)));
    }
    return { schemas, parts };
  }

  async #encodeAlike(encoder: Encoder, batches: readonly RecordBatch[], schema: Schema): Promise<EncodedPart[]> {
    const options = { ...this.#options, schema };
    const specId = this.#specId;
    switch (this.#partitioning.kind) {
      case 'none':
        return (await encoder.encode(batches, options)).map((encoded) => ({ encoded, specId, partition: [] }));
      case 'hour': {
        const files = await encoder.encode(batches, { ...options, hourColumn });
        return files.map((encoded) => ({ encoded, specId, partition: [encoded.hour!] }));
      }
      case 'spec': {
        const { partitions, tuples } = partitionRows(batches, this.#partitioning.fields);
        const files = await encoder.encode(batches, { ...options, partitions });
        return files.map((encoded) => ({ encoded, specId, partition: tuples[encoded.partition!]! }));
      }
    }
  }
}

/** Whether an error means that rows can never be stored. */
export const isUnstorable = (error: unknown): boolean =>
  error instanceof SchemaError || error instanceof ParquetError || error instanceof ConformError;
