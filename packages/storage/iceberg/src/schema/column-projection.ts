// How a column of a data file is read as the table has it. https://iceberg.apache.org/spec/#column-projection
import { type IcebergType, isList, isMap, isStruct, type NestedField, type StructType } from './schema.ts';

/** A column of a data file, or a part of one. */
export interface StoredField {
  readonly name: string;
  /** Undefined in files of engines that write no field ids. */
  readonly id: number | undefined;
  /** The fields of a struct, the element of a list, or the key and the value of a map. */
  readonly children: readonly StoredField[];
  /** Absent for structs and primitive values. */
  readonly kind?: 'list' | 'map' | undefined;
  /** Whether it is a repeated struct with one field, as old writers store lists of them. DuckDB returns the field alone. */
  readonly isUnwrapped?: boolean;
}

export interface SqlWords {
  readonly quoteIdentifier: (name: string) => string;
  readonly quoteLiteral: (text: string) => string;
  /** SQL that brings a value into a type of the table. */
  readonly cast: (value: string, type: IcebergType) => string;
}

/**
 * SQL of a field's value in rows from before the field was added to the table: its default value, or null.
 * https://iceberg.apache.org/spec/#default-values
 */
export const initialValue = (field: Pick<NestedField, 'type' | 'initial-default'>, words: SqlWords): string =>
  sqlOf(field.type, field['initial-default'], words);

/** SQL of a value that is given as JSON. https://iceberg.apache.org/spec/#json-single-value-serialization */
function sqlOf(type: IcebergType, json: unknown, words: SqlWords): string {
  const { quoteIdentifier, quoteLiteral, cast } = words;
  if (json == null) return cast('NULL', type);
  if (isStruct(type)) {
    // A struct's default says only that there is one. Its fields have their own defaults.
    const fields = type.fields.map((field) => `${quoteIdentifier(field.name)} := ${initialValue(field, words)}`);
    return `struct_pack(${fields.join(', ')})`;
  }
  const listOf = (element: IcebergType, values: unknown): string =>
    `[${(Array.isArray(values) ? values : []).map((value) => sqlOf(element, value, words)).join(', ')}]`;
  if (isList(type)) return cast(listOf(type.element, json), type);
  if (isMap(type)) {
    const { keys, values } = json as { readonly keys: unknown; readonly values: unknown };
    return cast(`map(${listOf(type.key, keys)}, ${listOf(type.value, values)})`, type);
  }
  const text = quoteLiteral(String(json));
  return cast(type === 'binary' || type.startsWith('fixed') ? `unhex(${text})` : text, type);
}

/**
 * SQL of a column's value for a table in which fields within the column were renamed, dropped or added since the file was written. DuckDB's casts match
 * these by name, and would lose values. Undefined if the names mean the same fields, so that a cast is right.
 */
export function projectNested(
  value: string,
  field: StoredField,
  type: IcebergType,
  words: SqlWords,
): string | undefined {
  return isSame(field, type) ? undefined : project(value, field, type, words, 0);
}

function isSame(field: StoredField, type: IcebergType): boolean {
  if (isList(type)) return field.children.every((element) => isSame(element, type.element));
  if (isMap(type)) return field.children.every((part, i) => isSame(part, i === 0 ? type.key : type.value));
  return !isStruct(type) || (!field.isUnwrapped && hasSameFields(field, type));
}

function hasSameFields({ children }: StoredField, { fields }: StructType): boolean {
  // DuckDB refuses a cast between structs that have no field in common.
  const hasCommon = fields.some(({ name }) => children.some((child) => child.name === name));
  return (
    hasCommon &&
    fields.every(({ id, name, type, 'initial-default': initial }) => {
      // Casts ignore the case of names.
      const named = children.find((child) => child.name.toLowerCase() === name.toLowerCase());
      if (named) return (named.id ?? id) === id && isSame(named, type);
      return initial == null && !children.some((child) => child.id === id);
    })
  );
}

function project(value: string, field: StoredField, type: IcebergType, words: SqlWords, depth: number): string {
  const { quoteIdentifier, quoteLiteral, cast } = words;
  if (isSame(field, type)) return cast(value, type);
  const item = `signaldb_${depth}`;
  const within = (part: string, child: StoredField, of: IcebergType) => project(part, child, of, words, depth + 1);
  if (isStruct(type)) {
    const fields = type.fields.map((wanted) => {
      const { id, name } = wanted;
      const stored = field.children.find((child) => (child.id === undefined ? child.name === name : child.id === id));
      const part = stored
        ? within(
            field.isUnwrapped ? value : `struct_extract(${value}, ${quoteLiteral(stored.name)})`,
            stored,
            wanted.type,
          )
        : initialValue(wanted, words);
      return `${quoteIdentifier(name)} := ${part}`;
    });
    const packed = `struct_pack(${fields.join(', ')})`;
    return field.isUnwrapped ? packed : `CASE WHEN ${value} IS NULL THEN NULL ELSE ${packed} END`;
  }
  if (isList(type))
    return `list_transform(${value}, lambda ${item}: ${within(item, field.children[0]!, type.element)})`;
  if (!isMap(type)) return cast(value, type);
  const [key, mapped] = field.children;
  const entry = `{'key': ${within(`${item}.key`, key!, type.key)}, 'value': ${within(`${item}.value`, mapped!, type.value)}}`;
  return `map_from_entries(list_transform(map_entries(${value}), lambda ${item}: ${entry}))`;
}
