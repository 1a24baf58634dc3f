import { defineCommand, defineConfig } from '@signaldb/runtime';
import { clusterCommandConfig, flag, withCluster } from '../cluster-connection.ts';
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
    process.stdout.write(config.json ? `${JSON.stringify(status, undefined, 2)}\n` : statusText(status));
  },
});
