export { stateCommands } from './backup/commands.ts';
export { restoreCommandLine } from './backup/run-restore.ts';
export { flowctlConfig } from './config.ts';
export { createFlowctl, type Flowctl } from './flowctl.ts';
export { schemaCommands } from './schemas/schema-commands.ts';
export { tableBackupCommands } from './table-backup/commands.ts';
