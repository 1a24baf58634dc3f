import type { MessageSpec, WireReader } from '@signaldb/otlp';
import type { AttributeScope } from '../attributes/attribute-scope.ts';
import type { Column } from '../columns/column.ts';
import type { TextColumn } from '../columns/text.ts';
import { readEntityRef } from './entity-ref.ts';
import type { Envelope, Origin } from './envelope.ts';
import { MessageDecoder, type ReadField } from './message-decoder.ts';

/** The approximate size of a value in a column, relative to its encoded size. */
export const JSON_GROWTH = 2;

/** The functions of the table to which the columns belong. */
interface GrowingTable {
  readonly rows: number;
  readonly attributeCount: number;
  column(name: string): Column;
  readonly columnOf: (name: string) => Column | undefined;
  forgetAttributes(attributeCount: number): void;
}

/**
 * The columns that all rows of a resource (or scope) share. Their values are written once, to its first row. When the
 * resource ends, they are copied to its other rows.
 */
export class OriginColumns {
  open = false;

  readonly #table: GrowingTable;
  readonly #schemaUrl: TextColumn;
  readonly #message: MessageDecoder;
  #start = 0;
  #attributeCount = 0;
  /** The attribute columns that were written for the first row. */
  readonly #written: Column[] = [];
  /** The base columns of the resource or scope. */
  readonly columns: readonly Column[];

  /** @param own the base columns that only resources have, or only scopes */
  constructor(table: GrowingTable, attributes: AttributeScope, message: MessageSpec, own: readonly string[]) {
    const { name } = attributes;
    const names = [`${name}_schema_url`, `${name}_dropped_attributes_count`, `${name}_overflow`, ...own];
    this.#table = table;
    this.#schemaUrl = table.column(`${name}_schema_url`) as TextColumn;
    this.columns = names.map((each) => table.column(each));
    const entityRefs = table.column('resource_entity_refs') as TextColumn;
    const readers: Record<string, ReadField> = {
      attributes: (wire, row, outerEnd) => {
        const end = (wire.length(outerEnd) + wire.pos) | 0;
        const column = attributes.add(wire, row, wire.pos, end);
        if (!this.columns.includes(column)) this.#written.push(column);
        wire.pos = end;
      },
      entityRefs: (wire, row, end) => readEntityRef(entityRefs, row, wire, end),
    };
    this.#message = new MessageDecoder(message, { columnOf: table.columnOf, readers }, `${name}_`);
  }

  /** Starts with the table's next row as the first one. */
  enter(): void {
    this.#start = this.#table.rows;
    this.#attributeCount = this.#table.attributeCount;
    this.#written.length = 0;
    this.open = true;
  }

  /** Writes the first row. */
  write(wire: WireReader, origin: Origin): void {
    if (origin.schemaUrlLength > 0) {
      this.#schemaUrl.append(this.#start, wire, origin.schemaUrlPos, origin.schemaUrlLength);
    }
    const { pieces } = origin;
    this.#message.clear();
    for (let i = 0; i < pieces.length; i += 2) this.#message.read(wire, this.#start, pieces[i]!, pieces[i + 1]!);
    this.#message.append(wire, this.#start);
  }

  /** Copies the values of the first row to all later ones. */
  leave(envelope: Envelope, origin: Origin): void {
    const { rows } = this.#table;
    const start = this.#start;
    this.open = false;
    if (rows === start) {
      for (const column of this.columns) column.truncate(start);
      for (const column of this.#written) column.truncate(start);
      this.#table.forgetAttributes(this.#attributeCount);
      return;
    }
    envelope.spend((rows - start) * origin.bytes * JSON_GROWTH);
    for (const column of this.columns) if (column.rows > start) column.repeat(start, rows);
    for (const column of this.#written) column.repeat(start, rows);
  }
}
