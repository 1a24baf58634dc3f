export * from './explore/index.ts';
export { withTenantLabel } from './labels/index.ts';
export { cachedSteps } from './metric/cached-steps.ts';
export { evaluateMetric } from './metric/evaluate-metric.ts';
export { findIds, type IdSearch, idSearchOf } from './roll-up/id-search.ts';
export { readIdDirectory } from './roll-up/id-segment.ts';
export { cachedSearch } from './search/cached-search.ts';
export { type ScanOptions, searchLogs } from './search/search-logs.ts';
export {
  type LogGroup,
  type LogWindow,
  type LogWindows,
  logGroup,
  type RunOptions,
  Stats,
  type WindowRequest,
} from './select/log-group.ts';
export type { LogRollUp, RollUpInfo, RollUpReader } from './select/log-roll-up.ts';
export type { Plan } from './select/plan.ts';
export { hoursWithoutLines } from './summary/add-roll-ups.ts';
export { LogTail, type TailFile } from './tail/log-tail.ts';
