import { clusterConfig, enterCluster } from '@signaldb/access/enter-cluster';
import { openWarehouse, storeConfig } from '@signaldb/object-store';
import { defineConfig, openDataDir, path, runService } from '@signaldb/runtime';
import { threadScheduler } from '@signaldb/runtime/scheduler';
import { querierConfig } from './config.ts';
import { createQuerier, querierStopMs } from './create-querier.ts';

await runService({
  name: 'querier',
  description: 'answers SQL, searches and trace look-ups from the tables and the writers’ newest files',
  config: defineConfig({
    ...clusterConfig,
    dataDir: path().default('./data/querier').describe('Directory of the file cache'),
    store: storeConfig,
    querier: querierConfig,
  }),
  shutdownMs: ({ querier }) => querierStopMs(querier),
  async start(context) {
    threadScheduler.reserveCores();
    const deps = { ...openDataDir(context), ...openWarehouse(context), ...enterCluster(context) };
    const querier = context.shutdown.add('querier', await createQuerier({ ...deps, config: context.config.querier }));
    context.whenIdle(querier.preload, (signal) => querier.warmUp({ signal }));
  },
});
