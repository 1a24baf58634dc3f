import { walCommands } from '@signaldb/acceptor';
import { hashCommands } from '@signaldb/access';
import { schemaCommands, stateCommands } from '@signaldb/flowctl';
import { clusterCommands } from '@signaldb/operations';
import type { Command } from '@signaldb/runtime';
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
import { load } from './load-command.ts';
import { maintain } from './maintain-command.ts';
import { warehouseOf } from './own-store.ts';
import { fileCommands } from './pipelines/file-commands.ts';
import { manageCommands } from './pipelines/manage-commands.ts';
import { processorCommands } from './pipelines/processor-commands.ts';
import { status } from './pipelines/status-command.ts';
import { testCommand } from './pipelines/test-command.ts';
import { translate } from './pipelines/translate-command.ts';
import { queryCommands } from './query-commands.ts';
import { ruleFileCommands } from './rules/file-commands.ts';
import { ruleServerCommands } from './rules/server-commands.ts';
import { discardSetAside, listSetAside } from './set-aside-commands.ts';
import { tableCommands } from './table-commands.ts';
import { completionOf } from './terminal/completion-command.ts';
import { logql, promql, traceql } from './terminal/query-commands.ts';
import { sql } from './terminal/sql-command.ts';
import { tail } from './terminal/tail-command.ts';
import { trace } from './terminal/trace-command.ts';
import { usage } from './usage-command.ts';

const grouped = (group: string, own: readonly Command[]): Command[] => own.map((command) => ({ ...command, group }));

/** The commands of `signaldb`, in the order of its help. */
export const commands: readonly Command[] = [
  ...grouped('Query and load data', [sql, load, promql, logql, tail, traceql, trace, dashboard]),
  ...grouped('Derive tables with pipelines', [
    ...fileCommands,
    testCommand,
    ...manageCommands,
    ...processorCommands,
    translate,
    ...schemaCommands,
  ]),
  ...grouped('Rules and dashboards', [...ruleFileCommands, ...ruleServerCommands, checkDashboards]),
  ...grouped('Migrate', [...importCommands, compare]),
  ...grouped('Operate', [
    status,
    check,
    usage,
    ...dropCommands,
    ...queryCommands,
    authCheck,
    ...hashCommands,
    maintain,
    completionOf(() => ({ config: signaldbConfig, commands })),
  ]),
  ...grouped('Back up, repair and delete', [
    ...stateCommands(signaldbConfig.shape.dataDir, warehouseOf, 'flowctl'),
    ...tableCommands,
    ...clusterCommands.filter(({ name }) => name !== 'status'),
    ...walCommands({ shape: signaldbConfig.shape, folder: 'acceptor' }),
    listSetAside,
    discardSetAside,
    deleteTenant,
    erase,
  ]),
];
