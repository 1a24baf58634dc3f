import { ConvertedType, type SchemaElement } from './format.ts';

/** A column of a file, or a part of one. */
export interface FileField {
  readonly name: string;
  /** Iceberg's field id, if the file has one. */
  readonly id: number | undefined;
  /** The fields of a struct, the element of a list, or the key and the value of a map. */
  readonly children: readonly FileField[];
}

const repeated = 2;

/** The top-level columns of a file with all that is in them. */
export function fileFields(schema: readonly SchemaElement[]): FileField[] {
  let next = 0;
  const read = (): FileField & { readonly element: SchemaElement } => {
    const element = schema[next++]!;
    const parts = Array.from({ length: element.num_children ?? 0 }, read);
    const { name, field_id: id } = element;
    return { element, name, id: id !== undefined && id >= 0 ? id : undefined, children: partsOf(element, parts) };
  };
  return read().children.slice();
}

/** Lists and maps have a repeated group between themselves and what they hold. Old writers of lists leave it out. */
function partsOf(
  { logicalType, converted_type: converted }: SchemaElement,
  parts: readonly (FileField & { readonly element: SchemaElement })[],
): readonly FileField[] {
  const isMap = logicalType?.MAP || converted === ConvertedType.MAP || converted === ConvertedType.MAP_KEY_VALUE;
  const isList = logicalType?.LIST || converted === ConvertedType.LIST;
  const [group] = parts;
  if (isMap) return group?.children ?? [];
  return isList && group?.element.repetition_type === repeated && group.children.length === 1 ? group.children : parts;
}
