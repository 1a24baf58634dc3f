import type { TableName } from './metadata.ts';

/**
 * Whether a name matches the requested one. If none is requested, every name matches. An empty one matches tables that
 * have none.
 */
export function isNamed(name: string | undefined, wanted: string | undefined): boolean {
  return wanted === undefined || (name ?? '') === wanted;
}

/** Whether something belongs to the requested table. */
export function isTable(found: TableName, wanted: TableName): boolean {
  return found.table === wanted.table && isNamed(found.catalog, wanted.catalog) && isNamed(found.schema, wanted.schema);
}

/** Compares texts by code units. Absent ones come first. */
export function compareTexts(a = '', b = ''): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
