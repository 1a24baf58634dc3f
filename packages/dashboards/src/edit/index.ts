export * from './column-edits.ts';
export * from './dashboard-edits.ts';
export * from './identity.ts';
export * from './layout-edits.ts';
export * from './panel-edits.ts';
export * from './panel-types.ts';
export * from './row-edits.ts';
export { valueAt, withValue } from './update.ts';
export * from './variable-edits.ts';
