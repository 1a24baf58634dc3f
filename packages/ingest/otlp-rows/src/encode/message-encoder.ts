// Encodes a message of OTLP by its description: each field comes from the column that `columnNameOf` names.
import { type FieldSpec, keyValue, type MessageSpec } from '@signaldb/otlp';
import { columnNameOf } from '../column-names.ts';
import { attributeList } from './attributes.ts';
import { cellsOf, type Source } from './cells.ts';
import { all, type FieldWriter, messageField, repeatedField, scalarField } from './fields.ts';

/** By name, the fields that the caller writes itself. Each gets the field's number. */
export type OwnFields = Readonly<Record<string, (field: number) => FieldWriter>>;

/** Writes the fields of a message. Missing columns count as null. */
export function messageFields(message: MessageSpec, source: Source, own: OwnFields = {}, prefix = ''): FieldWriter {
  const specs = [...message.byName.values()];
  return all(...specs.flatMap((spec) => own[spec.name]?.(spec.number) ?? fieldOf(spec, source, prefix) ?? []));
}

function fieldOf(spec: FieldSpec, source: Source, prefix: string): FieldWriter | undefined {
  const { number, type, repeated } = spec;
  const name = prefix + columnNameOf(spec);
  if (type === keyValue) return attributeList(source, name, number);
  if (typeof type !== 'string' && !repeated) {
    const write = () => messageField(number, messageFields(type, source, {}, `${name}_`));
    // A status is written even if it is empty: Tempo's clients compare whole spans, and there every span has one.
    if (name === 'status') return write();
    // The offset of buckets says whether there are any. The points of a metric are written by the caller.
    const offsets = cellsOf(source, `${name}_offset`);
    return offsets && unless((row) => offsets.isNull(row), write());
  }
  const cells = cellsOf(source, name);
  if (!cells) return undefined;
  if (typeof type !== 'string') return repeatedField(cells, number, messageFields(type, cells));
  // An integer is in both columns.
  const integers = spec.name === 'asDouble' && cellsOf(source, 'value_int');
  const write = scalarField(cells, spec);
  return integers ? unless((row) => !integers.isNull(row), write) : write;
}

/** Leaves a field out in some rows. */
export const unless =
  (isLeftOut: (row: number) => boolean, write: FieldWriter): FieldWriter =>
  (out, row) => {
    if (!isLeftOut(row)) write(out, row);
  };
