import { recordBatchOf } from '@signaldb/flight';
import { messages, WireReader } from '@signaldb/otlp';
import type { SignalTable } from '@signaldb/tables';
import { hourColumn } from '@signaldb/tables';
import { Field, type RecordBatch, Schema } from 'apache-arrow';
import { AttributeColumns } from '../attributes/attribute-columns.ts';
import { AttributeScope } from '../attributes/attribute-scope.ts';
import type { KeyValueListColumn } from '../attributes/key-value-list.ts';
import { typeOfKind } from '../attributes/kinds.ts';
import type { Column } from '../columns/column.ts';
import { createColumn } from '../columns/create.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import type { Envelope } from './envelope.ts';
import { HourColumn } from './hour-column.ts';
import { OriginColumns } from './origin-columns.ts';

const SERVICE_NAME = new WireReader(new TextEncoder().encode('service.name'));

const ROWS_PAID_AT_ONCE = 4096;
const BYTES_PER_PLACE = 5; // An offset or a small value, and its validity bit.

/** The state of a table, to which it can be reset. */
export interface TableMark {
  readonly rows: number;
  readonly attributes: number;
}

/** Builds a table's batch from the rows of many requests. */
export class TableBuilder {
  readonly table: SignalTable;
  rows = 0;
  #rowsPaid = 0;
  readonly hour: HourColumn;
  /** The attributes of the rows themselves, not of their resource or scope. */
  readonly attributes: AttributeScope;
  readonly #scopes: readonly AttributeScope[];
  readonly #columns: ReadonlyMap<string, Column>;
  readonly #rowColumns: readonly Column[];
  readonly #attributeColumns: AttributeColumns;
  readonly #resource: OriginColumns;
  readonly #scope: OriginColumns;
  #sealed: { readonly columns: string; readonly schema: Schema } | undefined;

  constructor(table: SignalTable, attributeColumnsMax: number) {
    this.table = table;
    this.#attributeColumns = new AttributeColumns(attributeColumnsMax);
    this.#columns = new Map(table.baseSchema.fields.map((field) => [field.name, createColumn(field.type)]));
    this.hour = new HourColumn(this.column(hourColumn) as WordsColumn);
    this.attributes = this.#attributeScope(Object.keys(table.attributes)[0]!);
    const resource = this.#attributeScope('resource');
    const scope = this.#attributeScope('scope');
    this.#scopes = [this.attributes, resource, scope];
    resource.pin(SERVICE_NAME, this.column('service_name') as TextColumn);
    this.#resource = new OriginColumns(this, resource, messages.resource, ['service_name', 'resource_entity_refs']);
    this.#scope = new OriginColumns(this, scope, messages.scope, ['scope_name', 'scope_version']);
    const shared = new Set([...this.#resource.columns, ...this.#scope.columns]);
    this.#rowColumns = [...this.#columns.values()].filter((column) => !shared.has(column));
  }

  #attributeScope(name: string): AttributeScope {
    return new AttributeScope(name, this.#attributeColumns, this.column(`${name}_overflow`) as KeyValueListColumn);
  }

  /** The base column with this name, if the table has it. */
  readonly columnOf = (name: string): Column | undefined => this.#columns.get(name);

  /** The base column with this name. */
  column(name: string): Column {
    const column = this.#columns.get(name);
    if (!column) throw new TypeError(`${this.table.name} has no column ${name}`);
    return column;
  }

  /** The size of the rows in bytes. */
  get bytes(): number {
    if (this.rows === 0) return 0; // Most builders of metrics have none.
    let bytes = 0;
    for (const column of this.#columns.values()) bytes += column.byteLength;
    for (const key of this.#attributeColumns.active) bytes += key.column!.byteLength;
    return bytes;
  }

  /** Called before each row. Starts the envelope's current resource and scope, if they haven't been started. */
  enter(envelope: Envelope): void {
    if (this.rows >= this.#rowsPaid) this.#payRows(envelope);
    if (!this.#resource.open) {
      this.#resource.enter();
      this.#resource.write(envelope.wire, envelope.resource);
    }
    if (!this.#scope.open) this.#scope.enter();
  }

  /** Counts the memory of some thousand rows in all columns in advance. */
  #payRows(envelope: Envelope): void {
    this.#rowsPaid = this.rows + ROWS_PAID_AT_ONCE;
    envelope.spend(ROWS_PAID_AT_ONCE * this.rowPlacesBytes);
  }

  /** What a row takes in all columns, even without values. */
  get rowPlacesBytes(): number {
    return (this.#columns.size + this.#attributeColumns.active.length) * BYTES_PER_PLACE;
  }

  leaveScope(envelope: Envelope): void {
    if (!this.#scope.open) return;
    this.#scope.write(envelope.wire, envelope.scope);
    this.#scope.leave(envelope, envelope.scope);
  }

  leaveResource(envelope: Envelope): void {
    if (this.#resource.open) this.#resource.leave(envelope, envelope.resource);
  }

  get mark(): TableMark {
    return { rows: this.rows, attributes: this.#attributeColumns.active.length };
  }

  /** Resets the table to the mark. */
  truncate(mark: TableMark): void {
    this.#resource.open = this.#scope.open = false;
    for (const column of this.#columns.values()) column.truncate(mark.rows);
    for (const key of this.#attributeColumns.active) key.column!.truncate(mark.rows);
    this.#attributeColumns.truncate(mark.attributes);
    this.rows = this.#rowsPaid = mark.rows;
  }

  /** The number of attribute columns. `dropRow` needs the number from before the row. */
  get attributeCount(): number {
    return this.#attributeColumns.active.length;
  }

  /** Removes the current row, which `rows++` hasn't completed yet. Its resource and scope are kept. */
  dropRow(attributeCount: number): void {
    for (const column of this.#rowColumns) column.truncate(this.rows);
    for (const key of this.#attributeColumns.active) {
      if (key.scope === this.attributes.name) key.column!.truncate(this.rows);
    }
    this.#attributeColumns.truncate(attributeCount);
  }

  /** Removes the attribute columns that were added since there were `attributeCount`. They have no rows any more. */
  forgetAttributes(attributeCount: number): void {
    this.#attributeColumns.truncate(attributeCount);
  }

  /** Returns all rows and starts again. */
  seal(): RecordBatch {
    const { rows } = this;
    const schema = this.#sealedSchema();
    const children = this.table.baseSchema.fields.map((field) => this.column(field.name).take(rows));
    for (const key of this.#attributeColumns.active) children.push(key.column!.take(rows));
    for (const scope of this.#scopes) scope.forgetUnusedKeys();
    this.#attributeColumns.truncate(0);
    this.rows = this.#rowsPaid = 0;
    return recordBatchOf(schema, children, rows);
  }

  /**
   * Returns the last batch's schema object if the columns are the same, so that values derived from it, such as its
   * encoded form, can be reused.
   */
  #sealedSchema(): Schema {
    const keys = [...this.#attributeColumns.active];
    const columns = keys.map(({ kind, columnName }) => `${kind} ${columnName}`).join('\0');
    if (this.#sealed?.columns !== columns) {
      const attributes = keys.map(({ kind, columnName }) => new Field(columnName, typeOfKind(kind), true));
      this.#sealed = { columns, schema: new Schema([...this.table.baseSchema.fields, ...attributes]) };
    }
    return this.#sealed.schema;
  }
}
