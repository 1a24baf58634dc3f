import { nullsOf, zerosFor } from '@signaldb/tables';
import { type Data, type DataType, type Field, makeData, RecordBatch, type Schema, Struct } from 'apache-arrow';
import { scopeOf } from '../attributes/attribute-name.ts';
import { foldColumns } from './fold-columns.ts';
import { sameType } from './same-type.ts';

/** A batch doesn't fit a table's schema. */
export class ConformError extends Error {
  override readonly name = 'ConformError';
}

/**
 * Converts a batch to exactly the columns of `target`, in its order and types. Buffers are shared, not copied. Missing
 * columns become null. If the target lacks an attribute column, or has it with another type, its values are added to
 * the overflow column. Throws ConformError for any other missing column or different type, and for nulls in a column
 * that isn't nullable.
 */
export function conformBatch(batch: RecordBatch, target: Schema): RecordBatch {
  const length = batch.numRows;
  const zeros = zerosFor(length);
  const folded = foldedColumns(batch, target);
  const indexes = new Map(batch.schema.fields.map((field, i) => [field.name, i]));
  const children = target.fields.map((field) => {
    const columns = folded.get(field.name);
    if (columns) return retyped(foldColumns(batch, field.name, columns), field.type);
    const index = indexes.get(field.name);
    const own = index !== undefined && !folded.get(overflowOf(field.name, target))?.includes(field.name);
    const data = own ? retyped(batch.data.children[index]!, field.type) : nullsOf(field.type, length, zeros);
    if (!field.nullable && data.nullCount > 0) throw new ConformError(`column ${field.name} must not be null`);
    return data;
  });
  return new RecordBatch(target, makeData({ type: new Struct(target.fields), length, nullCount: 0, children }));
}

/** The attribute columns to move to the overflow, by overflow column. */
function foldedColumns(batch: RecordBatch, target: Schema): Map<string, string[]> {
  const folded = new Map<string, string[]>();
  const byName = new Map(target.fields.map((field) => [field.name, field]));
  for (const field of batch.schema.fields) {
    const there = byName.get(field.name);
    if (there && sameType(there.type, field.type)) continue;
    const overflow = overflowOf(field.name, target);
    if (!overflow) throw new ConformError(fault(field, there));
    folded.set(overflow, [...(folded.get(overflow) ?? []), field.name]);
  }
  return folded;
}

function overflowOf(columnName: string, target: Schema): string {
  const scope = scopeOf(columnName, target);
  return scope ? `${scope}_overflow` : '';
}

function fault(field: Field, there: Field | undefined): string {
  return there
    ? `column ${field.name} has the type ${field.type}, but ${there.type} in the table`
    : `the table has no column ${field.name}`;
}

/** The same data with a type that differs only in names and nullability. */
function retyped(data: Data, type: DataType): Data {
  if (data.type === type) return data;
  const children = data.children.map((child, i) => retyped(child, type.children[i]!.type));
  return data.clone(type, undefined, undefined, undefined, undefined, children);
}
