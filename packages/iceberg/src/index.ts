export { type AppendFilesOptions, type AppendFilesResult, appendFiles } from './commit/append-files.ts';
export { arrowToIcebergSchema, fieldIdOf, icebergToArrowSchema, isUuidField, withFieldId } from './arrow/arrow-schema.ts';
export { AvroError } from './avro/avro-error.ts';
export type {
  Catalog,
  CatalogConfig,
  CommitRequest,
  CreateTableRequest,
  LoadTableResult,
  PropertiesUpdate,
  PropertiesUpdateResult,
  RegisterOptions,
  TableIdentifier,
} from './catalog/catalog.ts';
export { CatalogError, type CatalogErrorCode, catalogErrorStatus, isCatalogError } from './catalog-error.ts';
export {
  type ColumnMove,
  columnNamed,
  commentColumns,
  dropColumns,
  makeNullable,
  moveColumns,
  renameColumns,
} from './metadata/change-columns.ts';
export { changeTable } from './commit/change-table.ts';
export { initialValue, projectNested, type SqlWords, type StoredField } from './schema/column-projection.ts';
export { commitWithRetry, type RetryOptions } from './commit/commit-loop.ts';
export { checkNewTable, emptyMetadata } from './catalog/create-table.ts';
export type {
  Bounds,
  Counts,
  DataFile,
  FileContent,
  FileFormat,
  FileMetrics,
  ManifestEntry,
  NewDataFile,
  NewDeleteFile,
} from './metadata/data-file.ts';
export { deletedPathId, deletedPositionId, deletesNeededBy, unneededDeletes } from './manifests/delete-files.ts';
export type { RowDeletes } from './commit/delete-manifests.ts';
export { isDeletionVector, readDeletionVector } from './manifests/deletion-vector.ts';
export { changeSchema, type EvolveTableOptions, evolveTable, sameColumns } from './commit/evolve-table.ts';
export {
  type ExpireSnapshotsOptions,
  type ExpireSnapshotsResult,
  expireSnapshots,
  expiringSnapshots,
  type SnapshotLimits,
} from './commit/expire-snapshots.ts';
export { type FoundTable, findTable } from './catalog/find-table.ts';
export { guardFiles, registeredMetadata } from './guard-files.ts';
export { type Long, parseJson, stringifyJson } from './json.ts';
export { readManifest, writeManifest } from './manifests/manifest.ts';
export {
  createManifestReader,
  type ManifestReader,
  type ManifestReaderOptions,
  type ResolvedEntry,
} from './manifests/manifest-cache.ts';
export { type ManifestFile, readManifestList, writeManifestList } from './manifests/manifest-list.ts';
export {
  copiedMarks,
  type Mark,
  MarkError,
  MarkMovedError,
  type Marks,
  markedLogs,
  markOf,
  markProperties,
  marksOf,
  sameMark,
} from './metadata/marks.ts';
export { applyUpdates, type TableUpdate } from './metadata/metadata-updates.ts';
export { fieldIdNamed, type MappedField, nameMapping, nameMappingProperty, updateNameMapping } from './metadata/name-mapping.ts';
export { type NewTable, newTableRequest } from './catalog/new-table.ts';
export type { PartitionField, PartitionSpec } from './metadata/partition-spec.ts';
export {
  type FilePlan,
  type LiveFiles,
  listFiles,
  type PlanFilesOptions,
  type PlannedFile,
  planFiles,
} from './scan/plan-files.ts';
export type { PointerChange, PointerStore } from './pointers.ts';
export type { ColumnRange } from './scan/pruning.ts';
export { continuePurges } from './purges.ts';
export {
  NotRelocatableError,
  type RelocatedDeletes,
  type RelocateTableOptions,
  relocateTable,
  relocateView,
} from './store/relocate-table.ts';
export { createRelocation, findFormerRoot } from './store/relocation.ts';
export { type RemoveFilesOptions, type RemoveFilesResult, removeFiles } from './commit/remove-files.ts';
export { FilesChangedError, overwriteFiles, type ReplaceFilesOptions, replaceFiles } from './commit/replace-files.ts';
export { checkRequirements, type TableRequirement } from './metadata/requirements.ts';
export { createRestCatalogClient, type RestCatalogClientOptions } from './catalog/rest-client.ts';
export { createRestCatalogRoutes, type RestRequest, type RestResponse } from './rest-routes.ts';
export { createScanPlanner } from './scan/scan-planner.ts';
export {
  columnByName,
  type FieldAt,
  fieldById,
  type IcebergSchema,
  type IcebergType,
  identifierFields,
  isDecimal,
  isList,
  isMap,
  isStruct,
  type ListType,
  type MapType,
  type NestedField,
  type PrimitiveType,
  type StructType,
  walkFields,
} from './schema/schema.ts';
export { SchemaError } from './schema/schema-error.ts';
export { evolveSchema, type SchemaEvolution } from './arrow/schema-evolution.ts';
export { type CatalogOptions, createCatalog, type Drop } from './server-catalog.ts';
export { compareValues, deserializeValue, serializeValue, type Value } from './schema/single-value.ts';
export type { Operation, Snapshot, SnapshotRef, SnapshotSummary } from './metadata/snapshot.ts';
export type { SortField, SortOrder } from './metadata/sort-order.ts';
export {
  folderOfFile,
  type RecordedNamespace,
  readStoreRecord,
  type StoreRecord,
  serializeStoreRecord,
  storeRecordKey,
} from './store/store-record.ts';
export { createStoredCatalog, type StoredCatalog } from './stored-catalog.ts';
export { findStoredTables, type StoredTable, type StoredTables, type StoredView } from './store/stored-tables.ts';
export { checkName } from './store/table-folders.ts';
export {
  ancestors,
  currentSchema,
  currentSnapshot,
  defaultSpec,
  mayDeleteFiles,
  type Properties,
  type TableMetadata,
  takesRows,
} from './metadata/table-metadata.ts';
export { parseTableMetadata, serializeTableMetadata } from './metadata/table-metadata-json.ts';
export { applyTransform, type Transform, takesType } from './schema/transforms.ts';
export { describeClash, formerNames, hasFormerNames, nameClash } from './metadata/unique-names.ts';
export {
  arraySize,
  type SqlTypeName,
  type SqlTypes,
  sqlTypesOf,
  sqlTypesProperty,
  storeColumns,
  type UserColumns,
  userColumns,
} from './arrow/user-columns.ts';
export { currentVersion, isViewFile, parseViewMetadata, type ViewMetadata, viewSchema } from './metadata/view-metadata.ts';
export type { CreateViewRequest } from './metadata/view-updates.ts';
