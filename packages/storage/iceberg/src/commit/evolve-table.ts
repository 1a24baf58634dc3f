import type { Schema } from 'apache-arrow';
import { evolveSchema } from '../arrow/schema-evolution.ts';
import type { Catalog, LoadTableResult } from '../catalog/catalog.ts';
import type { TableUpdate } from '../metadata/metadata-updates.ts';
import { changedNameMapping, nameMappingProperty } from '../metadata/name-mapping.ts';
import type { TableRequirement } from '../metadata/requirements.ts';
import { currentSchema, type TableMetadata } from '../metadata/table-metadata.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import { type CommitLoopOptions, commitWithRetry } from './commit-loop.ts';

export type EvolveTableOptions = Pick<CommitLoopOptions, 'base' | 'retry' | 'signal'>;

/**
 * Changes a table so that it can also store the rows of an Arrow schema: columns are added and types widened, see
 * {@link evolveSchema}. Several writers may do this at the same time; the table then gets the columns of all. Nothing
 * is committed if nothing has to change. Throws SchemaError if a change isn't possible.
 *
 * @param wanted the schema, or a function of the table for which the change is prepared: its columns may have been renamed
 */
export async function evolveTable(
  catalog: Catalog,
  ns: string,
  table: string,
  wanted: Schema | ((base: TableMetadata) => Schema),
  options: EvolveTableOptions = {},
): Promise<LoadTableResult> {
  const { committed: _, ...result } = await commitWithRetry({
    catalog,
    namespace: ns,
    table,
    ...options,
    prepare: async (base) => evolution(base, typeof wanted === 'function' ? wanted(base) : wanted),
  });
  return result;
}

function evolution(base: TableMetadata, wanted: Schema) {
  const { schema, changed, lastColumnId } = evolveSchema(currentSchema(base), wanted, base['last-column-id']);
  if (!changed) return undefined;
  // The next attempt shows whether the commit took effect, because there will be nothing left to change.
  return { request: { requirements: sameColumns(base), updates: changeSchema(base, schema, lastColumnId) } };
}

/** Requires that nobody has changed the table's columns. */
export const sameColumns = (base: TableMetadata): TableRequirement[] => [
  { type: 'assert-table-uuid', uuid: base['table-uuid'] },
  { type: 'assert-current-schema-id', 'current-schema-id': base['current-schema-id'] },
  { type: 'assert-last-assigned-field-id', 'last-assigned-field-id': base['last-column-id'] },
];

/** Gives the table another schema. */
export const changeSchema = (base: TableMetadata, schema: IcebergSchema, lastColumnId: number): TableUpdate[] => [
  { action: 'add-schema', schema, 'last-column-id': lastColumnId },
  { action: 'set-current-schema', 'schema-id': -1 },
  { action: 'set-properties', updates: { [nameMappingProperty]: JSON.stringify(changedNameMapping(base, schema)) } },
];
