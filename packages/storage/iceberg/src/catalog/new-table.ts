import type { Schema } from 'apache-arrow';
import { arrowToIcebergSchema } from '../arrow/arrow-schema.ts';
import { nameMapping, nameMappingProperty } from '../metadata/name-mapping.ts';
import type { Properties } from '../metadata/table-metadata.ts';
import { columnByName, type IcebergSchema } from '../schema/schema.ts';
import type { Transform } from '../schema/transforms.ts';
import type { CreateTableRequest } from './catalog.ts';

export interface NewTable {
  readonly name: string;
  readonly schema: Schema;
  /** Partition fields by name. Each is a column or the transform of one: `{ time_hour: 'hour(time)' }`. */
  readonly partitionBy?: Readonly<Record<string, string>>;
  /** The sort order, as columns or transforms of columns, such as `truncate[10](id)`. */
  readonly sortBy?: readonly string[];
  readonly properties?: Properties;
  /** A description of the table's rows. */
  readonly comment?: string | undefined;
  /** Descriptions of the columns, by name. */
  readonly columnComments?: Readonly<Record<string, string>>;
}

/**
 * The request that creates a table of format version 2 for an Arrow schema. Throws RangeError if a column doesn't
 * exist.
 */
export function newTableRequest(table: NewTable): CreateTableRequest {
  const { name, comment, properties, partitionBy = {}, sortBy = [], columnComments = {} } = table;
  const schema = documented(arrowToIcebergSchema(table.schema), columnComments);
  const partitionFields = Object.entries(partitionBy).map(([field, term], i) => ({
    'field-id': 1000 + i,
    name: field,
    ...termOf(schema, term),
  }));
  const sortFields = sortBy.map((term) => ({
    ...termOf(schema, term),
    direction: 'asc' as const,
    'null-order': 'nulls-first' as const,
  }));
  return {
    name,
    schema,
    'partition-spec': { 'spec-id': 0, fields: partitionFields },
    'write-order': { 'order-id': sortFields.length === 0 ? 0 : 1, fields: sortFields },
    properties: {
      [nameMappingProperty]: JSON.stringify(nameMapping(schema)),
      ...(comment !== undefined && { comment }),
      ...properties,
    },
  };
}

/** Adds `doc` to the columns that have a comment. */
function documented(schema: IcebergSchema, comments: Readonly<Record<string, string>>): IcebergSchema {
  const fields = schema.fields.map((field) => {
    const doc = comments[field.name];
    return doc === undefined ? field : { ...field, doc };
  });
  return { ...schema, fields };
}

/** Parses `name` or `transform(name)`. */
function termOf(schema: IcebergSchema, term: string): { readonly 'source-id': number; readonly transform: Transform } {
  const [, transform, column] = /^(\w+(?:\[\d+\])?)\((.+)\)$/.exec(term) ?? [undefined, 'identity', term];
  const source = columnByName(schema, column!);
  if (!source) throw new RangeError(`There is no column "${column}" to partition or sort by`);
  return { 'source-id': source.id, transform: transform! };
}
