import { DataType, type Field, type Schema } from 'apache-arrow';
import type { FieldJson, SchemaJson } from '../schema-json.ts';
import { typeToJson } from '../type-json.ts';

/**
 * Converts a schema to JSON that `schemaFromJson` can read. Throws SchemaError for types that `apache-arrow` can't
 * write.
 */
export function schemaToJson(schema: Schema): SchemaJson {
  const metadata = metadataToJson(schema.metadata);
  const fields = schema.fields.map((field, i) => fieldToJson(field, `fields[${i}]`));
  return { fields, ...(metadata ? { metadata } : {}) };
}

function fieldToJson(field: Field, path: string): FieldJson {
  const { type } = field;
  const isDictionary = DataType.isDictionary(type);
  const valueType: DataType = isDictionary ? type.dictionary : type;
  const children = (valueType.children ?? []).map((child, i) => fieldToJson(child, `${path}.children[${i}]`));
  const metadata = metadataToJson(field.metadata);
  return {
    name: field.name,
    nullable: field.nullable,
    type: typeToJson(valueType, `${path}.type`),
    children,
    ...(isDictionary
      ? { dictionary: { id: type.id, indexType: typeToJson(type.indices, path), isOrdered: type.isOrdered } }
      : {}),
    ...(metadata ? { metadata } : {}),
  };
}

function metadataToJson(metadata: Map<string, string>) {
  return metadata.size === 0 ? undefined : [...metadata].map(([key, value]) => ({ key, value }));
}
