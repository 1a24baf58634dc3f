import type { WireReader } from '@signaldb/otlp';
import type { ListColumn } from '../columns/list.ts';
import type { StructColumn } from '../columns/struct.ts';
import type { TextColumn } from '../columns/text.ts';
import { KeyValueCursor, writeAnyValue } from './any-value-json.ts';
import { writeJsonString } from './json-text.ts';

/** A list of attributes for each row: the keys, and the values in OTLP's JSON. */
export type KeyValueListColumn = ListColumn<StructColumn<{ key: TextColumn; value: TextColumn }>>;

/** Adds an attribute to a row's list. Its key is at `keyPos`, and its AnyValue in [valuePos, valueEnd). */
export function addKeyValue(
  list: KeyValueListColumn,
  row: number,
  wire: WireReader,
  keyPos: number,
  keyLength: number,
  valuePos: number,
  valueEnd: number,
): void {
  const element = list.add(row);
  const { key, value } = list.child.fields;
  key.append(element, wire, keyPos, keyLength);
  value.begin(element, valueEnd - valuePos);
  writeAnyValue(value, wire, valuePos, valueEnd);
  value.finish(element);
}

const entry = new KeyValueCursor();

/** Adds an attribute to a row's list. `wire` must be at the length of its field, and is after the field afterwards. */
export function readKeyValue(list: KeyValueListColumn, row: number, wire: WireReader, end: number): void {
  const next = (wire.length(end) + wire.pos) | 0;
  entry.read(wire, wire.pos, next);
  addKeyValue(list, row, wire, entry.keyPos, entry.keyEnd - entry.keyPos, entry.valuePos, entry.valueEnd);
  wire.pos = next;
}

/** Adds an attribute whose value is the text at `valuePos`. */
export function addKeyText(
  list: KeyValueListColumn,
  row: number,
  wire: WireReader,
  keyPos: number,
  keyLength: number,
  valuePos: number,
  valueLength: number,
): void {
  const element = list.add(row);
  const { key, value } = list.child.fields;
  key.append(element, wire, keyPos, keyLength);
  value.begin(element, valueLength);
  value.writeAscii('{"stringValue":');
  writeJsonString(value, wire, valuePos, valuePos + valueLength);
  value.writeAscii('}');
  value.finish(element);
}
