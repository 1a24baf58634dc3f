import { clusterConfig, enterCluster } from '@signaldb/access/enter-cluster';
import { defineConfig, runService } from '@signaldb/runtime';
import { routerConfig } from './config.ts';
import { createRouter } from './create-router.ts';
import { preloadRouter } from './preload.ts';

await runService({
  name: 'router',
  description: 'the endpoint for clients: Tempo API, Flight and Flight SQL',
  config: defineConfig({ ...clusterConfig, router: routerConfig }),
  // Running queries may use all of their time.
  shutdownMs: ({ router }) => router.stopDelayMs + router.queryTimeoutMs + 9000,
  async start(context) {
    const { shutdown, config } = context;
    const deps = { ...enterCluster(context), config: config.router, allowedHosts: config.auth.allowedHosts };
    const router = shutdown.add('router', await createRouter(deps));
    shutdown.addDelay(config.router.stopDelayMs);
    shutdown.add('keep-alive', { close: router.endKeepAlive });
    context.whenIdle(() => preloadRouter(), router.warmUp);
  },
});
