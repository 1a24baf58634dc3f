export { fitSqlSettings } from './memory-shares.ts';
export { type FirstRuns, queryTypes, type StatementRun } from './process-messages.ts';
export { QueryQueue } from './query-queue.ts';
export type { Sandbox, SandboxResult } from './sandbox.ts';
export type { SandboxEndReason } from './sandbox-end.ts';
export { Sandboxes } from './sandboxes.ts';
export type { SessionStep, WindowedTable } from './window-scans.ts';
