export * from './explore/index.ts';
export { withTenantLabel } from './labels/index.ts';
export { cachedSteps } from './metric/cached-steps.ts';
export { evaluateMetric } from './metric/evaluate-metric.ts';
export { cachedSearch } from './search/cached-search.ts';
export { type ScanOptions, searchLogs } from './search/search-logs.ts';
export {
  type LogGroup,
  type LogWindow,
  type LogWindows,
  logGroup,
  type RunOptions,
  Stats,
} from './select/log-group.ts';
export { LogTail, type TailFile } from './tail/log-tail.ts';
