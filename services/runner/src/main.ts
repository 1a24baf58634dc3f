import { clusterConfig, enterCluster } from '@signaldb/access/enter-cluster';
import { defineConfig, openDataDir, path, runService } from '@signaldb/runtime';
import { runnerConfig } from './config.ts';
import { createRunner } from './create-runner.ts';

await runService({
  name: 'runner',
  description: 'runs pipelines',
  config: defineConfig({
    ...clusterConfig,
    dataDir: path().default('./data/runner').describe('Folder of temporary files'),
    runner: runnerConfig,
  }),
  async start(context) {
    const deps = { ...openDataDir(context), ...enterCluster(context) };
    context.shutdown.add('runner', await createRunner({ ...deps, config: context.config.runner }));
  },
});
