export { type Action, type ActionHandler, actionHandler, actionService, callAction } from './action.ts';
export { rowsText, schemaOfText, schemaText } from './arrow-text.ts';
export { changeChecked, digestOfDocuments } from './cluster/checked-change.ts';
export {
  backupRole,
  behindInAnyTable,
  type ClusterState,
  type CopyLogRequest,
  type CopyOffer,
  emptyClusterState,
  type Heartbeat,
  type HeartbeatAnswer,
  isBehind,
  isRecovered,
  type LogAssignmentRequest,
  type LogBehind,
  type LogCopies,
  type LogEntry,
  type LogReport,
  type LogTable,
  type OpenedLog,
  type OpenLogRequest,
  type Registration,
  type SchemaInfo,
  type SchemaQuery,
  type ServiceEntry,
  type ServiceInfo,
  type ServiceStatus,
  type ServiceType,
  serviceInfo,
} from './cluster/control-plane.ts';
export * as wire from './cluster/control-plane-wire.ts';
export {
  type DocumentChange,
  type DocumentRecord,
  type DocumentStore,
  documentLimits,
  documentStoreMethods,
} from './cluster/documents.ts';
export { type IgnoredObject, ignoredObjectFigures, ignoredObjectsOf } from './cluster/ignored-objects.ts';
export { versionConflict, versionMetadata } from './cluster/service-version.ts';
export { currentVersions, type Versions, type VersionsRequest, versionedTablesMax } from './cluster/versions.ts';
export {
  type AnnotationSearch,
  type DashboardAnnotation,
  type DashboardFolder,
  type DashboardLibrary,
  dashboardLibraryMethods,
  type LibraryChange,
  libraryLimits,
} from './dashboards/dashboard-library.ts';
export {
  type DashboardEntry,
  type DashboardKey,
  type DashboardPut,
  type DashboardRecord,
  type DashboardStore,
  dashboardId,
  dashboardLimits,
  dashboardStoreMethods,
} from './dashboards/dashboard-store.ts';
export { hasMoreValues } from './json-values.ts';
export {
  behindTablesMax,
  copyPieceBytesMax,
  idempotencyKeyBytesMax,
  lostRangesMax,
  unreadAcksMax,
} from './limits.ts';
export type { Content, Message } from './message.ts';
export {
  type JsonRows,
  managePipelines,
  type PipelineCheck,
  type PipelineProblem,
  type PipelineRequest,
  type PipelineStatus,
  type StepStatus,
} from './pipelines/pipeline-api.ts';
export {
  noNewRowsSummary,
  orderedFilesMax,
  producerMarkOf,
  producerProperty,
  readerPropertyPrefix,
  type StepQuery,
  stepQuery,
  type TablePart,
  type TransactionMessage,
  transactionMessage,
} from './pipelines/pipeline-data.ts';
export {
  type PipelineChange,
  type PipelineRecord,
  type PipelineRun,
  type PipelineStore,
  pipelineStoreMethods,
} from './pipelines/pipeline-store.ts';
export { parseRows, referTo } from './query/answer-rows.ts';
export { commitMetrics, type HeadQuery, headAction, headVersion, restrictedHeadAction } from './query/head.ts';
export type { LocalQuerier, MetricTicket } from './query/local-querier.ts';
export {
  type LabelPairs,
  type LogEntryRow,
  logEntryRows,
  logFieldRows,
  logLabelRows,
  logPatternRows,
  logStatsRows,
  logStreamRows,
  logValueRows,
} from './query/logs/log-answers.ts';
export {
  metricExemplarRows,
  metricLabelRows,
  metricMetadataRows,
  metricSeriesRows,
} from './query/metrics/metric-answers.ts';
export {
  encodePromqlResult,
  joinSeries,
  type PromqlResult,
  parsePromqlResult,
  type ResultHistogram,
  type ResultSeries,
} from './query/metrics/promql-result.ts';
export { queryStream } from './query/metrics/query-stream.ts';
export {
  cancelQuery,
  checkReady,
  countRawHours,
  type DivideRequest,
  describeStatement,
  divideTimes,
  listSqlTenants,
  listTenantTables,
  type PlanRequest,
  planStatement,
  type StatementDescription,
  type StatementPlan,
  type TableDescription,
} from './query/query-actions.ts';
export {
  allowPartialHeader,
  busyHeader,
  type QueryOutcome,
  type QueryStage,
  queryOutcome,
  requireComplete,
} from './query/query-outcome.ts';
export {
  barrier,
  commitRows,
  commitTableRows,
  fetchHotFile,
  type HotFilesAnswer,
  type HotFilesRequest,
  hotFiles,
  type LogEnd,
  type RecentBatchesTicket,
  recentBatches,
  type TableWrites,
} from './query/read-barrier.ts';
export { describeRestricted, listRestrictedTables, type Restricted, selectorsIn } from './query/restrictions.ts';
export {
  type DescribedTicket,
  describeTicket,
  leavesRoom,
  listRunningQueries,
  type QueryOrigin,
  type RunningQuery,
  type RunningQueryList,
  ruleOrigin,
  valueErrorHeader,
} from './query/running-queries.ts';
export { type AsciiOfRow, asciiBytesMax, asciiOfIntegers, asciiOfTimes } from './query/sql/ascii-values.ts';
export { type JsonOfRow, jsonOfColumn } from './query/sql/json-values.ts';
export { type Ticket, type TicketOf, ticketKeyPurpose, ticketMessage } from './query/ticket.ts';
export {
  type ExemplarJson,
  type KeyValueJson,
  metricsRows,
  type ServiceStats,
  type SpanSetJson,
  searchRows,
  tagRows,
  tagValueBytesMax,
  tagValueRows,
} from './query/traces/trace-answers.ts';
export { cardinalityRows, columnBytesRows, type NamedCount, type UsageList, type UsageReport } from './query/usage.ts';
export { fetchCopy, findCopy, setAsideNoteKey } from './query/writer-copies.ts';
export {
  alertDeliveries,
  alertsPerMessageMax,
  type FailingReceiver,
  failingReceivers,
  type ListPart,
  manageSilences,
  type SilenceRequest,
  testReceiver,
} from './rules/alertmanager-actions.ts';
export {
  evaluatesRules,
  type LiveRuleGroup,
  previewRule,
  type RecentArrivals,
  type RulePreviewRequest,
  recentArrivals,
  ruleRunnerMetadata,
  ruleStates,
  writeSamples,
} from './rules/rule-actions.ts';
export {
  type RuleGroupRecord,
  type RuleGroupsChange,
  type RuleStore,
  ruleGroupId,
  ruleLimits,
  ruleStoreMethods,
} from './rules/rule-store.ts';
export { tenantHeader, tenantPattern } from './values.ts';
export {
  type DropPreview,
  type DropRule,
  type DropRuleList,
  dropRuleKind,
  dropRulesIn,
  isDropping,
  type ShownDropRule,
  syncDropRules,
} from './write/drop-rules.ts';
export { type DurabilityLevel, durabilityLevels } from './write/durability.ts';
export {
  type LoadMessage,
  listLoadedFiles,
  loadedFilesMax,
  loadHeader,
  loadMessage,
  primaryKeyOption,
} from './write/loads.ts';
export {
  fetchLogCopy,
  type LogCopyPiece,
  logCopyAck,
  logCopyHeader,
  logCopyOpened,
  logCopyOpening,
  logCopyPiece,
} from './write/log-copy.ts';
export {
  type BatchHeader,
  type LogStreamAck,
  type LogStreamLevel,
  type LogStreamMessage,
  type LogStreamOpening,
  type LsnRange,
  logStreamAck,
  logStreamLevels,
  logStreamMessage,
  logStreamOpened,
  type SeriesHeader,
  type SeriesMemory,
  writerStopping,
} from './write/log-stream.ts';
export {
  describeSource,
  floodMetric,
  labelsOfSource,
  type NamedSource,
  namedSourcesOf,
  type RowSource,
  type SourceFigure,
  selectorOfSource,
  sourceFigure,
} from './write/named-sources.ts';
export {
  type DividedSender,
  partsKey,
  partsVersion,
  type RelayedRequest,
  relayedRequest,
  relayHeader,
  relayKey,
  relayResponse,
  shareDividedSenders,
} from './write/relay.ts';
export {
  claimRetry,
  type EndedPeriods,
  inferredId,
  keyOfWrite,
  type LostResponse,
  matchingKeys,
  type ResponseReport,
  responsesKey,
  type SavedResponses,
  savedResponses,
  type WriteKeys,
  watchResponses,
} from './write/retries.ts';
export {
  type AlterTableRequest,
  alterTable,
  type CreateTableRequest,
  type CreateViewRequest,
  createTable,
  createView,
  type DescribedTable,
  describeTable,
  dropTable,
  dropView,
  listTables,
  lockTable,
  type PartitionFieldRequest,
  publishTable,
  type TableChanges,
  tableActions,
} from './write/table-actions.ts';
export {
  type AdmitRequest,
  admitSeries,
  agreeOnRejection,
  type CardinalityLimit,
  type ProposedRejection,
  shareUsage,
  tenantLimitsKey,
  type UsageRecord,
  usageMessage,
} from './write/tenant-limits.ts';
export { type WritePlan, writePlan } from './write/write-plan.ts';
export { type WriteAck, type WriteRequest, writeAck, writeRequest } from './write/write-stream.ts';
