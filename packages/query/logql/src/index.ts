export type { Matcher } from '@signaldb/query-kit/patterns';
export {
  isLogQuery,
  type LabelFilter,
  type LineFilter,
  type LineTest,
  type LogQuery,
  type MetricQuery,
  type RangeAggregation,
  type SearchFilter,
  type SearchTerm,
  type Stage,
} from './ast.ts';
export {
  type EvaluateOptions,
  evaluateQuery,
  type MetricResult,
  type RangeRequest,
  rangesIn,
  readsClock,
  type Steps,
  timesRead,
} from './metric/evaluate.ts';
export { compileSampler, pipelineError, type Sampling, samplingOf, seriesLabels } from './metric/sampler.ts';
export { counterRate } from './metric/window-functions.ts';
export { formatQuery } from './parse/format.ts';
export { parseLogQuery, parseQuery, parseSelector } from './parse/parse.ts';
export { compileEntries, type LogEntry, loadLabels, type StoredEntry } from './pipeline/entries.ts';
export { extractFields } from './pipeline/extract-fields.ts';
export { type Label, Line } from './pipeline/line.ts';
export { compileStages, decolorized } from './pipeline/steps.ts';
export {
  changesLine,
  isFilter,
  isParser,
  isSearchedLabel,
  mayChange,
  type Names,
  namesInFilter,
  namesUsed,
  readsLine,
  storedSearches,
} from './pipeline/usage.ts';
export { type Classify, compileClassifier } from './scan/classify.ts';
export type { Usage } from './scan/fields.ts';
export { type Needle, needleOf } from './scan/needle.ts';
export { idsMax, noId } from './scan/signature-table.ts';
export { hasOnlyFields, termsOf } from './search/compile.ts';
export { joinNeeds, type Needs, needsText } from './values/regexp.ts';
export { parseBytes, parseGoDuration, parseNumber } from './values/units.ts';
