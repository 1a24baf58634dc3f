// The decode stage of a batch: it gets the columns of its table, and the key by which its retry is recognized.
import type { ArrowMeter } from '@signaldb/cluster';
import { fitRows, MisfitError } from '@signaldb/fit-rows';
import { decodingMsOf } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { RecordBatch, Schema } from 'apache-arrow';
import type { BatchKey, TableRows } from '../stages/write.ts';
import type { UserTable, UserTables } from '../user-tables/user-tables.ts';
import { batchFingerprint } from '../wal/batch-fingerprint.ts';
import { createBatchNumbers } from './batch-numbers.ts';
import { StreamColumns } from './stream-columns.ts';

/** What the client has said about a batch. */
export interface BatchTarget {
  readonly table: string;
  readonly idempotencyKey?: string | undefined;
  /** The version of the table's schema that the batch is written for. */
  readonly schemaId?: number | undefined;
}

interface FittedBatch {
  readonly table: UserTable;
  readonly rows: RecordBatch;
}

/** Decodes the batches of one stream. */
export class BatchDecoder {
  readonly #tenant: string;
  readonly #tables: UserTables;
  readonly #arrow: ArrowMeter;
  readonly #columns = new StreamColumns();
  readonly #numbers = createBatchNumbers();
  /** By name, the UUID of each table that the stream has written to last. */
  readonly #written = new Map<string, string>();

  constructor(tenant: string, tables: UserTables, arrow: ArrowMeter) {
    this.#tenant = tenant;
    this.#tables = tables;
    this.#arrow = arrow;
  }

  /** Resolves a schema's names now, although its first batch may come much later. That one reports a missing table. */
  async announce(schema: Schema, { table, schemaId }: BatchTarget): Promise<void> {
    const opened = await this.open(schema, table).catch(() => undefined);
    if (opened) this.#columns.bind(schema, opened, schemaId);
  }

  /** The table as it has been since a schema arrived. @throws GrpcError NOT_FOUND */
  open(schema: Schema, table: string): Promise<UserTable> {
    return this.#tables.open(this.#tenant, table, this.#columns.sinceMs(schema));
  }

  /** @throws GrpcError INVALID_ARGUMENT if the batch doesn't fit, and as `checkTables` does */
  async decode(batch: RecordBatch, target: BatchTarget): Promise<TableRows> {
    const decodingMs = decodingMsOf(batch);
    if (decodingMs !== undefined) this.#arrow.deserialized(decodingMs);
    const fitted = await this.#fit(batch, target).catch((error) => this.#reject(error, batch, target));
    const { uuid, name } = fitted.table;
    const former = this.#written.get(name);
    if (former !== undefined && former !== uuid) this.#checkKept(name, former);
    this.#written.set(name, uuid);
    const key = target.idempotencyKey === undefined ? undefined : this.#keyOf(target.idempotencyKey, fitted);
    return { table: { tenant: this.#tenant, table: name, tableUuid: uuid }, batch: fitted.rows, key };
  }

  /** Call this after the last batch. @throws GrpcError ABORTED if batches may have gone to a table that was replaced */
  async checkTables(): Promise<void> {
    const sinceMs = performance.now();
    const check = async ([name, uuid]: [string, string]): Promise<void> => {
      await this.#tables.open(this.#tenant, name, sinceMs).catch(() => {}); // A dropped table takes all its rows along.
      this.#checkKept(name, uuid);
    };
    await Promise.all(Array.from(this.#written, check));
  }

  #checkKept(name: string, uuid: string): void {
    if (!this.#tables.wasReplaced(uuid)) return;
    throw new GrpcError(
      Status.ABORTED,
      `table "${name}" was replaced while this stream was open. The new table has none of the stream's batches, although some may have been acknowledged after the change: send those that it needs in a new stream`,
    );
  }

  async #fit(batch: RecordBatch, { table, schemaId }: BatchTarget): Promise<FittedBatch> {
    const columns = this.#columns;
    const fit = (opened: UserTable): FittedBatch => ({
      table: opened,
      rows: fitRows(columns.withCurrentNames(batch, opened, schemaId), opened),
    });
    const opened = await this.open(batch.schema, table);
    try {
      if (!columns.namesNewer(batch.schema, opened, schemaId)) return fit(opened);
    } catch (error) {
      if (!(error instanceof MisfitError)) throw error;
    }
    return fit(await this.#tables.reload(this.#tenant, table)); // The table may have changed since it was opened.
  }

  async #reject(error: unknown, batch: RecordBatch, target: BatchTarget): Promise<never> {
    if (!(error instanceof MisfitError)) throw error;
    this.#arrow.validationFailed();
    // If even a batch without rows doesn't fit, the cause is its schema and not a value.
    await this.#fit(batch.slice(0, 0), target).catch(() => this.#arrow.compatibilityFailed());
    const message = `table "${target.table}": ${error.message}`;
    throw new GrpcError(Status.INVALID_ARGUMENT, message, undefined, { cause: error });
  }

  #keyOf(name: string, { rows, table }: FittedBatch): BatchKey {
    return {
      name,
      number: this.#numbers.next(`${table.uuid}/${name}`),
      fingerprint: batchFingerprint(rows),
      formerTable: table.hasKeysByName ? table.name : undefined,
    };
  }
}
