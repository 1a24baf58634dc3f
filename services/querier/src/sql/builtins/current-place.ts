import { quoteLiteral } from '@signaldb/duckdb';
import { catalogName } from './catalog-name.ts';

const asksForPlace = /\bcurrent_(?:catalog|database|schemas?)\b/i;

/**
 * SQL for the functions that name the current catalog and schema, if one of the texts may call them. DuckDB's own would
 * name those of the session, and clients wouldn't find them in the information schema.
 */
export function createPlaceFunctions(texts: readonly string[], tenant: string): string[] {
  if (!texts.some((text) => asksForPlace.test(text))) return [];
  const [catalog, schema] = [quoteLiteral(catalogName), quoteLiteral(tenant)];
  return [
    `"current_catalog"() AS ${catalog}`,
    `"current_database"() AS ${catalog}`,
    `"current_schema"() AS ${schema}`,
    `"current_schemas"(implicit) AS [${schema}]`,
  ].map((definition) => `CREATE TEMP MACRO ${definition}`);
}
