export { rowGroupOfBatch } from './arrow-row-group.ts';
export {
  bytesOf,
  type Codes,
  type Column,
  type Columns,
  pathOf,
  type RowGroup,
  type TextPage,
  type Values,
} from './column.ts';
export { ColumnCache } from './column-cache.ts';
export { type Constant, withConstants } from './constant-columns.ts';
export { sliceColumn } from './decoded-column.ts';
export { bytesOfColumn, columnOf, gatherColumn } from './gather.ts';
export { type OpenOptions, openRowGroups } from './parquet-row-groups.ts';
export { bytesInBatch, toRecordBatch } from './record-batch.ts';
export { countBelow, RemainingRows, type RowRange } from './remaining-rows.ts';
export { createSharedValues } from './shared-values.ts';
export { SomeRows } from './some-rows.ts';
