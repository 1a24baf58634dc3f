import { CatalogError } from '@signaldb/iceberg';

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** The catalog's error for a failed request to the object store. */
export const storeFailure = (subject: string, cause: unknown): CatalogError =>
  new CatalogError('ServiceUnavailableException', `Object store failed for ${subject}: ${messageOf(cause)}`, { cause });
