export { guardFiles, registeredMetadata } from './guard-files.ts';
export type { PointerChange, PointerStore } from './pointers.ts';
export { continuePurges } from './purges.ts';
export { createRestCatalogRoutes } from './rest/rest-routes.ts';
export { type CatalogOptions, createCatalog } from './server-catalog.ts';
export { createStoredCatalog, type StoredCatalog } from './stored-catalog.ts';
