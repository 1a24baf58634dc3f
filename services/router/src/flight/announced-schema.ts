import { signalTableOf } from '@signaldb/tables';
import { Schema } from 'apache-arrow';

/**
 * The schema of all rows of a table. The result of a query doesn't say which columns can't be null, so this marks them
 * for the table `traces`. Other schemas stay as they are.
 */
export function announcedSchema(table: string | undefined, schema: Schema): Schema {
  if (table !== 'traces') return schema;
  const { baseSchema, alwaysSet } = signalTableOf(table)!;
  const required = baseSchema.fields.filter(({ nullable }) => !nullable).map(({ name }) => name);
  const notNull = new Set([...required, ...alwaysSet, 'end_time']);
  const fields = schema.fields.map((field) => (notNull.has(field.name) ? field.clone({ nullable: false }) : field));
  return new Schema(fields, schema.metadata);
}
