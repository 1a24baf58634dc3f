import { defineCommand, defineConfig } from '@signaldb/runtime';
import { clusterCommandConfig, flag, withCluster } from '../cluster-connection.ts';
import { printOutput } from '../terminal.ts';
import { clusterStatus } from './cluster-status.ts';
import { statusText } from './status-text.ts';

/** `signaldb status`: an overview of the cluster. */
export const showStatus = defineCommand({
  name: 'status',
  description:
    'shows services, write-ahead logs, rejected writes, memory, storage by tenant and table, alerts and advice',
  config: defineConfig({ ...clusterCommandConfig, json: flag('Print JSON') }),
  async run({ config }) {
    const status = await withCluster(config, clusterStatus);
    printOutput(config.json ? 'json' : 'table', status, () => statusText(status));
  },
});
