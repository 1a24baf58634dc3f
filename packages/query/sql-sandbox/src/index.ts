export type { SandboxConfig } from './config.ts';
export { fitSqlSettings } from './memory-shares.ts';
export { type FirstRuns, queryTypes, type StatementRun } from './process-messages.ts';
export type { Sandbox, SandboxDescription, SandboxResult } from './sandbox.ts';
export type { SandboxEndReason } from './sandbox-end.ts';
export { type LentSandbox, Sandboxes, type SandboxesOptions } from './sandboxes.ts';
