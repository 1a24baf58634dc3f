// Fields within a column. Like columns, they are identified by their ids, because they have the names from the time
// when the rows were accepted.
import {
  fieldIdOf,
  type IcebergType,
  icebergToArrowSchema,
  isList,
  isMap,
  isStruct,
  type NestedField,
  type StructType,
  withFieldId,
} from '@signaldb/iceberg';
import { nullsOf } from '@signaldb/tables';
import { type Data, type DataType, type Field, List, Map_, Struct, Type } from 'apache-arrow';

type Convert = (data: Data) => Data;

/** A column or a part of one, in the form that its table has now. */
export interface CurrentField {
  readonly field: Field;
  /** Converts its values to this form. Absent if no conversion is needed. */
  readonly convert?: Convert;
}

/**
 * Gives a field and all fields within it their current names in the table. Dropped fields are left out, and added ones
 * become null. The types of simple values stay as they are, because a table accepts all widths.
 */
export function currentField(
  field: Field,
  { id, name, type }: Pick<NestedField, 'id' | 'name' | 'type'>,
): CurrentField {
  const named = withFieldId(field, id, name);
  const found = currentType(field.type, type);
  return found ? { field: named.clone({ type: found.type }), convert: found.convert } : { field: named };
}

/** Undefined if nothing changes. */
function currentType(
  given: DataType,
  wanted: IcebergType,
): { readonly type: DataType; readonly convert: Convert } | undefined {
  if (isStruct(wanted) && given.typeId === Type.Struct) return currentStruct(given, wanted);
  if (isList(wanted) && given.typeId === Type.List) {
    const [element] = given.children as [Field];
    const { field, convert } = currentField(element, {
      id: fieldIdOf(element) ?? wanted['element-id'],
      name: element.name,
      type: wanted.element,
    });
    if (!convert) return undefined;
    const type = new List(field);
    return { type, convert: (data) => withParts(data, type, [convert(data.children[0]!)]) };
  }
  if (isMap(wanted) && given.typeId === Type.Map) {
    const [entries] = given.children as [Field<Struct>];
    const found = currentStruct(entries.type, {
      type: 'struct',
      fields: entries.type.children.map((part: Field, i) => ({
        id: fieldIdOf(part) ?? -1,
        name: part.name,
        required: i === 0,
        type: i === 0 ? wanted.key : wanted.value,
      })),
    });
    if (!found) return undefined;
    const type = new Map_(entries.clone({ type: found.type }) as never);
    return { type, convert: (data) => withParts(data, type, [found.convert(data.children[0]!)]) };
  }
  return undefined;
}

function currentStruct({ children }: DataType, { fields }: StructType): ReturnType<typeof currentType> {
  const ids = children.map(fieldIdOf);
  // Version 0.1.0 has written rows without ids.
  if (ids.includes(undefined)) return undefined;
  const parts = fields.map((wanted) => {
    const place = ids.indexOf(wanted.id);
    return place < 0 ? { place, field: arrowFieldOf(wanted) } : { place, ...currentField(children[place]!, wanted) };
  });
  const isSame = parts.every(({ place, field }, i) => place === i && field === children[i]);
  if (isSame && parts.length === children.length) return undefined;
  const type = new Struct(parts.map(({ field }) => field));
  const partsOf = (data: Data) =>
    parts.map(({ place, field, convert }: CurrentField & { readonly place: number }) => {
      if (place < 0) return nullsOf(field.type, data.length);
      return convert ? convert(data.children[place]!) : data.children[place]!;
    });
  return { type, convert: (data) => withParts(data, type, partsOf(data)) };
}

const arrowFieldOf = (field: NestedField): Field =>
  icebergToArrowSchema({ type: 'struct', 'schema-id': 0, fields: [{ ...field, required: false }] }).fields[0]!;

/** A column with the same values and nulls, made of other parts. */
const withParts = (data: Data, type: DataType, parts: Data[]): Data =>
  data.clone(type, undefined, undefined, undefined, undefined, parts);

/** The highest id of a field and of all fields within it. 0 if it has none. */
export const highestIdIn = (field: Field): number =>
  Math.max(fieldIdOf(field) ?? 0, ...(field.type.children ?? []).map(highestIdIn));
