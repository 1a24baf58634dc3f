import type { StoredField } from '@signaldb/iceberg';
import { ParquetError } from './footer.ts';
import { ConvertedType, Repetition, type SchemaElement } from './format.ts';

/** A column of a file, or a part of one. */
export interface FileField extends StoredField {
  readonly children: readonly FileField[];
  /** Its entry in the footer. */
  readonly element: SchemaElement;
}

/** The top-level columns of a file with all that is in them. Throws ParquetError. */
export function fileFields(schema: readonly SchemaElement[]): FileField[] {
  let next = 0;
  const read = (): SchemaNode => {
    const element = schema[next++];
    if (!element) throw new ParquetError('the schema is incomplete');
    return { element, parts: Array.from({ length: element.num_children ?? 0 }, read) };
  };
  return read().parts.map(fieldOf);
}

interface SchemaNode {
  readonly element: SchemaElement;
  readonly parts: readonly SchemaNode[];
}

const isRepeated = ({ repetition_type: repetition }: SchemaElement): boolean => repetition === Repetition.REPEATED;

/** A repeated field that no list encloses is a list itself. */
function fieldOf(node: SchemaNode): FileField {
  const field = singleOf(node);
  return isRepeated(node.element) ? { ...field, kind: 'list', children: [field] } : field;
}

/**
 * Lists and maps have a repeated group between themselves and what they hold. Old writers of lists leave it out.
 * https://github.com/apache/parquet-format/blob/master/LogicalTypes.md#backward-compatibility-rules
 */
function singleOf({ element, parts }: SchemaNode): FileField {
  const { name, field_id: id, logicalType, converted_type: converted } = element;
  const field = { element, name, id: id !== undefined && id >= 0 ? id : undefined };
  const [group] = parts;
  if (group && (logicalType?.MAP || converted === ConvertedType.MAP || converted === ConvertedType.MAP_KEY_VALUE))
    return { ...field, kind: 'map', children: group.parts.map(fieldOf) };
  if (!group || !(logicalType?.LIST || converted === ConvertedType.LIST))
    return {
      ...field,
      children: parts.map(fieldOf),
      ...(isRepeated(element) && parts.length === 1 && { isUnwrapped: true }),
    };
  const isElement = group.parts.length !== 1 || ['array', `${name}_tuple`].includes(group.element.name);
  return { ...field, kind: 'list', children: [isElement ? singleOf(group) : fieldOf(group.parts[0]!)] };
}
