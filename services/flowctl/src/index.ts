export { backupDescription, runBackup } from './backup/run-backup.ts';
export { restoreCommandLine, restoreDescription, restoreSettings, runRestore } from './backup/run-restore.ts';
export { flowctlConfig } from './config.ts';
export { createFlowctl, type Flowctl } from './flowctl.ts';
export { schemaCommands } from './schemas/schema-commands.ts';
export { tableBackupCommands } from './table-backup/commands.ts';
