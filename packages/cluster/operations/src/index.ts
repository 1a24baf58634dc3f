import type { Command } from '@signaldb/runtime';
import { giveUpLog, listLogs } from './log-commands.ts';
import { showStatus } from './status/status-command.ts';

export {
  type Credentials,
  clientConfig,
  clientTls,
  clusterCredentials,
  credentialsOf,
  notAuthenticated,
} from './client-config.ts';
export { clusterCommandConfig, clusterTime, flag, withCluster } from './cluster-connection.ts';
export { checkClusterStore } from './cluster-store.ts';
export { confirmLoss, isConfirmed } from './confirm.ts';
export { onInterruption } from './interruption.ts';
export { ownClusterKey, readOwnClusterKey } from './own-cluster-key.ts';
export { diagnose, serverUrl } from './server-address.ts';
export { bytesText } from './status/status-text.ts';
export { textTable } from './text-table.ts';

/** The commands for operators, which the programs `signaldb` and `flowctl` have. */
export const clusterCommands: readonly Command[] = [showStatus, listLogs, giveUpLog];
export { outputConfig, printOutput } from './output.ts';
export { servicesStatus } from './status/cluster-status.ts';
