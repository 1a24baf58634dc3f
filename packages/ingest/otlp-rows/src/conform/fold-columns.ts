import { WireReader, WireWriter } from '@signaldb/otlp';
import { keyValueListType } from '@signaldb/tables';
import type { Data, RecordBatch } from 'apache-arrow';
import { addKeyValue, type KeyValueListColumn } from '../attributes/key-value-list.ts';
import { createColumn } from '../columns/create.ts';
import type { TextColumn } from '../columns/text.ts';
import { writeValue } from '../encode/attributes.ts';
import { type Cells, cellsOf } from '../encode/cells.ts';

/** Adds the values of attribute columns to a batch's overflow column, after its existing values. */
export function foldColumns(batch: RecordBatch, overflow: string, columns: readonly string[]): Data {
  const out = createColumn(keyValueListType) as KeyValueListColumn;
  const before = cellsOf(batch, overflow);
  const folded = columns.flatMap((name) => asProtobuf(batch, name) ?? []);
  for (let row = 0; row < batch.numRows; row++) {
    if (before) copyEntries(out, before, row);
    for (const { wire, offsets } of folded)
      if (offsets[row + 1]! > offsets[row]!)
        addKeyValue(out, row, wire, 0, offsets[0]!, offsets[row]!, offsets[row + 1]!);
  }
  return out.take(batch.numRows);
}

/** The key of a column's attribute, followed by the AnyValue of each row. A null takes no bytes. */
function asProtobuf(batch: RecordBatch, name: string): { wire: WireReader; offsets: Int32Array } | undefined {
  const cells = cellsOf(batch, name);
  if (!cells) return undefined;
  const out = new WireWriter();
  out.raw(Buffer.from(name.slice(name.indexOf('.') + 1)));
  const offsets = new Int32Array(batch.numRows + 1).fill(out.length);
  for (let row = 0; row < batch.numRows; row++) {
    if (!cells.isNull(row)) writeValue(out, cells, row);
    offsets[row + 1] = out.length;
  }
  return { wire: new WireReader(out.written), offsets };
}

function copyEntries(out: KeyValueListColumn, cells: Cells, row: number): void {
  if (cells.isNull(row)) return;
  const from = cells.child!.fields;
  const { key, value } = out.child.fields;
  for (let i = cells.start(row); i < cells.start(row + 1); i++) {
    const element = out.add(row);
    copyText(key, element, from.get('key')!.text(i));
    copyText(value, element, from.get('value')!.text(i));
  }
}

function copyText(column: TextColumn, row: number, text: Uint8Array): void {
  column.begin(row, text.length);
  column.writeBytes(text);
  column.finish(row);
}
