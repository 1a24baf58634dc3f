export {
  type AppendResult,
  createSignalAppender,
  type SealedBatch,
  type SignalAppender,
  type SignalAppenderOptions,
} from './appender.ts';
export { ConformError, conformBatch } from './conform/conform-batch.ts';
export { planColumns } from './conform/plan-columns.ts';
export { encodeTraces } from './encode/traces.ts';
