import { walCommands } from '@signaldb/acceptor';
import { hashCommands } from '@signaldb/access';
import { schemaCommands, stateCommands, tableBackupCommands } from '@signaldb/flowctl';
import { clusterCommands } from '@signaldb/operations';
import { authCheck } from './auth-check-command.ts';
import { check } from './check/check-command.ts';
import { compare } from './compare/compare-command.ts';
import { signaldbConfig } from './config.ts';
import { dashboard } from './dashboard-command.ts';
import { checkDashboards } from './dashboards-check-command.ts';
import { deleteTenant } from './delete-tenant-command.ts';
import { dropCommands } from './drop-commands.ts';
import { erase } from './erase-command.ts';
import { importCommands } from './import/commands.ts';
import { maintain } from './maintain-command.ts';
import { warehouseOf } from './own-store.ts';
import { fileCommands } from './pipelines/file-commands.ts';
import { manageCommands } from './pipelines/manage-commands.ts';
import { processorCommands } from './pipelines/processor-commands.ts';
import { withPipelines } from './pipelines/status-command.ts';
import { testCommand } from './pipelines/test-command.ts';
import { translate } from './pipelines/translate-command.ts';
import { queryCommands } from './query-commands.ts';
import { ruleFileCommands } from './rules/file-commands.ts';
import { ruleServerCommands } from './rules/server-commands.ts';
import { discardSetAside, listSetAside } from './set-aside-commands.ts';
import { sql } from './sql-command.ts';
import { usage } from './usage-command.ts';

/** The commands of `signaldb`, in the order of its help. */
export const commands = [
  ...clusterCommands.map((command) => (command.name === 'status' ? withPipelines(command) : command)),
  ...schemaCommands,
  ...fileCommands,
  testCommand,
  ...manageCommands,
  ...processorCommands,
  translate,
  ...ruleFileCommands,
  ...ruleServerCommands,
  checkDashboards,
  ...importCommands,
  compare,
  dashboard,
  check,
  sql,
  usage,
  ...dropCommands,
  ...queryCommands,
  authCheck,
  ...hashCommands,
  maintain,
  ...walCommands({ shape: signaldbConfig.shape, folder: 'acceptor' }),
  listSetAside,
  discardSetAside,
  deleteTenant,
  erase,
  ...stateCommands(signaldbConfig.shape.dataDir, warehouseOf, 'flowctl'),
  ...tableBackupCommands(warehouseOf),
];
