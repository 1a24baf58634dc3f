export { ownerLabel } from '@signaldb/query-kit/policy';
export { type Alert, stateOf } from './evaluate/alerts.ts';
export { aliveEveryMs, GroupEvaluator } from './evaluate/group-evaluator.ts';
export { type Neighbours, neighboursIn, sourcesOf } from './evaluate/neighbours.ts';
export { ownerlessText, ruleOfHistory } from './evaluate/own-alerts.ts';
export { previewAlerts } from './evaluate/preview.ts';
export { allRulesOf, decodeState, encodeState, type GroupState } from './evaluate/rule-state.ts';
export { sampleAt, samplesOf } from './evaluate/samples.ts';
export {
  NoCapacityError,
  RejectedSamplesError,
  type RuleQuery,
  type RuleStorage,
  UnavailableError,
  type WrittenSample,
} from './evaluate/storage.ts';
export { floodRule } from './files/flood-rule.ts';
export { languageNames } from './files/languages.ts';
export { type FileGroup, readRuleGroup, readRules } from './files/read-rules.ts';
export {
  encodeDefinition,
  entryOf,
  type GroupDefinition,
  groupOf,
  parseDefinition,
  type Rule,
  type RuleGroup,
  type WrittenGroup,
} from './files/rule-group.ts';
export { expandPaths, type FoundFile, findFiles, isEmptyFile, readRuleFile, textOfFile } from './files/rule-paths.ts';
export { alertsJson, groupJson, labelsOf, ruleJson } from './report/api-json.ts';
export { traceLink } from './report/links.ts';
export {
  bodyOf,
  classicName,
  type DueAlert,
  dueAlerts,
  isAccepted,
  type MessageFormat,
  messagesOf,
  type Occasion,
  type ReceiverKind,
  type RuleAlerts,
  recordDelivery,
  sentLabelsOf,
  tenantLabel,
  withClassicKeys,
  withClassicNames,
  withhold,
} from './report/notifications.ts';
export {
  type AlertMatcher,
  compileMatchers,
  type SavedReceiver,
  type SavedSilence,
  silenceStateAt,
} from './report/routing.ts';
export { alertLabelMap, forgeryIn, ownsAlert, teamOfNamespace } from './teams/team-labels.ts';
export { type ConfinedSilence, confineSilence, ownerOfSilence, requiredLabels } from './teams/team-silences.ts';
export { pairsOf, type Sample } from './templates/alert-template.ts';
export { runTestCase } from './unit-tests/run-tests.ts';
export { readTestFile } from './unit-tests/test-file.ts';
export { type Interval, observeEveryMs } from './watermark/signal-watermark.ts';
export { type ArrivalReport, type StoredWatermarks, TenantWatermarks } from './watermark/tenant-watermarks.ts';
