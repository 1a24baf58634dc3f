import { type DataType, type Field, type Schema, Type } from 'apache-arrow';

/** A name in the form in which most engines compare it: in lower case. */
export const foldedName = (name: string): string => name.toLowerCase();

/**
 * The full names of a column and all fields inside it, in lower case. Names are joined by dots, with `element` for
 * lists and `key` and
 * `value` for maps, as in Iceberg. All full names of a table must differ.
 */
export function fullNames({ name, type }: Pick<Field, 'name' | 'type'>): string[] {
  return [
    foldedName(name),
    ...partsOf(type).flatMap((part) => fullNames(part).map((rest) => `${foldedName(name)}.${rest}`)),
  ];
}

function partsOf(type: DataType): readonly Pick<Field, 'name' | 'type'>[] {
  const children = (type.children ?? []) as readonly Field[];
  if (type.typeId === Type.Struct) return children;
  const names = type.typeId === Type.Map ? ['key', 'value'] : ['element'];
  const parts = type.typeId === Type.Map ? (children[0]!.type.children as readonly Field[]) : children;
  return parts.map((part, i) => ({ name: names[i]!, type: part.type }));
}

/**
 * The prefix of an attribute column, or undefined for other columns. A schema has an overflow column for each prefix.
 */
export function scopeOf(columnName: string, schema: Schema): string | undefined {
  const dot = columnName.indexOf('.');
  if (dot < 0) return undefined;
  const scope = columnName.slice(0, dot);
  return schema.fields.some((field) => field.name === `${scope}_overflow`) ? scope : undefined;
}
