import { createAccess, hashCommands, requireClusterKey } from '@signaldb/access';
import { ClusterKey } from '@signaldb/cluster';
import { defaultWarehouse, openWarehouse, storeConfig } from '@signaldb/object-store';
import { clusterCommands } from '@signaldb/operations';
import {
  authConfig,
  commonConfig,
  defineConfig,
  openDataDir,
  path,
  runService,
  tlsConfig,
  watchTls,
} from '@signaldb/runtime';
import { stateCommands } from './backup/commands.ts';
import { restoreCommandLine } from './backup/run-restore.ts';
import { flowctlConfig } from './config.ts';
import { createFlowctl } from './flowctl.ts';
import { readNodes } from './replicated/nodes.ts';
import { createReplicatedFlowctl } from './replicated/replicated-flowctl.ts';
import { schemaCommands } from './schemas/schema-commands.ts';
import { tableBackupCommands } from './table-backup/commands.ts';

const settings = {
  ...commonConfig,
  dataDir: path().default('./data/flowctl').describe('Directory of the state: journal and snapshots'),
  store: storeConfig,
  auth: authConfig,
  tls: tlsConfig,
  flowctl: flowctlConfig,
};
await runService({
  name: 'flowctl',
  description: 'the control plane: who is there, which writer has which log, and the Iceberg catalog',
  config: defineConfig(settings),
  commands: [
    ...clusterCommands,
    ...schemaCommands,
    ...hashCommands,
    ...stateCommands(settings.dataDir, defaultWarehouse),
    ...tableBackupCommands(defaultWarehouse),
  ],
  // A leader may need several election timeouts to hand over.
  shutdownMs: ({ flowctl }) => 9000 + 4 * flowctl.electionTimeoutMs,
  async start(context) {
    const { config, logger, metrics, readiness, shutdown, fail } = context;
    requireClusterKey(config.auth);
    const storage = { ...openDataDir(context), ...openWarehouse(context) };
    const { tls } = shutdown.add('certificates', watchTls({ files: config.tls, logger, metrics }));
    const clusterKey = new ClusterKey(config.auth.clusterKey);
    const access = shutdown.add('access', createAccess({ config: config.auth, clusterKey, logger, metrics }));
    const restoreCommand = restoreCommandLine('flowctl', config.dataDir, config.store.url);
    const deps = { ...storage, logger, metrics, readiness, tls, access, fail, restoreCommand };
    const nodes = readNodes(config.flowctl, tls !== undefined);
    const start = { ...deps, config: config.flowctl };
    shutdown.add('flowctl', await (nodes ? createReplicatedFlowctl({ ...start, nodes }) : createFlowctl(start)));
  },
});
