import type { SchemaElement } from './format.ts';

/**
 * A file's schema with other names for its top-level columns. Files can have other names than their table: some engines
 * replace characters such as dots, and a column keeps its old name in files from before it was renamed.
 */
export function withColumnNames(
  schema: readonly SchemaElement[],
  nameOf: (column: SchemaElement) => string,
): SchemaElement[] {
  const columns = new Set(topLevelColumns(schema));
  return schema.map((element) => (columns.has(element) ? { ...element, name: nameOf(element) } : element));
}

/** The elements of a file's top-level columns, without those inside them. */
function topLevelColumns(schema: readonly SchemaElement[]): SchemaElement[] {
  const columns: SchemaElement[] = [];
  let inside = 0; // The number of elements that belong to the last column.
  for (const element of schema.slice(1)) {
    if (inside === 0) columns.push(element);
    else inside--;
    inside += element.num_children ?? 0;
  }
  return columns;
}
