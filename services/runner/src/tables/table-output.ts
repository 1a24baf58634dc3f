import { changeColumn, fitRows, MisfitError } from '@signaldb/fit-rows';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  currentSchema,
  identifierFields,
  sqlTypesOf,
  type TableMetadata,
  takesRows,
  userColumns,
} from '@signaldb/iceberg';
import {
  type Checkpoint,
  isSameSchema,
  noRows,
  PermanentError,
  type SinkTransaction,
  type StepContext,
} from '@signaldb/pipeline';
import {
  type Action,
  alterTable,
  callAction,
  createTable,
  producerMarkOf,
  schemaText,
  tenantHeader,
} from '@signaldb/protocol';
import { isKeyedTable, retentionColumnProperty, retentionProperty, signalTableOf } from '@signaldb/tables';
import { Field, type RecordBatch, Schema } from 'apache-arrow';
import type { RunnerHost } from '../host.ts';
import { loadTable } from './load-table.ts';
import { fitMetricRows } from './metric-rows.ts';
import { Transaction } from './transaction.ts';

export interface OutputTable {
  readonly table: string;
  /** The columns by which later rows replace earlier ones. Empty: rows are appended. */
  readonly key: readonly string[];
  /** The column by whose days a new table is partitioned, and by which its retention is counted. */
  readonly time?: string | undefined;
  readonly retention?: string | undefined;
}

/** A table as it was when it was prepared for rows of a schema. */
interface Target {
  readonly schema: Schema;
  readonly uuid: string | undefined;
  readonly fit: (rows: RecordBatch) => RecordBatch;
}

/** The name under which a table records a step's rounds. */
export const producerOf = (pipeline: string, step: string, pipelineId: string): string =>
  `${pipeline}.${step}.${pipelineId}`;

/** A table that a step writes to, exactly once. It is created if it is missing, and gets the columns that it lacks. */
export class TableOutput implements SinkTransaction {
  readonly #host: RunnerHost;
  readonly #context: StepContext;
  readonly #output: OutputTable;
  readonly #producer: string;
  #target: Target | undefined;
  #open: { readonly transaction: Transaction; readonly uuid: string | undefined } | undefined;

  constructor(output: OutputTable, stepId: string, context: StepContext, host: RunnerHost) {
    this.#host = host;
    this.#context = context;
    this.#output = output;
    this.#producer = producerOf(context.pipeline.name, stepId, context.pipelineId);
  }

  /** Makes the table ready for rows of this schema. Rejects if their types don't fit. A check changes nothing. */
  async prepare(schema: Schema): Promise<void> {
    if (this.#target && isSameSchema(this.#target.schema, schema)) return;
    const signal = signalTableOf(this.#output.table);
    const target = signal
      ? { schema, uuid: undefined, fit: (rows: RecordBatch) => fitMetricRows(rows, signal) }
      : await this.#prepareUserTable(schema);
    try {
      target?.fit(noRows(schema));
    } catch (error) {
      if (!(error instanceof MisfitError)) throw error;
      throw new Error(`its rows don't fit the table ${this.#output.table}: ${error.message}`);
    }
    this.#target = target;
  }

  /** @throws MisfitError if some values don't fit. None of the rows is written then */
  async write(rows: RecordBatch): Promise<void> {
    await this.prepare(rows.schema);
    const { fit, uuid } = this.#target!;
    const fitted = fit(rows);
    this.#open ??= { transaction: this.#begin(uuid), uuid };
    if (this.#open.uuid !== uuid) throw new Error(`the table ${this.#output.table} was replaced`);
    await this.#open.transaction.add(fitted);
  }

  async committed(): Promise<Checkpoint | undefined> {
    const mark = producerMarkOf((await this.#load())?.properties ?? {}, this.#producer);
    return mark && JSON.parse(mark.checkpoint);
  }

  async commit(checkpoint: Checkpoint): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    this.#target = undefined; // Users may alter the table between rounds.
    await open?.transaction.commit(checkpoint.round, JSON.stringify(checkpoint));
  }

  #begin(tableUuid: string | undefined): Transaction {
    const { tenant, signal } = this.#context;
    const { table: tableName } = this.#output;
    const writer = this.#host.membership.pick('writer', `${tenant}/${tableName}`);
    if (!writer) throw new Error('no writer is registered');
    const opening = { kind: 'opening', tenant, tableName, tableUuid, producer: this.#producer } as const;
    return new Transaction(this.#host.clients.get(writer.location), opening, signal);
  }

  #load(): Promise<TableMetadata | undefined> {
    return loadTable(this.#host.catalog, this.#context.tenant, this.#output.table);
  }

  async #prepareUserTable(schema: Schema): Promise<Target | undefined> {
    const { table: name, key, time, retention } = this.#output;
    const { isCheck } = this.#context;
    const fields = schema.fields.filter((field) => key.length === 0 || field.name !== changeColumn);
    const absent = [...key, ...(time ? [time] : [])].find((column) => !fields.some((field) => field.name === column));
    if (absent !== undefined)
      throw new PermanentError(
        `its rows have no column "${absent}". They have: ${fields.map((field) => field.name).join(', ')}`,
      );
    const names = fields.map((field) => field.name.toLowerCase());
    const twice = names.find((column, i) => names.indexOf(column) < i);
    if (twice !== undefined) throw new PermanentError(`its rows have two columns "${twice}". Rename one with AS`);
    let metadata = await this.#load();
    if (!metadata && isCheck) return undefined;
    metadata ??= await this.#create(fields);
    this.#checkKey(metadata);
    const known = new Set(currentSchema(metadata).fields.map((field) => field.name.toLowerCase()));
    const added = fields.filter((field) => !known.has(field.name.toLowerCase()));
    const { properties: present } = metadata;
    const wanted =
      retention === undefined
        ? {}
        : { [retentionProperty]: retention, ...(time && { [retentionColumnProperty]: time }) };
    if (added.length > 0 || Object.entries(wanted).some(([property, value]) => present[property] !== value)) {
      if (isCheck) return undefined;
      await this.#ask(alterTable, {
        name,
        properties: wanted,
        ...(added.length > 0 && { schemaIpc: nullableSchema(added) }),
      });
      metadata = (await this.#load()) ?? metadata;
    }
    const columns = userColumns(currentSchema(metadata), sqlTypesOf(metadata.properties));
    const keys = key.length > 0 ? keyOf(metadata) : undefined;
    return { schema, uuid: metadata['table-uuid'], fit: (rows) => fitRows(rows, { columns, keys }) };
  }

  async #create(fields: readonly Field[]): Promise<TableMetadata> {
    const { table: name, key, time } = this.#output;
    const request = {
      name,
      schemaIpc: nullableSchema(fields),
      ...(key.length > 0 && { tableType: 'primary_key' as const, primaryKey: key }),
      ...(time && { partitionSpec: { fields: [{ column: time, transform: 'day' }] } }),
    };
    const failure = await this.#ask(createTable, request).catch((error: unknown) => error);
    // Another step may have created it at the same time.
    const metadata = await this.#load();
    if (metadata) return metadata;
    const isRefused =
      failure instanceof GrpcError && failure.code !== Status.UNAVAILABLE && failure.code !== Status.CANCELLED;
    throw isRefused ? new Error(`the table ${name} can't be created: ${failure.details}`) : failure;
  }

  #checkKey(metadata: TableMetadata): void {
    const { table, key } = this.#output;
    if (!takesRows(metadata))
      throw new PermanentError(`only other engines write to ${table}, which has Iceberg's format version 3`);
    const [present, wanted] = [keyOf(metadata), key].map((names) =>
      names
        .map((name) => name.toLowerCase())
        .sort()
        .join(', '),
    );
    if (present === wanted) return;
    const show = (names: string | undefined) => (names ? `the primary key (${names})` : 'no primary key');
    throw new PermanentError(
      `the table ${table} has ${show(present)}, but this step writes with ${show(wanted)}. Name the same key, or another table`,
    );
  }

  async #ask<Request>(action: Action<Request, unknown>, request: Request): Promise<void> {
    const { tenant, signal } = this.#context;
    const acceptor = this.#host.membership.pick('acceptor', tenant);
    if (!acceptor) throw new Error('no acceptor is registered');
    await callAction(this.#host.clients.get(acceptor.location), action, request, {
      signal,
      metadata: { [tenantHeader]: tenant },
    });
  }
}

const keyOf = (metadata: TableMetadata): string[] =>
  isKeyedTable(metadata.properties) ? identifierFields(currentSchema(metadata)).map(({ name }) => name) : [];

const nullableSchema = (fields: readonly Field[]): string =>
  schemaText(new Schema(fields.map(({ name, type, metadata }) => new Field(name, type, true, metadata))));
