export { hourColumn, keyValueListType } from './column-definitions.ts';
export { lastDropMs, noteDrops } from './drop-notes.ts';
export { nullsOf, zerosFor } from './null-column.ts';
export { hasSeries, pointColumns, seriesColumn } from './points.ts';
export { formatExactCounts, parseExactCounts, remoteWriteKeys, remoteWriteScopes } from './remote-write.ts';
export { replacedName, replacedValuesSql, successorIdOf, withoutReplaced } from './replaced-columns.ts';
export {
  backupTagPrefix,
  describeHold,
  formatHold,
  holdOf,
  nameBeforeReplacement,
  nameOfReplaced,
  retentionHoldProperty,
  tagEndMs,
} from './restored-tables.ts';
export { retainedSignalOf } from './retained-signal.ts';
export {
  limitForms,
  parseLimits,
  type RetentionLimits,
  retentionColumnProperty,
  retentionProperty,
} from './retention-limits.ts';
export {
  formerVersionIds,
  isVersionColumn,
  versionColumns,
  versionFields,
  withoutVersion,
  withVersionId,
} from './row-version.ts';
export type { Signal } from './signal.ts';
export type { SignalTable } from './signal-table.ts';
export { type SignalName, signalNames, signals, signalTableOf, signalTables, signalViews } from './signals.ts';
export { isStagedName, stagedAgeMsMax, stagedNameOf } from './staged-tables.ts';
export {
  encodeOptionsOf,
  formerSideFilesOf,
  isSortedFile,
  newTableOf,
  sideFileNames,
  sideFileOf,
  sortedFileName,
  sortedRunOf,
  stampFileOf,
  stampText,
  withSideFiles,
} from './stored-table.ts';
export {
  acceptedAfterProperty,
  createdByProperty,
  isKeyedTable,
  tableProperties,
  userTableProperty,
  wantedProperty,
  wantedSinceMs,
  wantedSinceProperty,
} from './table-properties.ts';
export { type TimeColumn, timeColumnOf } from './time-column.ts';
