// DELETE and TRUNCATE for a table without a primary key: a row is deleted if it equals one that the router sends.
import { quoteIdentifier, readParquet } from '@signaldb/duckdb';
import { fitRows } from '@signaldb/fit-rows';
import { currentSchema, sqlTypesOf, type TableMetadata, userColumns } from '@signaldb/iceberg';
import type { TransactionMessage } from '@signaldb/protocol';
import { withoutReplaced } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';
import { expressionsOf, openDataFile } from '../files/foreign-files.ts';
import { writeEncoded } from '../files/hot-files.ts';
import { ScratchFiles } from '../files/scratch-files.ts';
import { onShownValues } from '../maintenance/erasure/shown-values.ts';
import { changed, type RowRemover } from '../maintenance/rewrite/row-remover.ts';
import { type MaintainedTable, maintainedTable } from '../table/maintained-table.ts';
import type { WriterContext } from '../writer-context.ts';

type Opening = Extract<TransactionMessage, { kind: 'deletion' }>;

/** Columns of users can have any name but those that SignalDB uses itself. */
const nameOf = (place: number): string => `"signaldb deleted ${place}"`;

export class Deletion {
  readonly #context: WriterContext;
  readonly #remover: RowRemover;
  readonly #opening: Opening;
  readonly #table: MaintainedTable;
  readonly #metadata: TableMetadata;
  readonly #scratch: ScratchFiles;
  /** A query for each local file with rows to delete. */
  readonly #queries: string[] = [];
  #rows = 0;

  /** @throws GrpcError ABORTED if the table was replaced or altered since the rows were read */
  static async open(context: WriterContext, remover: RowRemover, opening: Opening): Promise<Deletion> {
    const { tenant, tableName: name, tableUuid, schemaId } = opening;
    const table = maintainedTable(context, tenant, name, await context.catalog.loadTable(tenant, name));
    const { metadata } = table.state;
    if (metadata['table-uuid'] !== tableUuid || metadata['current-schema-id'] !== schemaId) throw changed(table);
    return new Deletion(context, remover, opening, table);
  }

  private constructor(context: WriterContext, remover: RowRemover, opening: Opening, table: MaintainedTable) {
    this.#context = context;
    this.#remover = remover;
    this.#opening = opening;
    this.#table = table;
    this.#metadata = table.state.metadata;
    this.#scratch = new ScratchFiles(context);
  }

  /** The rows are encoded like the table's own, so that both are read as the same values. */
  async add(batch: RecordBatch): Promise<void> {
    const { planned, layout } = this.#table.state;
    const schema = currentSchema(this.#metadata);
    const columns = userColumns(schema, sqlTypesOf(this.#metadata.properties));
    const { parts } = await layout.encode(this.#context.encoder, [
      planned.fit(fitRows(batch, { columns, keys: undefined })),
    ]);
    for (const { encoded } of parts) {
      const path = this.#scratch.newPath({ hasSideFiles: true });
      await writeEncoded(path, encoded);
      const values = expressionsOf(await openDataFile(path, this.#metadata), withoutReplaced(schema.fields));
      const list = values.map((sql, i) => `${sql} AS ${nameOf(i)}`).join(', ');
      this.#queries.push(`SELECT DISTINCT ${list} FROM ${readParquet(path)}`);
    }
    this.#rows += batch.numRows;
  }

  async commit(_end: unknown, signal: AbortSignal): Promise<void> {
    const { allRows } = this.#opening;
    if (allRows !== undefined) return this.#remover.remove(this.#table, { expectedRows: allRows, signal });
    const [first, ...others] = this.#queries;
    if (first === undefined) return;
    const schema = currentSchema(this.#metadata);
    const areEqual = withoutReplaced(schema.fields).map(
      ({ name }, i) => `${nameOf(i)} IS NOT DISTINCT FROM ${quoteIdentifier(name)}`,
    );
    await this.#remover.remove(this.#table, {
      setup: [`CREATE TABLE deleted AS ${first}`, ...others.map((query) => `INSERT INTO deleted ${query}`)],
      where: onShownValues(`EXISTS (SELECT 1 FROM deleted WHERE ${areEqual.join(' AND ')})`, schema),
      expectedRows: this.#rows,
      signal,
    });
  }

  close(): Promise<void> {
    return this.#scratch[Symbol.asyncDispose]();
  }
}
