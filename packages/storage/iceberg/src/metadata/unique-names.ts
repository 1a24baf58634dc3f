// Engines find fields by their full names: the names that lead to them, joined by dots. A column `tags.element` and the
// elements of the list `tags` have the same full name, and no other engine can open a table with both.

import { type IcebergSchema, type StructType, walkFields } from '../schema/schema.ts';
import type { DataFile } from './data-file.ts';
import type { TableMetadata } from './table-metadata.ts';

/** Two fields whose full names can't be distinguished. */
export interface NameClash {
  readonly name: string;
  /** The other name. It is equal or differs only in case, which most engines ignore. */
  readonly other: string;
}

/**
 * The first clash in a schema. Names that differ only in case are accepted if one of the `known` schemas already has
 * both.
 */
export function nameClash(schema: StructType, known: readonly StructType[] = []): NameClash | undefined {
  const names = new Set<string>();
  const folded = new Map<string, string>();
  let accepted: ReadonlySet<string> | undefined;
  for (const { path } of walkFields(schema)) {
    const name = path.join('.');
    if (names.has(name)) return { name, other: name };
    names.add(name);
    const other = folded.get(name.toLowerCase());
    if (other === undefined) {
      folded.set(name.toLowerCase(), name);
      continue;
    }
    accepted ??= new Set(known.flatMap((one) => [...walkFields(one)].map(({ path: at }) => at.join('.'))));
    if (!accepted.has(name) || !accepted.has(other)) return { name, other };
  }
  return undefined;
}

/** Describes a clash as the end of a sentence about the schema. */
export const describeClash = ({ name, other }: NameClash): string =>
  name === other
    ? `multiple fields for name ${name} (lists have a field "element", maps "key" and "value")`
    : `the names ${other} and ${name} differ only in case, which most engines ignore`;

/** The table property with the names that columns had before a clash was resolved: a JSON object of field id → name. */
const formerNamesProperty = 'signaldb.former-names';
/** The last sequence number whose data files may use the former names. */
const renamedAtProperty = 'signaldb.former-names-until';

/**
 * Makes full names unique in the current schema, because version 0.1.0 created tables without checking them. If a
 * column with a dot in its name clashes, its field id is added to the name in every schema, and a property records the
 * former name.
 */
export function withUniqueNames(metadata: TableMetadata): TableMetadata {
  const schema = metadata.schemas.find((one) => one['schema-id'] === metadata['current-schema-id']);
  const clashing = schema === undefined ? [] : clashingColumns(schema);
  if (clashing.length === 0) return metadata;
  const names = new Map(clashing.map(({ id, name }) => [id, `${name}_${id}`]));
  const renamed = (one: IcebergSchema): IcebergSchema => ({
    ...one,
    fields: one.fields.map((field) => ({ ...field, name: names.get(field.id) ?? field.name })),
  });
  const former = { ...formerNames(metadata), ...Object.fromEntries(clashing.map(({ id, name }) => [id, name])) };
  return {
    ...metadata,
    schemas: metadata.schemas.map(renamed),
    properties: {
      ...metadata.properties,
      [formerNamesProperty]: JSON.stringify(former),
      [renamedAtProperty]: String(metadata['last-sequence-number']),
    },
  };
}

/** Columns whose own name equals the full name of a field inside another column. */
function clashingColumns(schema: IcebergSchema): { readonly id: number; readonly name: string }[] {
  const nested = new Set<string>();
  for (const { path } of walkFields(schema)) if (path.length > 1) nested.add(path.join('.'));
  return schema.fields.filter(({ name }) => nested.has(name));
}

/** The names that columns had before a clash was resolved, by field id. */
export function formerNames({ properties }: Pick<TableMetadata, 'properties'>): Readonly<Record<string, string>> {
  const json = properties[formerNamesProperty];
  return json === undefined ? {} : (JSON.parse(json) as Record<string, string>);
}

/** Whether a data file has columns with clashing names. Other engines can't read it, whatever the table's schema is. */
export function hasFormerNames(
  { file, fileSequenceNumber }: { readonly file: DataFile; readonly fileSequenceNumber: number },
  metadata: TableMetadata,
): boolean {
  const until = Number(metadata.properties[renamedAtProperty] ?? -1);
  return (
    fileSequenceNumber <= until &&
    Object.keys(formerNames(metadata)).some((id) => file['value-counts']?.has(Number(id)))
  );
}
