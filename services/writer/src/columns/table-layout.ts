import { currentSchema, hasDefault, SchemaError, type TableMetadata } from '@signaldb/iceberg';
import { ConformError } from '@signaldb/otlp-rows';
import { type EncodedFile, type EncodeOptions, type Encoder, type EncoderInput, ParquetError } from '@signaldb/parquet';
import { isBuiltOfRows } from '@signaldb/side-files';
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
  /** Whether provisional files lack a side file. Their rows then have to be encoded again for the table. */
  readonly defersSideFiles: boolean;
  readonly #options: EncodeOptions;
  readonly #partitioning: Partitioning;
  readonly #specId: number;
  /** The names of columns with default values. Rows that lack them get files of their own, which lack them too. */
  readonly #defaults: readonly string[];

  constructor(signal: SignalTable | undefined, metadata: TableMetadata) {
    this.#specId = metadata['default-spec-id'];
    this.#defaults = currentSchema(metadata)
      .fields.filter(hasDefault)
      .map(({ name }) => name);
    this.#partitioning = partitioningOf(metadata);
    this.#options = signal ? encodeOptionsOf(signal) : {};
    this.defersSideFiles = this.#options.sideFilesOfRows?.some(isBuiltOfRows) ?? false;
  }

  /** Whether each partition is one hour of a signal. */
  get isByHour(): boolean {
    return this.#partitioning.kind === 'hour';
  }

  /** Encodes points of one hour in their order, as one row group, with the definitions of their series. */
  async encodeHour(
    encoder: Encoder,
    hour: number,
    points: RecordBatch,
    shared: NonNullable<EncoderInput['shared']>,
  ): Promise<EncodedRows> {
    const { timeColumn = 'time' } = this.#options;
    const files = await encoder.encode([points], { timeColumn, shared, rowGroupRowsMax: points.numRows });
    return {
      parts: files.map((encoded) => ({ encoded, specId: this.#specId, partition: [hour] })),
      schemas: [points, ...shared.batches].map(({ schema }) => schema),
    };
  }

  /**
   * The types of columns may differ between batches if the table was widened in between. Throws ParquetError for values
   * that can't be stored. With `sourceRows`, each file says which rows of `batches` it has. `isProvisional` is
   * for small files that are only read until the commit. A scan of them costs less than their word index. With
   * `isHot`, metrics keep their order, and compaction sorts them.
   */
  async encode(
    encoder: Encoder,
    batches: readonly RecordBatch[],
    { sourceRows = false, isProvisional = false, isHot = false } = {},
  ): Promise<EncodedRows> {
    const keepsOrder = isHot && 'seriesBy' in (this.#options.order ?? []);
    const options = {
      ...this.#options,
      sourceRows,
      ...(keepsOrder && { order: [] }),
      ...(isProvisional && { sideFilesOfRows: [] }),
    };
    const parts: EncodedPart[] = [];
    const schemas: Schema[] = [];
    const byDefaults = Map.groupBy(batches, ({ schema }) =>
      this.#defaults.map((name) => schema.names.includes(name)).join(),
    );
    for (const { schema, batches: alike } of [...byDefaults.values()].flatMap(groupByTypes)) {
      schemas.push(schema);
      const own = await this.#encodeAlike(encoder, alike, { ...options, schema });
      if (sourceRows && alike.length < batches.length) renumber(own, alike, batches);
      parts.push(...own);
    }
    return { schemas, parts };
  }

  async #encodeAlike(
    encoder: Encoder,
    batches: readonly RecordBatch[],
    options: EncodeOptions & { readonly schema: Schema },
  ): Promise<EncodedPart[]> {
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

/** Changes the numbers in `sourceRows` from those among some batches to those among all. */
function renumber(parts: readonly EncodedPart[], some: readonly RecordBatch[], all: readonly RecordBatch[]): void {
  const encoded = new Set(some);
  const numbers: number[] = [];
  let first = 0;
  for (const batch of all) {
    if (encoded.has(batch)) for (let row = 0; row < batch.numRows; row++) numbers.push(first + row);
    first += batch.numRows;
  }
  for (const { encoded: file } of parts) file.sourceRows!.set(file.sourceRows!.map((row) => numbers[row]!));
}

/** Whether an error means that rows can never be stored. */
export const isUnstorable = (error: unknown): boolean =>
  error instanceof SchemaError || error instanceof ParquetError || error instanceof ConformError;
