import { clusterConfig, enterCluster } from '@signaldb/access/enter-cluster';
import { defineConfig, openDataDir, path, runService } from '@signaldb/runtime';
import { runnerConfig } from './config.ts';
import { createRunner } from './create-runner.ts';
import { rulesConfig } from './rules/config.ts';

await runService({
  name: 'runner',
  description: 'runs pipelines and evaluates rules',
  config: defineConfig({
    ...clusterConfig,
    dataDir: path().default('./data/runner').describe('Directory of temporary files'),
    runner: runnerConfig,
    rules: rulesConfig,
  }),
  async start(context) {
    const deps = { ...openDataDir(context), ...enterCluster(context) };
    const { runner: config, rules } = context.config;
    context.shutdown.add('runner', await createRunner({ ...deps, config, rules }));
  },
});
