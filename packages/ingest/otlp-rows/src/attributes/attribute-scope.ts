import { validUtf8, type WireReader } from '@signaldb/otlp';
import type { BoolColumn } from '../columns/bool.ts';
import type { Column } from '../columns/column.ts';
import type { ListColumn } from '../columns/list.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import { KeyValueCursor } from './any-value-json.ts';
import type { AttributeColumns } from './attribute-columns.ts';
import { AttributeKey, KEY_BYTES_MAX, KeyTable } from './key-table.ts';
import { addKeyText, addKeyValue, type KeyValueListColumn } from './key-value-list.ts';
import { LIST, ValueKind } from './kinds.ts';
import { nextElement } from './next-element.ts';
import { ValueCursor } from './value-cursor.ts';

/**
 * The attributes of one scope of a table. Writes KeyValue messages to typed columns, or to the overflow column if an
 * attribute has no column.
 */
export class AttributeScope {
  readonly name: string;
  readonly overflow: KeyValueListColumn;
  readonly #columns: AttributeColumns;
  readonly #value = new ValueCursor();
  readonly #entry = new KeyValueCursor();
  #keys = new KeyTable();

  constructor(name: string, columns: AttributeColumns, overflow: KeyValueListColumn) {
    this.name = name;
    this.#columns = columns;
    this.overflow = overflow;
  }

  /** Makes a text column of the base schema store the attribute with the key `name`. */
  pin(name: WireReader, column: TextColumn): void {
    const key = new AttributeKey(this.name, new TextDecoder().decode(name.bytes), name, 0, name.size);
    key.kind = key.columnKind = ValueKind.Text;
    key.column = column;
    this.#columns.pin(key);
    this.#keys.add(key);
  }

  /** Forgets the keys without a column in the current batch, and frees the buffers of their columns. */
  forgetUnusedKeys(): void {
    const keys = this.#keys.keys();
    const used = keys.filter(({ kind }) => kind !== 0);
    if (used.length === keys.length) return;
    this.#keys = new KeyTable();
    for (const key of used) {
      key.next = undefined;
      this.#keys.add(key);
    }
  }

  /** Adds the KeyValue in [pos, end) to `row`. Returns the column that stores it. */
  add(wire: WireReader, row: number, pos: number, end: number): Column {
    const { bytes } = wire;
    const keyPos = (pos + 2) | 0;
    const keyLength = bytes[(pos + 1) | 0]!;
    const valuePos = (keyPos + keyLength + 2) | 0;
    const valueLength = (end - valuePos) | 0;
    // Nearly every attribute has this form: a short key, then a short value, and nothing else.
    if (
      valuePos > end ||
      valueLength >= 0x80 ||
      keyLength >= 0x80 ||
      bytes[pos] !== 0x0a ||
      bytes[(valuePos - 2) | 0] !== 0x12 ||
      bytes[(valuePos - 1) | 0] !== valueLength
    ) {
      return this.#addUnusual(wire, row, pos, end);
    }
    const key = this.#keys.find(wire, keyPos, keyLength);
    // Most values are text, for a key with a text column.
    const length = (valueLength - 2) | 0;
    if (key?.kind === ValueKind.Text && bytes[valuePos] === 0x0a && bytes[(valuePos + 1) | 0] === length) {
      const column = key.column as TextColumn;
      if (column.rows <= row) {
        column.append(row, wire, (valuePos + 2) | 0, length);
        return column;
      }
    }
    return this.#addValue(wire, row, key, keyPos, keyLength, valuePos, end);
  }

  /** Adds an attribute whose value is the text at `valuePos`. */
  addText(wire: WireReader, row: number, keyPos: number, keyLength: number, valuePos: number, length: number): void {
    const key = this.#keys.find(wire, keyPos, keyLength);
    const column =
      key?.kind === ValueKind.Text ? key.column : this.#activate(wire, keyPos, keyLength, key, ValueKind.Text);
    if (column === undefined) addKeyText(this.overflow, row, wire, keyPos, keyLength, valuePos, length);
    else (column as TextColumn).append(row, wire, valuePos, length);
  }

  /** Adds a KeyValue of any form. */
  #addUnusual(wire: WireReader, row: number, pos: number, end: number): Column {
    const entry = this.#entry;
    entry.read(wire, pos, end);
    const keyLength = entry.keyEnd - entry.keyPos;
    const key = this.#keys.find(wire, entry.keyPos, keyLength);
    return this.#addValue(wire, row, key, entry.keyPos, keyLength, entry.valuePos, entry.valueEnd);
  }

  /** Adds an AnyValue of any kind. */
  #addValue(
    wire: WireReader,
    row: number,
    key: AttributeKey | undefined,
    keyPos: number,
    keyLength: number,
    pos: number,
    end: number,
  ): Column {
    const value = this.#value;
    value.read(wire, pos, end);
    const kind = value.kind === ValueKind.Array ? elementKind(wire, value.pos, value.end) : value.kind;
    let column: Column | undefined;
    if (isColumnKind(kind)) {
      column = key?.kind === kind ? key.column : this.#activate(wire, keyPos, keyLength, key, kind);
    }
    if (column === undefined || column.rows > row) {
      addKeyValue(this.overflow, row, wire, keyPos, keyLength, pos, end);
      return this.overflow;
    }
    appendValue(column, kind, row, wire, value);
    return column;
  }

  #activate(
    wire: WireReader,
    pos: number,
    length: number,
    known: AttributeKey | undefined,
    kind: number,
  ): Column | undefined {
    if (this.#columns.full || (known && known.kind !== 0)) return undefined;
    if (known) return this.#columns.activate(known, kind);
    const bytes = wire.bytes.subarray(pos, pos + length);
    if (length === 0 || length > KEY_BYTES_MAX || bytes.includes(0) || !validUtf8(bytes, 0, length)) return undefined;
    const name = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
    // Rows that were rejected or rolled back leave their keys here, with columns that take memory.
    if (this.#keys.size > 2 * this.#columns.max) this.forgetUnusedKeys();
    const key = new AttributeKey(this.name, name, wire, pos, length);
    const column = this.#columns.activate(key, kind);
    if (column) this.#keys.add(key);
    return column;
  }
}

function appendValue(column: Column, kind: number, row: number, wire: WireReader, value: ValueCursor): void {
  switch (kind) {
    case ValueKind.Text:
      (column as TextColumn).append(row, wire, value.pos, (value.end - value.pos) | 0);
      break;
    case ValueKind.Int:
    case ValueKind.Double:
      (column as WordsColumn).append(row, value.lo, value.hi);
      break;
    case ValueKind.Bool:
      (column as BoolColumn).append(row, value.lo !== 0);
      break;
    default:
      appendList(column as ListColumn, row, wire, value.pos, value.end);
  }
}

function isColumnKind(kind: number): boolean {
  return (kind >= ValueKind.Text && kind <= ValueKind.Double) || kind > LIST;
}

const element = new ValueCursor();

/** The kind of list column that can store an ArrayValue. An array that is empty, mixed or nested has no column. */
function elementKind(wire: WireReader, pos: number, end: number): number {
  let kind: number = ValueKind.Empty;
  wire.pos = pos;
  for (let next = nextElement(wire, end); next >= 0; next = nextElement(wire, end)) {
    element.read(wire, wire.pos, next);
    wire.pos = next;
    if (element.kind < ValueKind.Text || element.kind > ValueKind.Double) return ValueKind.Array;
    if (kind !== ValueKind.Empty && kind !== element.kind) return ValueKind.Array;
    kind = element.kind;
  }
  return kind === ValueKind.Empty ? ValueKind.Array : LIST + kind;
}

function appendList(list: ListColumn, row: number, wire: WireReader, pos: number, end: number): void {
  wire.pos = pos;
  for (let next = nextElement(wire, end); next >= 0; next = nextElement(wire, end)) {
    element.read(wire, wire.pos, next);
    wire.pos = next;
    appendValue(list.child, element.kind, list.add(row), wire, element);
  }
}
