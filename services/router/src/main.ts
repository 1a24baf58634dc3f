import { clusterConfig, enterCluster } from '@signaldb/access/enter-cluster';
import { defineConfig, runService } from '@signaldb/runtime';
import { routerConfig } from './config.ts';
import { createRouter } from './create-router.ts';

await runService({
  name: 'router',
  description: 'the endpoint for clients: Tempo API, Flight and Flight SQL',
  config: defineConfig({ ...clusterConfig, router: routerConfig }),
  async start(context) {
    const cluster = enterCluster(context);
    context.shutdown.add('router', await createRouter({ ...cluster, config: context.config.router }));
    context.shutdown.addDelay(context.config.router.stopDelayMs);
  },
});
